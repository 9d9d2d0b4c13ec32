package io.schism.workloads.client;

import io.schism.checkers.history.ErrorKind;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Signals a failed call. Adapters map the system's exceptions and status codes to a {@link Kind}, and
 * {@link Kind#definite} determines the outcome of the operation.
 */
public final class StoreException extends RuntimeException {
    private final Kind kind;
    private final boolean definite;
    private final long compactRevision;

    public StoreException(Kind kind, String message, @Nullable Throwable cause) {
        this(kind, message, cause, kind.definite(), 0);
    }

    private StoreException(
            Kind kind, @Nullable String message, @Nullable Throwable cause, boolean definite, long compactRevision) {
        super(message, cause);
        this.kind = Objects.requireNonNull(kind, "kind");
        this.definite = definite;
        this.compactRevision = compactRevision;
    }

    /** Returns the error of a watch that the store has cancelled because it was compacted at a revision. */
    public static StoreException compactedAt(long revision) {
        return new StoreException(
                Kind.COMPACTED,
                "revisions before " + revision + " have been compacted",
                null,
                Kind.COMPACTED.definite(),
                revision);
    }

    /** Returns the revision given to {@link #compactedAt}, or 0 for any other error. */
    public long compactRevision() {
        return compactRevision;
    }

    /** Returns the kind of the error. */
    public Kind kind() {
        return kind;
    }

    /** Returns whether the operation definitely did not take effect and never will. */
    public boolean definite() {
        return definite;
    }

    /**
     * Runs a step without side effects, before the operation has written anything. If the step fails, the operation had
     * no effect, so the error is rethrown as {@link #definite}.
     */
    public static <T> T beforeWrite(Supplier<T> step) {
        try {
            return step.get();
        } catch (StoreException e) {
            throw new StoreException(e.kind, e.getMessage(), e, true, e.compactRevision);
        }
    }

    /**
     * Runs a step after the operation has already written something. If the step fails, the operation still had an
     * effect, so the error is rethrown as not {@link #definite}.
     */
    public static <T> T afterWrite(Supplier<T> step) {
        try {
            return step.get();
        } catch (StoreException e) {
            throw new StoreException(e.kind, e.getMessage(), e, false, e.compactRevision);
        }
    }

    /** The kinds of errors, and whether each guarantees that a write did not and will not take effect. */
    public enum Kind {
        /** The request timed out. */
        TIMEOUT(ErrorKind.TIMEOUT, false),
        /** The connection broke, or the server reported being unavailable, after the request may have been sent. */
        UNAVAILABLE(ErrorKind.UNAVAILABLE, false),
        /** The request was never sent: the connection was refused or not established in time. */
        NOT_SENT(ErrorKind.NOT_SENT, true),
        /**
         * The server rejected the request without proposing it, because it is not the leader and does not forward. This
         * is how a healthy follower responds, so it does not count toward the error rate.
         */
        NOT_LEADER(ErrorKind.NOT_LEADER, true),
        /** The server rejected the request without proposing it, because it knows no leader to forward it to. */
        NO_LEADER(ErrorKind.NO_LEADER, true),
        /** The server rejected the request without proposing it, because it is overloaded. */
        TOO_MANY_REQUESTS(ErrorKind.TOO_MANY_REQUESTS, true),
        /** The request was malformed. */
        INVALID_REQUEST(ErrorKind.INVALID_REQUEST, true),
        /** The server does not implement this kind of request. The verdict lists it as not tested. */
        UNSUPPORTED(ErrorKind.UNSUPPORTED, true),
        /** The requested lease, member or revision does not exist. */
        NOT_FOUND(ErrorKind.NOT_FOUND, true),
        /** A guarded write was rejected, by a server that reports this as an error without a revision. */
        CONFLICT(ErrorKind.CONFLICT, true),
        /** The requested revision has been compacted. */
        COMPACTED(ErrorKind.COMPACTED, true),
        /** The leader changed while the request was in flight. */
        LEADER_CHANGED(ErrorKind.LEADER_CHANGED, false),
        /** The certificate or password was rejected. */
        REFUSED(ErrorKind.PERMISSION_DENIED, true),
        /** Any other error. It is never a definite failure. */
        OTHER(ErrorKind.OTHER, false);

        private final boolean definite;
        private final ErrorKind errorKind;

        Kind(ErrorKind errorKind, boolean definite) {
            this.errorKind = errorKind;
            this.definite = definite;
        }

        /** Returns the kind under which the history records this error. */
        public ErrorKind errorKind() {
            return errorKind;
        }

        /** Returns whether a write with this error definitely did not take effect and never will. */
        public boolean definite() {
            return definite;
        }
    }
}
