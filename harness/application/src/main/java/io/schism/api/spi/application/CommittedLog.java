package io.schism.api.spi.application;

import io.schism.api.application.CommittedEntry;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Joins the entries that the nodes report, in any order, into one log without gaps. Not thread-safe. */
final class CommittedLog {
    /** The index of an empty log. Some libraries count their own entries from 0. */
    static final long START = -1;

    private final NavigableMap<Long, CommittedEntry> waiting = new TreeMap<>();

    /** The reported ranges beyond {@link #end}: from an index, exclusive, to another, inclusive. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    private long end = START;

    /** Adds what an event says about the log. The first report of an index counts. */
    void add(ReplicaEvent event) {
        if (event instanceof ReplicaEvent.EntryDelivered delivered
                && delivered.entry().index() > end) {
            waiting.putIfAbsent(delivered.entry().index(), delivered.entry());
            ranges.merge(delivered.previous(), delivered.entry().index(), Math::max);
        } else if (event instanceof ReplicaEvent.IndexReached reached) {
            ranges.merge(reached.previous(), reached.index(), Math::max);
        }
        while (!ranges.isEmpty() && ranges.firstKey() <= end) {
            end = Math.max(end, ranges.pollFirstEntry().getValue());
        }
    }

    /** Returns the index up to which all commands are known. */
    long end() {
        return end;
    }

    /** Removes and returns the entries up to {@link #end}. */
    List<CommittedEntry> take() {
        Map<Long, CommittedEntry> known = waiting.headMap(end, true);
        List<CommittedEntry> entries = List.copyOf(known.values());
        known.clear();
        return entries;
    }
}
