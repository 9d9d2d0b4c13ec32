package io.schism.checkers.linear;

import io.schism.checkers.linear.Frontier.Call;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The indeterminate writes and compare-and-sets of a register that stay out of the search until a call needs their
 * value. A lock is a register of its owner. This is the incremental counterpart of {@link UnobservedCalls}. Not
 * thread-safe.
 *
 * <p>Leaving them out loses no linearization. In a register, an indeterminate call is either unobserved and can be
 * omitted, or is followed directly by the first call that observes it. It has no deadline, so it can take effect at the
 * same instant as that call, and thus in a window that includes that call.
 */
final class DormantCalls {
    private final Map<Object, List<Call>> byValue = new HashMap<>();

    void add(Call call) {
        byValue.computeIfAbsent(call.action().offers().get(0), value -> new ArrayList<>(1))
                .add(call);
    }

    List<Call> all() {
        return byValue.values().stream().flatMap(List::stream).toList();
    }

    boolean isEmpty() {
        return byValue.isEmpty();
    }

    /**
     * Returns the new calls of a window, in invocation order: the {@code ok} calls among {@code added}, and the
     * indeterminate calls, old or new, that the window needs directly or through a compare-and-set. A failed
     * compare-and-set may have observed any of them.
     */
    List<Call> select(List<Call> pending, List<Call> added) {
        List<Call> selected = new ArrayList<>(added.size());
        for (Call call : added) {
            if (call.ok()) {
                selected.add(call);
            } else {
                add(call);
            }
        }
        Deque<Call> work = new ArrayDeque<>(pending);
        work.addAll(selected);
        while (!work.isEmpty() && !byValue.isEmpty()) {
            List<Object> needs = work.remove().action().needs();
            for (Object value : needs == null ? List.copyOf(byValue.keySet()) : needs) {
                List<Call> woken = byValue.remove(value);
                if (woken != null) {
                    selected.addAll(woken);
                    work.addAll(woken);
                }
            }
        }
        selected.sort(Comparator.comparingLong(Call::invoked));
        return selected;
    }
}
