package io.schism.nemesis;

/**
 * The fault needs something that the cluster did not give: its consent to a change of its members, or a snapshot that can be damaged.
 * Nothing was done, so the fault is left out, with this reason.
 */
public final class NotNowException extends FaultException {
    public NotNowException(FaultException refused) {
        super(String.valueOf(refused.getMessage()), refused);
    }

    /**
     * Returns the exception to throw for an injection that the cluster refused. The fault counts as skipped only if its
     * rollback succeeded; otherwise the change may still take effect, and the failure is returned as it is.
     *
     * @see FaultException#undo
     */
    public static FaultException ifRolledBack(FaultException refused) {
        return refused.getSuppressed().length == 0 ? new NotNowException(refused) : refused;
    }

    public NotNowException(String message) {
        super(message);
    }
}
