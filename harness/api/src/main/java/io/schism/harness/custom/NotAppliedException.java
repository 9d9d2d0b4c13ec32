package io.schism.harness.custom;

/**
 * Signals that an operation definitely did not and will not take effect. Never throw it for a timeout: the request may
 * still be applied, and a correct system would then be reported as invalid.
 *
 * <p>Reports distinguish two cases. The constructor means <em>unavailable</em>: the connection was refused, or the node
 * is overloaded or not the leader. {@link #preconditionFailed} means that a node processed the operation and
 * rejected it.
 */
public final class NotAppliedException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean processed;

    /**
     * Reports that no node processed the operation. The system counts as unavailable while all operations fail this
     * way.
     */
    public NotAppliedException(String message) {
        this(message, false);
    }

    private NotAppliedException(String message, boolean processed) {
        super(message);
        this.processed = processed;
    }

    /** Reports that a node processed and rejected the operation, for example because of a transaction conflict. */
    public static NotAppliedException preconditionFailed(String message) {
        return new NotAppliedException(message, true);
    }

    /**
     * Former name of {@link #preconditionFailed}.
     *
     * @deprecated use {@link #preconditionFailed} instead
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // Error Prone's annotations are not a dependency
    public static NotAppliedException refused(String message) {
        return preconditionFailed(message);
    }

    /** Returns whether a node processed the operation. */
    boolean processed() {
        return processed;
    }
}
