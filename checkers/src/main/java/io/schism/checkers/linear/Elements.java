package io.schism.checkers.linear;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Maps each element of a queue with unique elements to its enqueue and dequeue calls. Initial elements count as
 * enqueued in order before the history starts. Not thread-safe.
 */
final class Elements {
    static final int NONE = -1;

    private final Calls calls;
    private final Map<Object, Integer> numbers = new HashMap<>();
    private int[] put = new int[16];
    private int[] taken = new int[16];
    private final int initial;

    Elements(Calls calls, List<?> initial) {
        this.calls = calls;
        this.initial = initial.size();
        for (Object element : initial) {
            number(element);
        }
    }

    /** Returns the element's id, registering a new element as neither enqueued nor dequeued. */
    private int number(Object element) {
        Integer known = numbers.putIfAbsent(element, numbers.size());
        if (known != null) {
            return known;
        }
        int number = numbers.size() - 1;
        if (number == put.length) {
            put = Arrays.copyOf(put, number * 2);
            taken = Arrays.copyOf(taken, number * 2);
        }
        put[number] = NONE;
        taken[number] = NONE;
        return number;
    }

    /** Records the element's enqueue. Returns false if the element is initial or was already enqueued. */
    boolean put(Object element, int call) {
        int before = numbers.size();
        int number = number(element);
        boolean known = number < before && (put[number] != NONE || number < initial);
        if (!known) {
            put[number] = call;
        }
        return !known;
    }

    /** Records the element's dequeue. Returns the call that already dequeued it, or {@link #NONE}. */
    int take(Object element, int call) {
        int number = number(element);
        int before = taken[number];
        if (before == NONE) {
            taken[number] = call;
        }
        return before;
    }

    int count() {
        return numbers.size();
    }

    int taker(int element) {
        return taken[element];
    }

    /** Returns whether the element was dequeued although it was neither enqueued nor initially present. */
    boolean fromNowhere(int element) {
        return put[element] == NONE && element >= initial;
    }

    /** Returns the history index at which the element's enqueue was invoked; negative for an initial element. */
    int putInvoked(int element) {
        return element < initial ? element - initial : calls.invoked(put[element]);
    }

    int putReturned(int element) {
        return element < initial ? element - initial : calls.returned(put[element]);
    }

    /** Returns the history index at which the element's dequeue was invoked, or {@link Calls#NEVER} if it has none. */
    int takeInvoked(int element) {
        return taken[element] == NONE ? Calls.NEVER : calls.invoked(taken[element]);
    }

    int takeReturned(int element) {
        return taken[element] == NONE ? Calls.NEVER : calls.returned(taken[element]);
    }

    /** Returns the enqueues and dequeues of the given elements, followed by the additional calls. */
    int[] callsOf(int[] elements, int... more) {
        int[] all = new int[elements.length * 2 + more.length];
        int count = 0;
        for (int element : elements) {
            if (put[element] != NONE) {
                all[count++] = put[element];
            }
            if (taken[element] != NONE) {
                all[count++] = taken[element];
            }
        }
        for (int call : more) {
            all[count++] = call;
        }
        return Arrays.copyOf(all, count);
    }

    /** Returns the element ids in ascending order of the given key. */
    int[] sorted(IntUnaryOperator key) {
        long[] keyed = new long[count()];
        for (int element = 0; element < keyed.length; element++) {
            keyed[element] = ((long) key.applyAsInt(element) << 32) | element;
        }
        Arrays.sort(keyed);
        return Arrays.stream(keyed).mapToInt(each -> (int) each).toArray();
    }

    /**
     * Finds an empty dequeue during which the queue was never empty. An element is definitely present from the
     * completion of its enqueue to the invocation of its dequeue. Overlapping intervals are merged; an empty dequeue
     * that lies inside a merged interval has no linearization point.
     *
     * @param empty the dequeues that found the queue empty
     * @return the calls involved in the violation, or null if there is none
     */
    int @Nullable [] emptyTooSoon(List<Integer> empty) {
        if (empty.isEmpty()) {
            return null;
        }
        int[] order = sorted(this::putReturned);
        List<Integer> asked = empty.stream()
                .sorted(Comparator.comparingInt(call -> calls.invoked(call)))
                .toList();
        int next = 0;
        int from = Integer.MIN_VALUE;
        int to = Integer.MIN_VALUE;
        int begin = 0;
        for (int call : asked) {
            while (next < order.length && putReturned(order[next]) < calls.invoked(call)) {
                int element = order[next++];
                if (takeInvoked(element) < putReturned(element)) {
                    continue;
                }
                if (putReturned(element) > to) {
                    from = putReturned(element);
                    to = takeInvoked(element);
                    begin = next - 1;
                }
                to = Math.max(to, takeInvoked(element));
            }
            // Elements enqueued during the call can extend an interval that began before it.
            int reach = to;
            int look = next;
            while (from != Integer.MIN_VALUE
                    && reach > calls.invoked(call)
                    && reach < calls.returned(call)
                    && look < order.length
                    && putReturned(order[look]) < reach) {
                reach = Math.max(reach, takeInvoked(order[look++]));
            }
            if (from < calls.invoked(call) && reach > calls.returned(call)) {
                return callsOf(
                        chain(Arrays.copyOfRange(order, begin, look), calls.invoked(call), calls.returned(call)), call);
            }
        }
        return null;
    }

    /** Greedily selects elements whose presence covers the interval. The input is sorted by enqueue completion. */
    private int[] chain(int[] sorted, int from, int to) {
        int[] chain = new int[sorted.length];
        int length = 0;
        int covered = from;
        int i = 0;
        while (covered < to) {
            int best = NONE;
            while (i < sorted.length && putReturned(sorted[i]) < covered) {
                if (best == NONE || takeInvoked(sorted[i]) > takeInvoked(best)) {
                    best = sorted[i];
                }
                i++;
            }
            if (best == NONE) {
                throw new IllegalStateException("the elements do not cover the interval");
            }
            chain[length++] = best;
            covered = takeInvoked(best);
        }
        return Arrays.copyOf(chain, length);
    }
}
