package io.schism.checkers.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonValue;

/** The reason why an operation was not {@code ok}. Histories store its {@link #id} as {@code errorKind}. */
public enum ErrorKind {
    /** The node served the request, but the data did not allow it, as in a failed compare-and-set. */
    PRECONDITION_FAILED("precondition-failed"),
    /** A precondition failed because another client wrote first or holds a newer fencing token. */
    CONFLICT("conflict"),
    /** The key, lease or member does not exist. */
    NOT_FOUND("not-found"),
    /** The requested revision was compacted. */
    COMPACTED("compacted"),
    /** The request was malformed. */
    INVALID_REQUEST("invalid-request"),
    /** The server does not implement this kind of request. */
    UNSUPPORTED("unsupported"),
    /** The deadline passed. */
    TIMEOUT("timeout"),
    /** The connection was lost, or the node reported that it is unavailable. */
    UNAVAILABLE("unavailable"),
    /** The request never left the client. */
    NOT_SENT("not-sent"),
    /** A custom client reported that the request was not applied and that no node responded. */
    NOT_APPLIED("not-applied"),
    /** The node is not the leader and does not forward requests. */
    NOT_LEADER("not-leader"),
    /** The node would forward the request, but knows no leader. */
    NO_LEADER("no-leader"),
    /** Leadership changed while the request was in flight. */
    LEADER_CHANGED("leader-changed"),
    /** The node is overloaded. */
    TOO_MANY_REQUESTS("too-many-requests"),
    /** The node rejected the client's credentials. */
    PERMISSION_DENIED("permission-denied"),
    /** The client sent no request because it could not succeed, as when releasing a lock that it does not hold. */
    SKIPPED("skipped"),
    /** The harness stopped waiting for the call. */
    ABANDONED("abandoned"),
    /** The client threw an {@link AssertionError}, which makes the run invalid. */
    ASSERTION_FAILED("assertion-failed"),
    /** The client met a {@link LinkageError}, which ends the run and prevents a valid verdict. */
    LINKAGE_ERROR("linkage-error"),
    /** The node returned an error that fits no other kind. */
    OTHER("other"),
    /** Nothing is known about the error, as when the client threw an exception. */
    UNCLASSIFIED("unclassified");

    private static final ErrorKind[] ALL = values();

    private final String id;

    ErrorKind(String id) {
        this.id = id;
    }

    /** Returns the stable id used in files. */
    @JsonValue
    public String id() {
        return id;
    }

    /** Returns the kind with this id, or null if there is none. */
    public static @Nullable ErrorKind fromId(String id) {
        for (ErrorKind kind : ALL) {
            if (kind.id.equals(id)) {
                return kind;
            }
        }
        return null;
    }

    /**
     * Returns whether no node served the request: the error comes from the connection or the node's state, not from the
     * stored data.
     */
    public boolean unserved() {
        return switch (this) {
            case PRECONDITION_FAILED,
                    CONFLICT,
                    NOT_FOUND,
                    COMPACTED,
                    INVALID_REQUEST,
                    UNSUPPORTED,
                    SKIPPED,
                    ASSERTION_FAILED,
                    LINKAGE_ERROR,
                    ABANDONED -> false;
            default -> true;
        };
    }

    /** Returns whether neither faults nor concurrent clients normally cause this error. */
    boolean unexpected() {
        return this == OTHER || this == UNCLASSIFIED || this == INVALID_REQUEST || this == PERMISSION_DENIED;
    }

    /**
     * Infers the kind from the error text, for a history without {@code errorKind}: one from another tool, or from a
     * run directory older than format version 1. The error texts that this method matches appear in such files and must
     * not be reworded.
     */
    static ErrorKind infer(Operation.Type type, Object error) {
        String text = String.valueOf(error);
        int colon = text.indexOf(':');
        String prefix = colon < 0 ? text : text.substring(0, colon);
        boolean indeterminate = type == Operation.Type.INFO;
        return switch (indeterminate ? prefix.toLowerCase(Locale.ROOT) : prefix) {
            // "error N" is an error code of Maelstrom's protocol.
            case "timeout", "error 0" -> TIMEOUT;
            case "unavailable", "error 1", "error 11", "error 14" -> UNAVAILABLE;
            case "error 10", "error 12", "error 13" -> UNCLASSIFIED;
            case "other" -> OTHER;
            case "not-sent" -> NOT_SENT;
            case "not applied" -> NOT_APPLIED;
            case "not-leader" -> NOT_LEADER;
            case "no-leader" -> NO_LEADER;
            case "leader-changed" -> LEADER_CHANGED;
            case "too-many-requests" -> TOO_MANY_REQUESTS;
            case "refused" -> PERMISSION_DENIED;
            case "invalid-request" -> INVALID_REQUEST;
            case "unsupported" -> UNSUPPORTED;
            case "not-found", "error 20" -> NOT_FOUND;
            case "compacted" -> COMPACTED;
            case "conflict" -> CONFLICT;
            case "not asked" -> SKIPPED;
            case "given up", "interrupted", "no outcome" -> ABANDONED;
            case "another was faster" -> CONFLICT;
            default -> indeterminate ? UNCLASSIFIED : text.endsWith(" was refused") ? CONFLICT : PRECONDITION_FAILED;
        };
    }
}
