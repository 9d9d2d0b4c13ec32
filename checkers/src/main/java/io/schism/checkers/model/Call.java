package io.schism.checkers.model;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An invocation and its response, if there was one. Of the failed calls, a model sees only those of
 * {@link Model#toFailedAction}.
 *
 * @param process the calling process
 * @param f the function that was invoked
 * @param argument the value of the invocation
 * @param result the value of the completion, or null if {@code completed} is false
 * @param completed true if the call completed with {@code ok}; false if it is indeterminate, in which case it took
 *     effect once after its invocation, or never
 * @param nullRead how to interpret an {@code ok} read of null
 */
public record Call(
        int process,
        String f,
        @Nullable Object argument,
        @Nullable Object result,
        boolean completed,
        NullRead nullRead) {
    public Call {
        Objects.requireNonNull(f, "f");
        Objects.requireNonNull(nullRead, "nullRead");
    }

    /**
     * Returns whether a value read by this call matches every state, because the call is indeterminate or the value is
     * null under {@link NullRead#ANY}.
     */
    public boolean isUninformative(@Nullable Object read) {
        return !completed || (read == null && nullRead == NullRead.ANY);
    }

    /** Returns the value as an integer. Fractions are rejected, because rounding could hide an incorrect response. */
    public long integer(Model model, @Nullable Object value, String expected) {
        if (value instanceof Long number) {
            return number;
        }
        throw malformed(model, value, expected);
    }

    /** Returns the exception for a function that the model does not support. */
    public NotInModelException unsupported(Model model, String supported) {
        return new NotInModelException(
                "model " + model.name() + " does not support \"" + f + "\"; it supports " + supported);
    }

    /** Returns the exception for a value that does not have the shape the model expects. */
    public NotInModelException malformed(Model model, @Nullable Object value, String expected) {
        return new NotInModelException(
                "invalid value " + value + " of \"" + f + "\" for model " + model.name() + "; expected " + expected);
    }
}
