package io.schism.nemesis;

/**
 * Signals that an injection failed after it began destroying data that the system needs. Later behavior does not count
 * against the system.
 */
public final class PartialInjectionException extends FaultException {
    public PartialInjectionException(FaultException cause) {
        super(String.valueOf(cause.getMessage()), cause);
    }
}
