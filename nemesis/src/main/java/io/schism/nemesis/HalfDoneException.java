package io.schism.nemesis;

/**
 * Signals that an injection failed after it began destroying data that the system needs. Later behavior does not count
 * against the system.
 */
public final class HalfDoneException extends FaultException {
    public HalfDoneException(FaultException brokeOff) {
        super(String.valueOf(brokeOff.getMessage()), brokeOff);
    }
}
