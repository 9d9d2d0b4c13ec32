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
 * The times at which operations succeeded and completed, collected in one pass. Ignores bookkeeping.
 *
 * @param run the interval from the first to the last client operation
 * @param idle the intervals with no request in flight, such as before the final reads; they do not count as downtime
 * @param ok the times of all successes
 * @param completed the times of all completions, with any outcome
 * @param byNode the times of successes, by the client's node
 * @param byF the times of successes, by operation name
 */
record Served(
        Interval run,
        List<Interval> idle,
        Moments ok,
        Moments completed,
        Map<String, Moments> byNode,
        Map<String, Moments> byF) {
    /**
     * The shortest pause that counts as idle, in nanoseconds. Shorter pauses come from rate limiting; excluding them
     * would make a system that fails fast appear always available.
     */
    static final long IDLE = 1_000_000_000;

    /** Collects the times from a history. The function maps a process to its node, or to null if unknown. */
    static Served read(History history, IntFunction<@Nullable String> nodes) {
        Moments ok = new Moments();
        Moments completed = new Moments();
        Map<String, Moments> byNode = new TreeMap<>();
        Map<String, Moments> byF = new TreeMap<>();
        List<Interval> idle = new ArrayList<>();
        long first = -1;
        long last = -1;
        int open = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient() || OperationKind.of(invocation(history, i)) == OperationKind.BOOKKEEPING) {
                continue;
            }
            first = first < 0 ? operation.time() : first;
            if (operation.type() == Operation.Type.INVOKE) {
                if (open == 0 && last >= 0 && operation.time() - last >= IDLE) {
                    idle.add(new Interval(last, operation.time()));
                }
                open++;
                byF.computeIfAbsent(operation.f(), f -> new Moments());
            } else {
                open--;
                completed.add(operation.time());
            }
            if (operation.type() == Operation.Type.OK) {
                ok.add(operation.time());
                byF.computeIfAbsent(operation.f(), f -> new Moments()).add(operation.time());
                String node = nodes.apply(operation.process());
                if (node != null) {
                    byNode.computeIfAbsent(node, name -> new Moments()).add(operation.time());
                }
            }
            last = Math.max(last, operation.time());
        }
        return new Served(new Interval(Math.max(0, first), Math.max(0, last)), idle, ok, completed, byNode, byF);
    }

    /** Returns the invocation that belongs to the event at this index. */
    static Operation invocation(History history, int position) {
        Operation event = history.get(position);
        int pair = history.pairOf(position);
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
            List<Interval> left = new ArrayList<>();
            long at = from;
            for (Interval other : others.stream()
                    .sorted(Comparator.comparingLong(Interval::from))
                    .toList()) {
                if (other.from > at) {
                    left.add(new Interval(at, Math.min(other.from, to)));
                }
                at = Math.max(at, other.to);
                if (at >= to) {
                    return left;
                }
            }
            left.add(new Interval(at, to));
            return left;
        }
    }

    /** A sorted sequence of event times. Not thread-safe. */
    static final class Moments {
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
            return firstAt(interval.to()) - firstAt(interval.from());
        }

        /** Returns the time of the first event at or after the given time, or -1. */
        long next(long time) {
            int at = firstAt(time);
            return at == size ? -1 : times[at];
        }

        /** Returns the longest gap between events within the interval, excluding idle time. */
        long longestGapInside(Interval interval, List<Interval> idle) {
            long longest = 0;
            long from = interval.from();
            for (int at = firstAt(interval.from()); at < size && times[at] < interval.to(); at++) {
                longest = Math.max(longest, busy(new Interval(from, times[at]), idle));
                from = times[at];
            }
            return Math.max(longest, busy(new Interval(from, interval.to()), idle));
        }

        /**
         * Returns the full length of the longest gap between events that overlaps the interval, excluding idle time.
         */
        long longestGapTouching(Interval interval, Interval run, List<Interval> idle) {
            if (interval.from() > run.to() || interval.to() < run.from()) {
                return 0; // No client was running during the interval.
            }
            int first = firstAt(interval.from());
            long begin = first == 0 ? run.from() : times[first - 1];
            int last = firstAt(interval.to());
            long end = last == size ? run.to() : times[last];
            return longestGapInside(new Interval(begin, Math.max(begin, end)), idle);
        }

        private int firstAt(long time) {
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

        static long busy(Interval gap, List<Interval> idle) {
            long length = gap.length();
            for (Interval each : idle) {
                length -= gap.overlap(each);
            }
            return length;
        }
    }
}
