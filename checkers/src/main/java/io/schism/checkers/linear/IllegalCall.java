package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Model;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The call at whose completion the calls on a key stop being linearizable.
 *
 * @param target the number of that call in {@code calls}
 */
record IllegalCall(
        History history,
        Model model,
        Object initial,
        @Nullable Object key,
        Calls calls,
        int target) {
    Action action() {
        return calls.actionOf(target);
    }

    CallFormatter formatter() {
        return new CallFormatter(history, model, key);
    }

    int[] otherCalls(IntPredicate filter) {
        return IntStream.range(0, calls.size())
                .filter(call -> call != target && filter.test(call))
                .toArray();
    }

    /** Returns whether the call was invoked before this one returned. */
    boolean mayFollow(int call) {
        return calls.invoked(call) < calls.returned(target);
    }

    /** Returns the history indexes of the last few of these calls' invocations. */
    List<Integer> last(int[] subset) {
        return IntStream.of(subset)
                .skip(Math.max(0, subset.length - ViolationReason.MAX_DECIDING_CALLS))
                .map(calls::invoked)
                .boxed()
                .toList();
    }
}
