package io.schism.checkers.spi.progress;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A union of half-open time intervals, in nanoseconds. Not thread-safe. */
final class Intervals {
    /** Maps the start of each interval to its end. The intervals are disjoint. */
    private final NavigableMap<Long, Long> ends = new TreeMap<>();

    void add(long from, long to) {
        if (to <= from) {
            return;
        }
        Map.Entry<Long, Long> before = ends.floorEntry(from);
        long start = before != null && before.getValue() >= from ? before.getKey() : from;
        Map<Long, Long> merged = ends.subMap(start, true, to, true);
        long end = merged.values().stream().reduce(to, Math::max);
        merged.clear();
        ends.put(start, end);
    }

    /** Returns the intervals in order, as a map from start to end. */
    NavigableMap<Long, Long> asMap() {
        return Collections.unmodifiableNavigableMap(ends);
    }

    boolean contains(long time) {
        Map.Entry<Long, Long> before = ends.floorEntry(time);
        return before != null && time < before.getValue();
    }

    /** Returns how much of the given interval lies outside this union. */
    long uncovered(long from, long to) {
        if (to <= from) {
            return 0;
        }
        Long before = ends.floorKey(from);
        long length = to - from;
        for (Map.Entry<Long, Long> each :
                ends.subMap(before == null ? from : before, to).entrySet()) {
            length -= Math.max(0, Math.min(to, each.getValue()) - Math.max(from, each.getKey()));
        }
        return length;
    }
}
