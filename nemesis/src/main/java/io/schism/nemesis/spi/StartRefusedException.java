package io.schism.nemesis.spi;

import io.schism.nemesis.FaultException;

/** Signals that a system that starts its own nodes failed to start one. The cause is the system's exception. */
public final class StartRefusedException extends FaultException {
    public StartRefusedException(String message, Throwable cause) {
        super(message, cause);
    }
}
