package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The recent appends that were delivered to one process of a member, and which of them repeat an earlier one. */
final class ReceivedAppends {
    private static final int MAX_APPENDS = 1_024;

    /** The last indexes of this term's appends that brought no new entry. */
    private final NavigableSet<Long> resent = new TreeSet<>();

    /** The last entry of each unacknowledged append, by the first index of each term in it. */
    private final NavigableMap<Long, LogEntry> pending = new TreeMap<>();

    /** By the last index of each of this term's appends that extends a pending one, the last entry of that one. */
    private final NavigableMap<Long, LogEntry> extended = new TreeMap<>();

    private long term;
    private long lastIndex;

    void add(RaftMessage append) {
        List<LogEntry> entries = append.entries();
        if (entries.isEmpty()) {
            return;
        }
        if (append.term() != term) {
            term = append.term();
            lastIndex = 0;
            resent.clear();
            extended.clear();
        }
        LogEntry last = entries.getLast();
        if (last.index() > lastIndex) {
            lastIndex = last.index();
        } else {
            resent.add(last.index());
        }
        for (int i = 0; i < entries.size(); i++) {
            if (i == 0 || entries.get(i).term() != entries.get(i - 1).term()) {
                LogEntry earlier = pending.putIfAbsent(entries.get(i).index(), last);
                if (earlier != null && earlier.index() < last.index()) {
                    extended.put(last.index(), earlier);
                }
            }
        }
        trim(resent);
        trim(pending.navigableKeySet());
        trim(extended.navigableKeySet());
    }

    private static void trim(NavigableSet<Long> indexes) {
        while (indexes.size() > MAX_APPENDS) {
            indexes.pollFirst();
        }
    }

    void acknowledge(long index) {
        pending.headMap(index, true).clear();
    }

    /** Returns whether an append of this term ended at an index that the process had received before. */
    boolean wasResent(long appendTerm, long index) {
        return appendTerm == term && resent.contains(index);
    }

    /**
     * Returns the last entry of the unacknowledged append that a longer one, which ended at an index, began with. For
     * example, entries 5 to 8 extend entries 5 and 6.
     */
    Optional<LogEntry> extendedBy(long appendTerm, long index) {
        return appendTerm == term ? Optional.ofNullable(extended.get(index)) : Optional.empty();
    }
}
