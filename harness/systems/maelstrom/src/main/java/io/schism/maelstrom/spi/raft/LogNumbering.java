package io.schism.maelstrom.spi.raft;

import java.util.HashMap;
import java.util.Map;

/**
 * Converts a node's log indexes to those of the paper, in which an empty log ends at 0. Elsewhere it ends at -1, or at
 * a placeholder with index 1, and each field may count differently. The first messages show how, because all logs are
 * empty then. Not thread-safe.
 */
final class LogNumbering {
    private final Map<String, Long> lengths = new HashMap<>();
    private final long emptyTerm;
    private long lastBase;
    private long prevBase;
    private long commitBase = Long.MIN_VALUE;
    private boolean lastSettled;
    private boolean prevSettled;
    private boolean baseGuessed;

    /** Starts from the first vote request of a cluster. */
    LogNumbering(long term, long lastLogIndex, long lastLogTerm) {
        emptyTerm = Math.max(0, Math.min(lastLogTerm, term - 1));
        lastBase = lastLogIndex;
        prevBase = lastLogIndex;
    }

    /** Returns whether a term stands for no entry, or for the placeholder. */
    boolean isEmpty(long logTerm) {
        return logTerm <= emptyTerm;
    }

    /** Notes where a member's log was last seen to end. */
    void endsAt(String member, long index) {
        lengths.merge(member, index, Math::max);
    }

    /** Notes that null stands for the index of no entry, which leaves open whether the first has 0 or 1. */
    void sawNullIndex() {
        baseGuessed |= !prevSettled;
    }

    /** Returns what must be added to an index of the paper to get the node's. */
    long offset() {
        return prevBase;
    }

    /** Returns whether a {@code prevLogIndex} is lower than that of an append from the start of the log. */
    boolean precedesLog(long index) {
        return prevSettled && index < prevBase;
    }

    long last(String candidate, long index, long logTerm) {
        if (!lastSettled && !isEmpty(logTerm)) {
            lastSettled = true;
            // Some nodes count from 0, but also send 0 for an empty log.
            if (lastBase == 0 && prevBase == -1 && index + 1 == lengths.getOrDefault(candidate, 0L)) {
                lastBase = -1;
            }
        }
        return Math.max(0, index - lastBase);
    }

    /** Learns from an append, and returns the index that precedes its entries. */
    long prev(String follower, long index, long logTerm, boolean hasEntries, long commit) {
        if (!prevSettled) {
            boolean emptyLog = isEmpty(logTerm) && !hasEntries;
            commitBase = Math.max(commitBase, emptyLog ? commit : Math.min(commit, 0));
            if (emptyLog) {
                return 0;
            } else if (isEmpty(logTerm) && Math.abs(index) <= 1) {
                prevBase = index;
                prevSettled = true;
            }
        }
        if (baseGuessed && index >= 0 && !isEmpty(logTerm)) {
            baseGuessed = false;
            // The first index refers to an entry that the follower has acknowledged.
            if (index > 0 && index >= lengths.getOrDefault(follower, 0L) && lengths.containsValue(index)) {
                prevBase = 0;
                lastBase = 0;
            }
        }
        return match(index);
    }

    long match(long index) {
        return Math.max(0, index - prevBase);
    }

    long commit(long index) {
        return Math.max(0, index - Math.max(commitBase, prevBase));
    }
}
