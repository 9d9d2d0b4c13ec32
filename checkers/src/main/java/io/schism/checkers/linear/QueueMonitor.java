package io.schism.checkers.linear;

import io.schism.checkers.internal.model.BagAction;
import io.schism.checkers.internal.model.QueueAction;
import io.schism.checkers.model.Action;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a queue with unique elements in one pass. It looks for the four violations of Henzinger, Sezgin and Vafeiadis,
 * <i>Aspect-oriented linearizability proofs</i>, CONCUR 2013, section 3, of which an unordered queue allows the third:
 *
 * <ol>
 *   <li>An element is dequeued without having been enqueued first.
 *   <li>An element is dequeued twice.
 *   <li>Of two elements enqueued in sequence, the second is dequeued, and the first is dequeued later or never.
 *   <li>A dequeue returns empty although some element was present at every instant. An element is present from the
 *       completion of its enqueue to the invocation of its dequeue.
 * </ol>
 *
 * <p>Abdulla et al., PLDI 2025, and Lee and Mathur, OOPSLA 2025, find these violations by sorting.
 *
 * <p><b>Indeterminate calls.</b> An indeterminate enqueue took effect if its element was dequeued, and is otherwise
 * ignored ({@link UnobservedCalls}). An indeterminate dequeue may have removed one of the <em>missing</em> elements,
 * which no {@code ok} call dequeued. It never returns, so only the last two violations can involve it, and both ask
 * that every element whose enqueue completed before some instant is gone by a deadline. The k-th indeterminate dequeue
 * is therefore given the missing element whose enqueue completed k-th: if any assignment meets the deadlines, this one
 * does.
 */
final class QueueMonitor {
    private static final int NONE = -1;

    /** An element and its calls. An initial element has no enqueue. */
    private static final class Element {
        int enqueue = NONE;
        int copies;

        /** The dequeue that was invoked first, or the indeterminate one that the element was given. */
        int dequeue = NONE;

        int completedDequeue = NONE;

        /** The history index of the last completion of a dequeue. */
        int lastSeen = NONE;

        /** Of the elements that were enqueued before this one, the one that stays longest. */
        @Nullable Element ahead;
    }

    private final Calls calls;
    private final boolean ordered;
    private final List<Element> start;
    private final Map<Object, Element> elements = new HashMap<>();
    private final @Nullable Element[] elementOf;
    private final Deque<Integer> indeterminateDequeues = new ArrayDeque<>();

    /** Each element that stays longer than all that were enqueued before it, in the order of their arrival. */
    private final List<Element> longest = new ArrayList<>();

    /** The history index at which the latest period began in which some element was present at every instant. */
    private int occupiedSince = NONE;

    private QueueMonitor(Calls calls, List<Object> initial, boolean ordered) {
        this.calls = calls;
        this.ordered = ordered;
        this.elementOf = new Element[calls.size()];
        indexCalls();
        this.start = initial.stream().map(this::element).toList();
        start.forEach(element -> element.copies++);
    }

    /** Returns whether calls are those of a queue, which only their actions tell from another model with such a state. */
    static boolean supports(Calls calls, Object initial) {
        return !calls.actions().isEmpty()
                && ((initial instanceof List<?> && calls.actions().stream().allMatch(QueueAction.class::isInstance))
                        || (initial instanceof Map<?, ?>
                                && calls.actions().stream().allMatch(BagAction.class::isInstance)));
    }

    /** Returns the elements in a state of either kind of queue. */
    static List<Object> elementsOf(Object state) {
        if (state instanceof Map<?, ?> counts) {
            List<Object> all = new ArrayList<>();
            counts.forEach((element, count) -> all.addAll(Collections.nCopies((Integer) count, element)));
            return all;
        }
        return List.copyOf((List<?>) state);
    }

    /** Returns the result for {@linkplain #supports supported} calls, or null if an element repeats. */
    static @Nullable SearchResult check(Calls calls, Object initial) {
        QueueMonitor monitor = new QueueMonitor(calls, elementsOf(initial), initial instanceof List<?>);
        if (monitor.elements.values().stream().anyMatch(element -> element.copies > 1)) {
            return null;
        }
        return monitor.violations(1).stream().findFirst().orElse(SearchResult.valid(monitor.elements.size()));
    }

    /** Returns the first violations of calls whose elements are unique. Those after the first may follow from it. */
    static List<SearchResult> violations(Calls calls, List<Object> initial, boolean ordered, int limit) {
        return new QueueMonitor(calls, initial, ordered).violations(limit);
    }

