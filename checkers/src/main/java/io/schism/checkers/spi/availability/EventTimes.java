package io.schism.checkers.spi.availability;

import io.schism.checkers.spi.availability.CompletionTimes.Interval;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;

/**
 * A sorted sequence of event times, in nanoseconds. Old events can be {@linkplain #thinOut thinned out} without
 * changing the answers for intervals that begin and end at known boundaries. Not thread-safe.
 */
final class EventTimes {
    private long[] times = new long[64];
    private int size;

    // times[0..thinned) holds the old events that thinOut() kept. dropped[i] counts all events discarded before
    // times[i], and gaps[i] is the longest gap between consecutive events from times[i - 1] to times[i].
    private int thinned;
    private long[] dropped = new long[0];
    private long[] gaps = new long[0];

    void add(long time) {
        if (size == times.length) {
            times = Arrays.copyOf(times, size * 2);
        }
        times[size++] = time;
    }

    /** Drops the events before the horizon that are next to neither a boundary nor a gap that may hold idle time. */
    void thinOut(long horizon, NavigableSet<Long> boundaries) {
        int end = lowerBound(horizon);
        if (end <= thinned) {
            return;
        }
        long count = thinned == 0 ? 0 : dropped[thinned - 1];
        long previous = thinned == 0 ? Long.MIN_VALUE : times[thinned - 1];
        long boundary = Long.MIN_VALUE;
        long longest = 0;
        int from = thinned;
        for (int at = from; at < end; at++) {
            long time = times[at];
            long gap = at == 0 ? Long.MAX_VALUE : time - previous;
            longest = Math.max(longest, gap);
            if (boundary <= previous) {
                Long next = boundaries.higher(previous);
                boundary = next == null ? Long.MAX_VALUE : next;
            }
            boolean needed = at == end - 1
                    || boundary <= times[at + 1]
                    || Math.max(gap, times[at + 1] - time) >= CompletionTimes.MIN_IDLE_NANOS;
            if (needed) {
                keep(time, count, longest);
                longest = 0;
            } else {
                count++;
            }
            previous = time;
        }
        System.arraycopy(times, end, times, thinned, size - end);
        size -= end - thinned;
    }

    private void keep(long time, long droppedBefore, long longestGap) {
        if (thinned == dropped.length) {
            dropped = Arrays.copyOf(dropped, Math.max(16, thinned * 2));
            gaps = Arrays.copyOf(gaps, dropped.length);
        }
        times[thinned] = time;
        dropped[thinned] = droppedBefore;
        gaps[thinned++] = longestGap;
    }

    /** Returns the number of events that are stored. */
    int stored() {
        return size;
    }

    /** Returns the number of events in the interval, excluding its end. */
    long count(Interval interval) {
        return eventsBefore(interval.to()) - eventsBefore(interval.from());
    }

    private long eventsBefore(long time) {
        int at = lowerBound(time);
        return at + (thinned == 0 ? 0 : dropped[Math.min(at, thinned - 1)]);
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
        int at = lowerBound(interval.from());
        for (; at < size && times[at] < interval.to(); at++) {
            longest = Math.max(longest, gapBefore(at, new Interval(from, times[at]), idle));
            from = times[at];
        }
        return Math.max(longest, gapBefore(at, new Interval(from, interval.to()), idle));
    }

    /** Returns the longest gap in an interval that lies between the given entry and the previous one. */
    private long gapBefore(int entry, Interval interval, List<Interval> idle) {
        return Math.min(lengthExcludingIdle(interval, idle), entry < thinned ? gaps[entry] : Long.MAX_VALUE);
    }

    /**
     * Among the gaps between events that overlap the interval, returns the length of the longest, including any part
     * outside the interval but excluding idle time.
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
