package io.schism.linux.spi.step;

import java.io.IOException;

/**
 * Signals that a {@link SteppedProcess} has exceeded its CPU limit for one input, and that letting time pass did not
 * stop it. The process is unusable afterwards.
 */
public final class BusyLoopException extends IOException {
    private static final long serialVersionUID = 1;

    BusyLoopException(String message) {
        super(message);
    }
}