    private List<SearchResult> violations(int limit) {
        for (Element element : start) {
            element.ahead = last();
            arrive(element);
        }
        List<SearchResult> violations = new ArrayList<>();
        for (int event : calls.events()) {
            int call = event >> 1;
            if ((event & 1) == 0) {
                invoke(call);
                continue;
            }
            int[] core = complete(call);
            if (core != null) {
                violations.add(SearchResult.invalidBecauseOf(calls, core).failingAt(calls.returned(call)));
                if (violations.size() == limit) {
                    break;
                }
            }
        }
        return violations;
    }

    private Element element(Object value) {
        return elements.computeIfAbsent(value, any -> new Element());
    }

    private static boolean isEnqueue(Action action) {
        return action instanceof QueueAction.Enqueue || action instanceof BagAction.Enqueue;
    }

    private void indexCalls() {
        for (int call = 0; call < calls.size(); call++) {
            Object value = calls.actionOf(call).group();
            if (value == null) {
                if (!calls.ok(call)) {
                    indeterminateDequeues.add(call);
                }
                continue;
            }
            Element element = element(value);
            elementOf[call] = element;
            if (!isEnqueue(calls.actionOf(call))) {
                element.dequeue = element.dequeue == NONE ? call : element.dequeue;
                element.lastSeen = Math.max(element.lastSeen, calls.returned(call));
            }
        }
        for (int call = 0; call < calls.size(); call++) {
            Element element = elementOf[call];
            if (element != null
                    && isEnqueue(calls.actionOf(call))
                    && (calls.ok(call) || calls.invoked(call) < element.lastSeen)) {
                element.enqueue = call;
                element.copies++;
            }
        }
    }

    private void invoke(int call) {
        Element element = elementOf[call];
        if (element != null && element.enqueue == call) {
            element.ahead = last();
        }
    }

    /** Returns the calls of the violation that a completion shows, or null if it shows none. */
    private int @Nullable [] complete(int call) {
        Element element = elementOf[call];
        if (element == null) {
            return findPresentElements(call);
        }
        if (element.enqueue == call) {
            arrive(element);
            return null;
        }
        int now = calls.returned(call);
        if (element.copies == 0 || (element.enqueue != NONE && calls.invoked(element.enqueue) > now)) {
            return callsOf(List.of(), element.enqueue, call);
        }
        if (element.completedDequeue != NONE) {
            return callsOf(List.of(), element.enqueue, element.completedDequeue, call);
        }
        element.completedDequeue = call;
        Element ahead = element.ahead;
        return ordered && ahead != null && presentUntil(ahead) > now
                ? callsOf(List.of(ahead), element.enqueue, call)
                : null;
    }

    private void arrive(Element element) {
        if (element.dequeue == NONE && !indeterminateDequeues.isEmpty()) {
            element.dequeue = indeterminateDequeues.remove();
        }
        Element last = last();
        if (last == null || presentUntil(last) < presentFrom(element)) {
            occupiedSince = presentFrom(element);
        }
        if (last == null || presentUntil(last) < presentUntil(element)) {
            longest.add(element);
        }
    }

    private @Nullable Element last() {
        return longest.isEmpty() ? null : longest.getLast();
    }

    private int presentFrom(Element element) {
        return element.enqueue == NONE ? NONE : calls.returned(element.enqueue);
    }

    private int presentUntil(Element element) {
        return element.dequeue == NONE ? Calls.NEVER : calls.invoked(element.dequeue);
    }

    /**
     * Returns an empty dequeue and the calls of the fewest elements of which one was present at every instant of it, or
     * null if the queue may have been empty.
     */
    private int @Nullable [] findPresentElements(int emptyDequeue) {
        Element last = last();
        int covered = calls.invoked(emptyDequeue);
        if (last == null || occupiedSince > covered || presentUntil(last) < calls.returned(emptyDequeue)) {
            return null;
        }
        // Search from the end, because each of many violations would otherwise pass all elements.
        int first = longest.size() - 1;
        while (first > 0 && presentFrom(longest.get(first)) > covered) {
            first--;
        }
        List<Element> chain = new ArrayList<>();
        for (int i = first; covered < calls.returned(emptyDequeue); i++) {
            if (i + 1 == longest.size() || presentFrom(longest.get(i + 1)) > covered) {
                chain.add(longest.get(i));
                covered = presentUntil(longest.get(i));
            }
        }
        return callsOf(chain, emptyDequeue);
    }

    private static int[] callsOf(List<Element> present, int... others) {
        return IntStream.concat(
                        present.stream().flatMapToInt(element -> IntStream.of(element.enqueue, element.dequeue)),
                        IntStream.of(others))
                .filter(call -> call != NONE)
                .sorted()
                .toArray();
    }
}
