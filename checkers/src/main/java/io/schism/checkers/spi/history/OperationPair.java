package io.schism.checkers.spi.history;

import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An invocation with its completion. Immutable.
 *
 * @param completion the completion, or null if the history ended first
 */
public record OperationPair(Operation invocation, @Nullable Operation completion) {
    /** Returns the type of the completion, or {@link Operation.Type#INFO} if there is none. */
    public Operation.Type outcome() {
        return completion == null ? Operation.Type.INFO : completion.type();
    }

    /** Returns the completion of a pair that is known to have one. */
    public Operation response() {
        return Objects.requireNonNull(completion, "completion");
    }

    /** Returns the invocation, followed by the completion if there is one. */
    public List<Operation> operations() {
        return completion == null ? List.of(invocation) : List.of(invocation, completion);
    }

    /** Returns a copy without the completion's value, for keeping a large response out of memory. */
    public OperationPair withoutResult() {
        return completion == null
                ? this
                : new OperationPair(invocation, completion.withKeyAndValue(completion.key(), null));
    }
}
