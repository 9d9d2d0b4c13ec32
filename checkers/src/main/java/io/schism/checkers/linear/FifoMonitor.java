package io.schism.checkers.linear;

import io.schism.checkers.internal.model.QueueAction;
import io.schism.checkers.model.Action;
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
 * ({@link UnobservedCalls}); any other indeterminate enqueue took effect and is treated as never returning. An
 * indeterminate dequeue may have removed any one element. If no {@code ok} call dequeued <i>a</i>, but some <i>b</i>
 * enqueued after <i>a</i> was dequeued, then an indeterminate dequeue must have removed <i>a</i>. That dequeue must be
 * invoked before the <em>deadline</em> of <i>a</i>: the earliest completion of a dequeue of such a <i>b</i>. Because
 * the dequeue never returns, it cannot violate another rule. Every such element can be assigned its own indeterminate
 * dequeue if and only if the k-th of those dequeues is invoked before the k-th deadline, for every k. If the history
 * also has empty dequeues, more removals may be necessary, so the general {@link Search} decides.
 */
final class FifoMonitor {
    private final Calls calls;
    private final QueueElements elements;
    private final List<Integer> emptyDequeues = new ArrayList<>();
    private final List<Integer> indeterminateDequeues = new ArrayList<>();

    private FifoMonitor(Calls calls, List<?> initial) {
        this.calls = calls;
        this.elements = new QueueElements(calls, initial);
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
        FifoMonitor monitor = new FifoMonitor(UnobservedCalls.drop(all), start);
        return monitor.indexCalls() ? monitor.check() : null;
    }

    /**
     * Indexes the calls. Returns false if an element is enqueued twice, or if there are both empty and indeterminate
     * dequeues.
     */
    private boolean indexCalls() {
        for (int call = 0; call < calls.size(); call++) {
            Action action = calls.actionOf(call);
            if (action instanceof QueueAction.Enqueue enqueue && !elements.enqueue(enqueue.element(), call)) {
                return false;
            }
            if (action instanceof QueueAction.Empty) {
                emptyDequeues.add(call);
            }
            if (action instanceof QueueAction.IndeterminateDequeue) {
                indeterminateDequeues.add(call);
            }
        }
        return emptyDequeues.isEmpty() || indeterminateDequeues.isEmpty();
    }

    private SearchResult check() {
        int[] violation = elements.findInvalidDequeue(
                action -> action instanceof QueueAction.Dequeue dequeue ? dequeue.element() : null);
        if (violation == null) {
            violation = findReordering();
        }
        if (violation == null) {
            violation = elements.findInvalidEmptyDequeue(emptyDequeues);
        }
        return violation == null
                ? SearchResult.valid(elements.count())
                : SearchResult.invalidBecauseOf(calls, violation);
    }

    /** Returns the calls of elements that were dequeued out of order, or null if there are none. */
    private int @Nullable [] findReordering() {
        // Visit each element b in enqueue order. Among the elements definitely enqueued before b, track the one
        // dequeued last.
        int[] byReturn = elements.sorted(elements::enqueueReturned);
        int[] byInvocation = elements.sorted(elements::enqueueInvoked);
        int latest = QueueElements.NONE;
        int next = 0;
        for (int b : byInvocation) {
            while (next < byReturn.length && elements.enqueueReturned(byReturn[next]) < elements.enqueueInvoked(b)) {
                int a = byReturn[next++];
                boolean later =
                        latest == QueueElements.NONE || elements.dequeueInvoked(a) > elements.dequeueInvoked(latest);
                if (elements.dequeueOf(a) != QueueElements.NONE && later) {
                    latest = a;
                }
            }
            if (latest != QueueElements.NONE && elements.dequeueReturned(b) < elements.dequeueInvoked(latest)) {
                return elements.callsOf(new int[] {latest, b});
            }
        }
        return findSkippedElements(byInvocation);
    }

    /**
     * Looks for elements that were never dequeued although later elements were, and that the indeterminate dequeues
     * cannot account for. Returns the calls involved, or null if there are no such elements.
     */
    private int @Nullable [] findSkippedElements(int[] byInvocation) {
        // Scan the elements in reverse enqueue order. An indeterminate dequeue that removed element a must be invoked
        // before a's deadline: the earliest completion of a dequeue of any element enqueued after a.
        int[] byReturn = elements.sorted(elements::enqueueReturned);
        long[] deadlines = new long[elements.count()];
        int[] cause = new int[elements.count()];
        int count = 0;
        int earliest = QueueElements.NONE;
        int next = byInvocation.length - 1;
        for (int i = byReturn.length - 1; i >= 0; i--) {
            int a = byReturn[i];
            while (next >= 0 && elements.enqueueInvoked(byInvocation[next]) > elements.enqueueReturned(a)) {
                int b = byInvocation[next--];
                if (earliest == QueueElements.NONE
                        || elements.dequeueReturned(b) < elements.dequeueReturned(earliest)) {
                    earliest = b;
                }
            }
            if (elements.dequeueOf(a) == QueueElements.NONE
                    && earliest != QueueElements.NONE
                    && elements.dequeueReturned(earliest) != Calls.NEVER) {
                deadlines[count++] = ((long) elements.dequeueReturned(earliest) << 32) | a;
                cause[a] = earliest;
            }
        }
        Arrays.sort(deadlines, 0, count);
        for (int i = 0; i < count; i++) {
            // The indeterminate dequeues are already in invocation order.
            if (i < indeterminateDequeues.size()
                    && calls.invoked(indeterminateDequeues.get(i)) < (int) (deadlines[i] >> 32)) {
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
