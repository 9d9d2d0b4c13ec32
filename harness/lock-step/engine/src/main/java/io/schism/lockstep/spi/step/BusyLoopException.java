package io.schism.lockstep.spi.step;

import java.io.IOException;

/**
 * Signals that a process in lock-step has exceeded its limit for one input, and that letting time pass did not
 * stop it. The process is unusable afterwards.
 */
public final class BusyLoopException extends IOException {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message says, in one clause, which limit was exceeded. */
    public BusyLoopException(String message) {
        super(message);
    }
}
