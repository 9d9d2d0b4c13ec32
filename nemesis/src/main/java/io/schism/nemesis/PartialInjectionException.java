package io.schism.nemesis;

/**
 * Signals that an injection failed after it began destroying data that the system needs. Anomalies from then on are not
 * attributed to the system under test.
 */
public final class PartialInjectionException extends FaultException {
    public PartialInjectionException(FaultException cause) {
        super(String.valueOf(cause.getMessage()), cause);
    }
}
