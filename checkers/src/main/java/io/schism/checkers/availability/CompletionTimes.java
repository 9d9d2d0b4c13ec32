package io.schism.checkers.availability;

import io.schism.checkers.history.FaultPeriod;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The times at which client operations succeeded and completed, collected in one pass. Ignores operations that neither
 * read nor write data, such as watch polls.
 *
 * @param run the interval from the first to the last client operation
 * @param idle the intervals with no request in flight, such as before the final reads; they do not count as downtime
 * @param ok the times of all successes
 * @param completed the times of all completions, with any outcome
 * @param byNode the times of successes, by the client's node
 * @param byF the times of successes, by operation name
 */
record CompletionTimes(
        Interval run,
        List<Interval> idle,
        EventTimes ok,
        EventTimes completed,
        Map<String, EventTimes> byNode,
        Map<String, EventTimes> byF) {
    /**
     * The shortest time without a request in flight that counts as idle, in nanoseconds. Shorter pauses come from the
     * clients' rate limit. Idle time does not count as downtime, so treating those pauses as idle would hide an outage
     * in which the system rejects requests quickly.
     */
    static final long MIN_IDLE_NANOS = 1_000_000_000;

    /** Collects the times from a history. {@code nodes} maps a process to its node, or to null if that is unknown. */
    static CompletionTimes read(History history, IntFunction<@Nullable String> nodes) {
        EventTimes ok = new EventTimes();
        EventTimes completed = new EventTimes();
        Map<String, EventTimes> byNode = new TreeMap<>();
        Map<String, EventTimes> byF = new TreeMap<>();
        List<Interval> idle = new ArrayList<>();
        long first = -1;
        long last = -1;
        int pendingCount = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient() || OperationKind.of(invocation(history, i)) == OperationKind.BOOKKEEPING) {
                continue;
            }
            first = first < 0 ? operation.time() : first;
            if (operation.type() == Operation.Type.INVOKE) {
                if (pendingCount == 0 && last >= 0 && operation.time() - last >= MIN_IDLE_NANOS) {
                    idle.add(new Interval(last, operation.time()));
                }
                pendingCount++;
                byF.computeIfAbsent(operation.f(), f -> new EventTimes());
            } else {
                pendingCount--;
                completed.add(operation.time());
            }
            if (operation.type() == Operation.Type.OK) {
                ok.add(operation.time());
                byF.computeIfAbsent(operation.f(), f -> new EventTimes()).add(operation.time());
                String node = nodes.apply(operation.process());
                if (node != null) {
                    byNode.computeIfAbsent(node, name -> new EventTimes()).add(operation.time());
                }
            }
            last = Math.max(last, operation.time());
        }
        return new CompletionTimes(
                new Interval(Math.max(0, first), Math.max(0, last)), idle, ok, completed, byNode, byF);
    }

    /**
     * Returns the event at this history index if it is an invocation, and otherwise the invocation that it completes.
     */
    static Operation invocation(History history, int index) {
        Operation event = history.get(index);
        int pair = history.pairOf(index);
        return event.type() == Operation.Type.INVOKE || pair == History.NONE ? event : history.get(pair);
    }

    /** A time interval, in nanoseconds since the start of the run. */
    record Interval(long from, long to) {
        static Interval of(FaultPeriod fault) {
            return new Interval(fault.from(), fault.to());
        }

        long length() {
            return to - from;
        }

        /** Returns the length of the overlap with another interval. */
        long overlap(Interval other) {
            return Math.max(0, Math.min(to, other.to) - Math.max(from, other.from));
        }

        /** Returns the parts of this interval that none of the others covers, in order. */
        List<Interval> without(List<Interval> others) {
            List<Interval> remainder = new ArrayList<>();
            long at = from;
            for (Interval other : others.stream()
                    .sorted(Comparator.comparingLong(Interval::from))
                    .toList()) {
                if (other.from > at) {
                    remainder.add(new Interval(at, Math.min(other.from, to)));
                }
                at = Math.max(at, other.to);
                if (at >= to) {
                    return remainder;
                }
            }
            remainder.add(new Interval(at, to));
            return remainder;
        }
    }

    /** A sorted sequence of event times. Not thread-safe. */
    static final class EventTimes {
        private long[] times = new long[64];
        private int size;

        void add(long time) {
            if (size == times.length) {
                times = Arrays.copyOf(times, size * 2);
            }
            times[size++] = time;
        }

        boolean isEmpty() {
            return size == 0;
        }

        /** Returns the number of events in the interval, excluding its end. */
        int count(Interval interval) {
            return lowerBound(interval.to()) - lowerBound(interval.from());
        }

        /** Returns the time of the first event at or after the given time, or -1. */
        long next(long time) {
            int at = lowerBound(time);
            return at == size ? -1 : times[at];
        }

        /** Returns the longest gap between events within the interval, excluding idle time. */
        long longestGapInside(Interval interval, List<Interval> idle) {
            long longest = 0;
            long from = interval.from();
            for (int at = lowerBound(interval.from()); at < size && times[at] < interval.to(); at++) {
                longest = Math.max(longest, lengthExcludingIdle(new Interval(from, times[at]), idle));
                from = times[at];
            }
            return Math.max(longest, lengthExcludingIdle(new Interval(from, interval.to()), idle));
        }

        /**
         * Among the gaps between events that overlap the interval, returns the length of the longest, including any
         * part outside the interval but excluding idle time.
         */
        long longestGapOverlapping(Interval interval, Interval run, List<Interval> idle) {
            if (interval.from() > run.to() || interval.to() < run.from()) {
                return 0; // No client was running during the interval.
            }
            int first = lowerBound(interval.from());
            long begin = first == 0 ? run.from() : times[first - 1];
            int last = lowerBound(interval.to());
            long end = last == size ? run.to() : times[last];
            return longestGapInside(new Interval(begin, Math.max(begin, end)), idle);
        }

        private int lowerBound(long time) {
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (times[middle] < time) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        static long lengthExcludingIdle(Interval gap, List<Interval> idle) {
            long length = gap.length();
            for (Interval idleInterval : idle) {
                length -= gap.overlap(idleInterval);
            }
            return length;
        }
    }
}
