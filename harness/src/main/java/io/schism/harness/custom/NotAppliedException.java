package io.schism.harness.custom;

/**
 * Signals that an operation definitely did not and will not take effect. Never throw it for a timeout: the request may
 * still be applied, and a correct system would then be reported as invalid.
 *
 * <p>Reports distinguish two cases. The constructor means <em>unavailable</em>: the connection was refused, or the node
 * is overloaded or not the leader. {@link #refused} means that a node processed the operation and rejected it.
 */
public final class NotAppliedException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean answered;

    /**
     * Reports that no node processed the operation. The system counts as unavailable while all operations fail this
     * way.
     */
    public NotAppliedException(String message) {
        this(message, false);
    }

    private NotAppliedException(String message, boolean answered) {
        super(message);
        this.answered = answered;
    }

    /** Reports that a node processed and rejected the operation, for example because of a transaction conflict. */
    public static NotAppliedException refused(String message) {
        return new NotAppliedException(message, true);
    }

    /** Returns whether a node processed the operation. */
    boolean answered() {
        return answered;
    }
}
