package io.schism.nemesis;

/**
 * Signals that a fault's precondition does not hold, for example because the cluster rejected a membership change or
 * has no snapshot to corrupt. Nothing was changed, and the fault is skipped with this message as the reason.
 */
public final class FaultSkippedException extends FaultException {
    public FaultSkippedException(FaultException rejection) {
        super(String.valueOf(rejection.getMessage()), rejection);
    }

    /**
     * Returns the exception to throw for an injection that the cluster refused. If the rollback succeeded, this is a
     * {@code FaultSkippedException}. Otherwise the change may still take effect, so {@code rejection} is returned
     * unchanged.
     *
     * @see FaultException#rollBack
     */
    public static FaultException ifRolledBack(FaultException rejection) {
        return rolledBack(rejection) ? new FaultSkippedException(rejection) : rejection;
    }

    public FaultSkippedException(String message) {
        super(message);
    }
}
