package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.BagAction;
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
 * ({@link UnseenCalls}). An indeterminate dequeue only removes elements, and extra elements can invalidate only an
 * empty dequeue. It is therefore ignored if there are no empty dequeues; otherwise the general search decides.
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
        Calls calls = UnseenCalls.only(all);
        Elements elements = new Elements(calls, new ArrayList<Object>(start.keySet()));
        List<Integer> empty = new ArrayList<>();
        boolean lost = false;
        for (int call = 0; call < calls.size(); call++) {
            Action action = calls.actionOf(call);
            if (action instanceof BagAction.Enqueue enqueue && !elements.put(enqueue.element(), call)) {
                return null;
            }
            if (action instanceof BagAction.Empty) {
                empty.add(call);
            }
            lost |= action instanceof BagAction.Lost;
        }
        if (lost && !empty.isEmpty()) {
            return null;
        }
        int[] contradiction = taken(calls, elements);
        if (contradiction == null) {
            contradiction = elements.emptyTooSoon(empty);
        }
        return contradiction == null
                ? SearchResult.valid(elements.count())
                : SearchResult.invalidBecauseOf(calls, contradiction);
    }

    private static int @Nullable [] taken(Calls calls, Elements elements) {
        for (int call = 0; call < calls.size(); call++) {
            if (calls.actionOf(call) instanceof BagAction.Dequeue dequeue) {
                int before = elements.take(dequeue.element(), call);
                if (before != Elements.NONE) {
                    return new int[] {before, call};
                }
            }
        }
        for (int element = 0; element < elements.count(); element++) {
            if (elements.fromNowhere(element) || elements.takeReturned(element) < elements.putInvoked(element)) {
                return elements.callsOf(new int[] {element});
            }
        }
        return null;
    }
}
