package io.schism.checkers.linear;

import io.schism.checkers.internal.model.BagAction;
import io.schism.checkers.model.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks an unordered queue with unique elements in O(n log n) time. Each dequeued element must have been enqueued
 * earlier and dequeued only once. Each empty dequeue needs an instant at which no element was definitely present
 * (Abdulla et al., PLDI 2025, on multisets).
 *
 * <p><b>Indeterminate calls.</b> An indeterminate enqueue whose element was never dequeued is dropped
 * ({@link UnobservedCalls}). An indeterminate dequeue only removes elements, and leftover elements can make only an
 * empty dequeue illegal. Indeterminate dequeues are therefore ignored if there are no empty dequeues; otherwise the
 * general {@link Search} decides.
 */
final class BagMonitor {
    private BagMonitor() {}

    /** Returns the result, or null if this algorithm does not apply and the general search must decide. */
    static @Nullable SearchResult check(Calls all, Object initial) {
        for (Action action : all.actions()) {
            if (!(action instanceof BagAction)) {
                return null;
            }
        }
        if (!(initial instanceof Map<?, ?> start) || start.values().stream().anyMatch(count -> !count.equals(1))) {
            return null;
        }
        Calls calls = UnobservedCalls.drop(all);
        QueueElements elements = new QueueElements(calls, new ArrayList<Object>(start.keySet()));
        List<Integer> emptyDequeues = new ArrayList<>();
        boolean hasIndeterminateDequeue = false;
        for (int call = 0; call < calls.size(); call++) {
            Action action = calls.actionOf(call);
            if (action instanceof BagAction.Enqueue enqueue && !elements.enqueue(enqueue.element(), call)) {
                return null;
            }
            if (action instanceof BagAction.Empty) {
                emptyDequeues.add(call);
            }
            hasIndeterminateDequeue |= action instanceof BagAction.IndeterminateDequeue;
        }
        if (hasIndeterminateDequeue && !emptyDequeues.isEmpty()) {
            return null;
        }
        int[] violation = elements.findInvalidDequeue(
                action -> action instanceof BagAction.Dequeue dequeue ? dequeue.element() : null);
        if (violation == null) {
            violation = elements.findInvalidEmptyDequeue(emptyDequeues);
        }
        return violation == null
                ? SearchResult.valid(elements.count())
                : SearchResult.invalidBecauseOf(calls, violation);
    }
}
