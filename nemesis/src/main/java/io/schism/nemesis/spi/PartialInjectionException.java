package io.schism.nemesis.spi;

import io.schism.nemesis.FaultException;

/**
 * Signals that an injection failed with an effect that cannot be undone: it began destroying data that the system
 * needs, or left a node blocked for an unknown time. Anomalies from then on are not attributed to the system under
 * test.
 */
public final class PartialInjectionException extends FaultException {
    public PartialInjectionException(FaultException cause) {
        super(String.valueOf(cause.getMessage()), cause);
    }
}
