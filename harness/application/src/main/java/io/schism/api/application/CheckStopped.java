package io.schism.api.application;

/** Reports something that Schism cannot run, which makes the verdict unknown. */
final class CheckStopped extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CheckStopped(String reason, Throwable cause) {
        super(reason, cause);
    }
}
