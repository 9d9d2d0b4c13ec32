package io.schism.workloads.client;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a call ended. This is the one place where errors become outcomes. Immutable.
 *
 * @param type {@code OK}, {@code FAIL} or {@code INFO}
 * @param value the result of an {@code OK}, or what an {@code INFO} tried to do when that is known. When it is null and the type is not {@code OK},
 *     the completion keeps the value of its invocation
 * @param error why it is not {@code OK}, or null
 * @param errorKind the kind of the error, or null without one; programs use this and never the text
 * @param refused whether it failed because the node did not serve, so that it is no use to ask it again at once
 */
public record Outcome(
        Operation.Type type,
        @Nullable Object value,
        @Nullable String error,
        @Nullable ErrorKind errorKind,
        boolean refused) {
    public Outcome {
        if (type == Operation.Type.INVOKE) {
            throw new IllegalArgumentException("an invocation is not an outcome; use ok, fail or info");
        }
    }

    /** It took effect. */
    public static Outcome ok(@Nullable Object value) {
        return new Outcome(Operation.Type.OK, value, null, null, false);
    }

    /** It did not take effect and never will. */
    public static Outcome fail(String error) {
        return fail(ErrorKind.PRECONDITION_FAILED, error);
    }

    /** Returns a definite failure of the given kind. */
    public static Outcome fail(ErrorKind kind, String error) {
        return new Outcome(Operation.Type.FAIL, null, Objects.requireNonNull(error, "error"), kind, false);
    }

    /** Returns a failure caused by another client that wrote first or holds a newer fencing token. */
    public static Outcome conflict(String error) {
        return fail(ErrorKind.CONFLICT, error);
    }

    /** The client knew by itself that it could not succeed, and asked no node. It says nothing of whether nodes serve. */
    public static Outcome unasked(String error) {
        return fail(ErrorKind.SKIPPED, "not asked: " + error);
    }

    /** It did not take effect and never will, because the node did not serve it. */
    public static Outcome refused(ErrorKind kind, String error) {
        return new Outcome(Operation.Type.FAIL, null, Objects.requireNonNull(error, "error"), kind, true);
    }

    /** Nobody knows. */
    public static Outcome info(String error) {
        return info(ErrorKind.UNCLASSIFIED, error);
    }

    /** Returns an indeterminate outcome of the given kind. */
    public static Outcome info(ErrorKind kind, String error) {
        return new Outcome(Operation.Type.INFO, null, Objects.requireNonNull(error, "error"), kind, false);
    }

    /** The same, with what it tried to do. */
    public Outcome about(Object what) {
        return new Outcome(type, Objects.requireNonNull(what, "what"), error, errorKind, refused);
    }

    /**
     * What an error means.
     *
     * <table>
     * <caption>The table</caption>
     * <tr><th>error</th><th>read-only operation</th><th>any other</th></tr>
     * <tr><td>{@link StoreException} that is {@link StoreException#definite definite}</td><td>fail</td><td>fail</td></tr>
     * <tr><td>any other {@link StoreException}</td><td>fail</td><td>info</td></tr>
     * <tr><td>anything else that is thrown</td><td>info</td><td>info</td></tr>
     * </table>
     *
     * <p>The last row holds for reads too: an unexpected error does not say how far the call came.
     */
    public static Outcome of(Throwable thrown, boolean readOnly) {
        if (!(thrown instanceof StoreException store)) {
            return info(words(thrown.getClass().getSimpleName(), thrown.getMessage()));
        }
        String error = words(word(store.kind()), store.getMessage());
        ErrorKind kind = store.kind().errorKind();
        return readOnly || store.definite() ? refused(kind, error) : info(kind, error);
    }

    /** Whether a recorded completion failed with this kind of {@link StoreException}. */
    public static boolean failedWith(StoreException.Kind kind, Operation completion) {
        return completion.errorKind() == kind.errorKind();
    }

    private static String word(StoreException.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String words(String kind, @Nullable String message) {
        return message == null || message.isBlank() ? kind : kind + ": " + message;
    }
}
