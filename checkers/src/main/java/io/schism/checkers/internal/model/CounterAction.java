package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An action on a counter. The state is a {@link Long}. */
public sealed interface CounterAction extends Action {
    /** Returns the amount that the call adds. */
    long amount();

    /** Returns the total that the call returned, or null if it returned none. */
    @Nullable Object total();

    @Override
    default @Nullable Object resultingState() {
        return total() instanceof Long ? total() : null;
    }

    @Override
    default List<Object> after(Object state) {
        Long next = (Long) state + amount();
        return total() == null || next.equals(total()) ? List.of(next) : List.of();
    }

    /** Adds an amount. */
    record Add(long amount, @Nullable Long total) implements CounterAction {}

    /** A read, whose response need not be an integer. */
    record Read(Object total) implements CounterAction {
        @Override
        public long amount() {
            return 0;
        }

        @Override
        public Action.Effect effect() {
            return Action.Effect.READS;
        }
    }
}
