package io.schism.checkers.spi.history;

import io.schism.checkers.history.Operation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The value of an invocation that a user defined. The name of such an operation says nothing about its meaning.
 *
 * @param readOnly whether the operation is a {@linkplain OperationKind#READ read}
 * @param unconditional whether it is a write that its model gives no lasting reason to decline
 * @param argument the argument as a JSON value, or null if there is none
 * @param seed the seed from which the user's generator produces the argument
 */
public record GeneratedCall(
        boolean readOnly, boolean unconditional, @Nullable Object argument, long seed) {

    static final String READ_ONLY = "readOnly";
    private static final String UNCONDITIONAL = "unconditional";
    private static final String ARGUMENT = "argument";
    private static final String SEED = "seed";

    /** Parses the value of an invocation; empty if it has another form. */
    public static Optional<GeneratedCall> of(@Nullable Object value) {
        return value instanceof Map<?, ?> fields
                        && fields.get(READ_ONLY) instanceof Boolean readOnly
                        && fields.get(SEED) instanceof Long seed
                        && fields.containsKey(ARGUMENT)
                ? Optional.of(new GeneratedCall(
                        readOnly, Boolean.TRUE.equals(fields.get(UNCONDITIONAL)), fields.get(ARGUMENT), seed))
                : Optional.empty();
    }

    /** Returns whether an invocation has such a value. */
    public static boolean isValueOf(Operation invocation) {
        return of(invocation.value()).isPresent();
    }

    /** Returns the form that {@link #of} parses. */
    public Object toJson() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put(ARGUMENT, argument);
        fields.put(READ_ONLY, readOnly);
        fields.put(SEED, seed);
        if (unconditional) {
            fields.put(UNCONDITIONAL, true);
        }
        return fields;
    }
}
