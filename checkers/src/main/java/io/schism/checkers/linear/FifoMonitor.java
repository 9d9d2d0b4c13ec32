package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.QueueAction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks a FIFO queue with unique elements in O(n log n) time. It looks for the four violations of Henzinger, Sezgin
 * and Vafeiadis, <i>Aspect-oriented linearizability proofs</i>, CONCUR 2013, section 3:
 *
 * <ol>
 *   <li>An element is dequeued without having been enqueued first.
 *   <li>An element is dequeued twice.
 *   <li>Of two elements enqueued in sequence, the second is dequeued, and the first is dequeued later or never.
 *   <li>A dequeue returns empty although some element was present at every instant.
 * </ol>
 *
 * <p>Abdulla et al., PLDI 2025, and Lee and Mathur, OOPSLA 2025, also find these violations by sorting.
 *
 * <p><b>Indeterminate calls.</b> An indeterminate enqueue whose element was never dequeued is dropped
 * ({@link UnseenCalls}); any other took effect and is treated as never returning. An indeterminate dequeue may have
 * removed any one element. If no {@code ok} call dequeued <i>a</i>, but some <i>b</i> enqueued after <i>a</i> was
 * dequeued, then an indeterminate dequeue must have removed <i>a</i>. That call must be invoked before the
 * <em>deadline</em> of <i>a</i>: the earliest completion of a dequeue of such a <i>b</i>. Because it never returns, it
 * cannot violate another rule. Such an assignment exists if and only if the k-th invocation precedes the k-th deadline
 * for every k. If the history also has empty dequeues, more removals may be necessary, so the general search decides.
 */
final class FifoMonitor {
    private final Calls calls;
    private final Elements elements;
    private final List<Integer> empty = new ArrayList<>();
    private final List<Integer> lost = new ArrayList<>();

    private FifoMonitor(Calls calls, List<?> initial) {
        this.calls = calls;
        this.elements = new Elements(calls, initial);
    }

    /** Returns the result, or null if this algorithm does not apply and the general search must decide. */
    static @Nullable SearchResult check(Calls all, Object initial) {
        for (Action action : all.actions()) {
            if (!(action instanceof QueueAction)) {
                return null;
            }
        }
        if (!(initial instanceof List<?> start) || start.stream().distinct().count() < start.size()) {
            return null;
        }
        FifoMonitor monitor = new FifoMonitor(UnseenCalls.only(all), start);
        return monitor.readable() ? monitor.check() : null;
    }

    /**
     * Indexes the calls. Returns false if an element is enqueued twice, or if there are both empty and indeterminate
     * dequeues.
     */
    private boolean readable() {
        for (int call = 0; call < calls.size(); call++) {
            Action action = calls.actionOf(call);
            if (action instanceof QueueAction.Enqueue enqueue && !elements.put(enqueue.element(), call)) {
                return false;
            }
            if (action instanceof QueueAction.Empty) {
                empty.add(call);
            }
            if (action instanceof QueueAction.Lost) {
                lost.add(call);
            }
        }
        return empty.isEmpty() || lost.isEmpty();
    }

    private SearchResult check() {
        int[] contradiction = taken();
        if (contradiction == null) {
            contradiction = order();
        }
        if (contradiction == null) {
            contradiction = elements.emptyTooSoon(empty);
        }
        return contradiction == null
                ? SearchResult.valid(elements.count())
                : SearchResult.invalidBecauseOf(calls, contradiction);
    }

    private int @Nullable [] taken() {
        for (int call = 0; call < calls.size(); call++) {
            if (!(calls.actionOf(call) instanceof QueueAction.Dequeue dequeue)) {
                continue;
            }
            int before = elements.take(dequeue.element(), call);
            if (before != Elements.NONE) {
                return new int[] {before, call};
            }
        }
        for (int element = 0; element < elements.count(); element++) {
            boolean tooSoon =
                    elements.fromNowhere(element) || elements.takeReturned(element) < elements.putInvoked(element);
            if (tooSoon) {
                return elements.callsOf(new int[] {element});
            }
        }
        return null;
    }

    /** Returns the calls of elements that were dequeued out of order, or null if there are none. */
    private int @Nullable [] order() {
        // Visit each b in enqueue order. Among the elements definitely enqueued before b, track the one dequeued last.
        int[] byReturn = elements.sorted(elements::putReturned);
        int[] byInvocation = elements.sorted(elements::putInvoked);
        int latest = Elements.NONE;
        int next = 0;
        for (int b : byInvocation) {
            while (next < byReturn.length && elements.putReturned(byReturn[next]) < elements.putInvoked(b)) {
                int a = byReturn[next++];
                boolean later = latest == Elements.NONE || elements.takeInvoked(a) > elements.takeInvoked(latest);
                if (elements.taker(a) != Elements.NONE && later) {
                    latest = a;
                }
            }
            if (latest != Elements.NONE && elements.takeReturned(b) < elements.takeInvoked(latest)) {
                return elements.callsOf(new int[] {latest, b});
            }
        }
        return missing(byInvocation);
    }

    /** Returns the calls of elements that were overtaken and that no indeterminate dequeue can account for, or null. */
    private int @Nullable [] missing(int[] byInvocation) {
        // Scan backwards. The deadline of a is the earliest dequeue of any element enqueued after a.
        int[] byReturn = elements.sorted(elements::putReturned);
        long[] deadlines = new long[elements.count()];
        int[] cause = new int[elements.count()];
        int count = 0;
        int earliest = Elements.NONE;
        int next = byInvocation.length - 1;
        for (int i = byReturn.length - 1; i >= 0; i--) {
            int a = byReturn[i];
            while (next >= 0 && elements.putInvoked(byInvocation[next]) > elements.putReturned(a)) {
                int b = byInvocation[next--];
                if (earliest == Elements.NONE || elements.takeReturned(b) < elements.takeReturned(earliest)) {
                    earliest = b;
                }
            }
            if (elements.taker(a) == Elements.NONE
                    && earliest != Elements.NONE
                    && elements.takeReturned(earliest) != Calls.NEVER) {
                deadlines[count++] = ((long) elements.takeReturned(earliest) << 32) | a;
                cause[a] = earliest;
            }
        }
        Arrays.sort(deadlines, 0, count);
        for (int i = 0; i < count; i++) {
            // The indeterminate dequeues are already in invocation order.
            if (i < lost.size() && calls.invoked(lost.get(i)) < (int) (deadlines[i] >> 32)) {
                continue;
            }
            int[] involved = new int[2 * (i + 1)];
            for (int j = 0; j <= i; j++) {
                involved[2 * j] = (int) deadlines[j];
                involved[2 * j + 1] = cause[(int) deadlines[j]];
            }
            return elements.callsOf(involved);
        }
        return null;
    }
}
