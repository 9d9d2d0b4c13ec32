package io.schism.nemesis;

/**
 * Signals that a request to the system under test got no definite response. The node may have executed it, or may still
 * be executing it, so the fault that sent it must not be reported as skipped.
 */
public final class IndeterminateException extends FaultException {
    private final boolean timedOut;

    public IndeterminateException(String message, boolean timedOut, Throwable cause) {
        super(message, cause);
        this.timedOut = timedOut;
    }

    /** Returns whether the request timed out, rather than failing with a broken connection or an unclear error. */
    public boolean timedOut() {
        return timedOut;
    }
}
