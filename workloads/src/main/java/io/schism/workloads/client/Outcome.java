package io.schism.workloads.client;

import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a call. {@link #of} maps exceptions to outcomes. Immutable.
 *
 * @param type {@code OK}, {@code FAIL} or {@code INFO}
 * @param value the result of an {@code OK}, or what an {@code INFO} attempted, if known. If the value is null and the
 *     type is not {@code OK}, the completion keeps the value of its invocation
 * @param error the error message, or null for {@code OK}
 * @param errorKind the kind of the error, or null for {@code OK}; code must use this instead of the message
 * @param refused whether the call failed because the node was unavailable, in which case the caller should back off
 * @param cause the exception that the client threw, if it is known; not part of the history
 */
public record Outcome(
        Operation.Type type,
        @Nullable Object value,
        @Nullable String error,
        @Nullable ErrorKind errorKind,
        boolean refused,
        @Nullable Throwable cause) {
    public Outcome {
        if (type == Operation.Type.INVOKE) {
            throw new IllegalArgumentException("an invocation is not an outcome; use ok, fail or info");
        }
    }

    /** Returns a successful outcome. */
    public static Outcome ok(@Nullable Object value) {
        return new Outcome(Operation.Type.OK, value, null, null, false, null);
    }

    /**
     * Returns the outcome of an operation whose precondition failed: it did not take effect and never will. For a
     * compare-and-set, this claims that the key held another value, and the claim is checked.
     */
    public static Outcome fail(String error) {
        return fail(ErrorKind.PRECONDITION_FAILED, error);
    }

    /** Returns a definite failure of the given kind. */
    public static Outcome fail(ErrorKind kind, String error) {
        return new Outcome(Operation.Type.FAIL, null, Objects.requireNonNull(error, "error"), kind, false, null);
    }

    /** Returns a failure caused by another client that wrote first or holds a newer fencing token. */
    public static Outcome conflict(String error) {
        return fail(ErrorKind.CONFLICT, error);
    }

    /** Returns a failure that the client decided without sending a request. It says nothing about availability. */
    public static Outcome skipped(String error) {
        return fail(ErrorKind.SKIPPED, "skipped: " + error);
    }

    /** Returns a definite failure caused by a node that did not serve the request. */
    public static Outcome refused(ErrorKind kind, String error) {
        return new Outcome(Operation.Type.FAIL, null, Objects.requireNonNull(error, "error"), kind, true, null);
    }

    /** Returns an indeterminate outcome: the operation may or may not have taken effect. */
    public static Outcome info(String error) {
        return info(ErrorKind.UNCLASSIFIED, error);
    }

    /** Returns an indeterminate outcome of the given kind. */
    public static Outcome info(ErrorKind kind, String error) {
        return new Outcome(Operation.Type.INFO, null, Objects.requireNonNull(error, "error"), kind, false, null);
    }

    /** Returns a copy that records the value that the operation attempted. */
    public Outcome withValue(Object attempted) {
        return new Outcome(type, Objects.requireNonNull(attempted, "attempted"), error, errorKind, refused, cause);
    }

    /** Returns a copy with the exception that explains it, whose stack trace is shown if the adapter is at fault. */
    public Outcome causedBy(Throwable thrown) {
        return new Outcome(type, value, error, errorKind, refused, thrown);
    }

    /**
     * Classifies an error.
     *
     * <table>
     * <caption>Outcome by error and operation</caption>
     * <tr><th>error</th><th>read-only operation</th><th>other operation</th></tr>
     * <tr><td>{@link StoreException} that is {@link StoreException#definite definite}</td>
     *     <td>fail</td><td>fail</td></tr>
     * <tr><td>any other {@link StoreException}</td><td>fail</td><td>info</td></tr>
     * <tr><td>any other exception</td><td>info</td><td>info</td></tr>
     * </table>
     *
     * <p>The last row applies to reads too, because an unexpected error does not show how far the call got. An
     * {@link AssertionError} also makes the run invalid. Any error that a {@link LinkageError} caused is info, and ends
     * the run.
     */
    public static Outcome of(Throwable thrown, boolean readOnly) {
        if (Linkage.caused(thrown)) {
            return info(ErrorKind.LINKAGE_ERROR, Linkage.describe(thrown));
        }
        if (!(thrown instanceof StoreException store)) {
            return info(
                    thrown instanceof AssertionError ? ErrorKind.ASSERTION_FAILED : ErrorKind.UNCLASSIFIED,
                    describe(thrown.getClass().getSimpleName(), thrown.getMessage()));
        }
        String error = describe(id(store.kind()), store.getMessage());
        ErrorKind kind = store.kind().errorKind();
        if ((kind == ErrorKind.UNSUPPORTED || kind == ErrorKind.CONFLICT) && store.definite()) {
            return fail(kind, error); // the node is healthy, so the client need not back off
        }
        return readOnly || store.definite() ? refused(kind, error) : info(kind, error);
    }

    /** Returns whether a recorded completion has the given kind of {@link StoreException}. */
    public static boolean failedWith(StoreException.Kind kind, Operation completion) {
        return completion.errorKind() == kind.errorKind();
    }

    private static String id(StoreException.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String describe(String kind, @Nullable String message) {
        return message == null || message.isBlank() ? kind : kind + ": " + message;
    }
}
