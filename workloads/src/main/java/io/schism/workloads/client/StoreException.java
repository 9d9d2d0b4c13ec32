package io.schism.workloads.client;

import io.schism.checkers.history.ErrorKind;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call that failed. Adapters translate the system's exceptions and status codes into a {@link Kind}; {@link Kind#definite} says what a kind means
 * for the outcome of an operation.
 */
public final class StoreException extends RuntimeException {
    private final Kind kind;
    private final boolean definite;

    public StoreException(Kind kind, String message, @Nullable Throwable cause) {
        this(kind, message, cause, kind.definite());
    }

    private StoreException(Kind kind, @Nullable String message, @Nullable Throwable cause, boolean definite) {
        super(message, cause);
        this.kind = Objects.requireNonNull(kind, "kind");
        this.definite = definite;
    }

    /** What went wrong. */
    public Kind kind() {
        return kind;
    }

    /** Whether the operation certainly did not take effect and never will. */
    public boolean definite() {
        return definite;
    }

    /**
     * Does a step that changes nothing, in an operation that has changed nothing so far. If it fails, the operation did not take effect, so the
     * error is {@link #definite}.
     */
    public static <T> T harmless(Supplier<T> step) {
        try {
            return step.get();
        } catch (StoreException e) {
            throw new StoreException(e.kind, e.getMessage(), e, true);
        }
    }

    /**
     * Does a step of an operation that has already changed something. If it fails, the operation had an effect all the same, so the error is not
     * {@link #definite}.
     */
    public static <T> T halfway(Supplier<T> step) {
        try {
            return step.get();
        } catch (StoreException e) {
            throw new StoreException(e.kind, e.getMessage(), e, false);
        }
    }

    /** The kinds of errors, and whether the system promises that a write which met one cannot take effect, now or later. */
    public enum Kind {
        /** The deadline passed. */
        TIMEOUT(ErrorKind.TIMEOUT, false),
        /** The connection broke, or the server said it is unavailable, after the request may have left. */
        UNAVAILABLE(ErrorKind.UNAVAILABLE, false),
        /** The request never left: connection refused, or no connection before the deadline. */
        NOT_SENT(ErrorKind.NOT_SENT, true),
        /** The server refused before proposing: it is not the leader and does not forward. */
        NOT_LEADER(ErrorKind.NOT_LEADER, true),
        /** The server refused to propose: overloaded. */
        TOO_MANY_REQUESTS(ErrorKind.TOO_MANY_REQUESTS, true),
        /** The request was malformed. */
        INVALID_REQUEST(ErrorKind.INVALID_REQUEST, true),
        /** The thing asked for does not exist (lease, member). */
        NOT_FOUND(ErrorKind.NOT_FOUND, true),
        /** The revision asked for was compacted away. */
        COMPACTED(ErrorKind.COMPACTED, true),
        /** Leadership changed while the request was under way. */
        LEADER_CHANGED(ErrorKind.LEADER_CHANGED, false),
        /** Certificate or password refused. */
        REFUSED(ErrorKind.PERMISSION_DENIED, true),
        /** Anything else; never taken for a failure. */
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

        /** True when a write with this error did not take effect and never will. */
        public boolean definite() {
            return definite;
        }
    }
}
