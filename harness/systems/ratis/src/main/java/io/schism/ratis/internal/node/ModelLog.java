package io.schism.ratis.internal.node;

import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The log of a {@link ScriptedFollower}, without commands. It follows the rules for AppendEntries and InstallSnapshot
 * in the Raft paper (Figures 2 and 13). Thread-safe.
 */
final class ModelLog {
    /** The entries after the snapshot. */
    private final NavigableMap<Long, TermIndex> entries = new TreeMap<>();

    private TermIndex snapshot = TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);
    private long commitIndex = RaftLog.INVALID_LOG_INDEX;
    private long lastAccepted = RaftLog.INVALID_LOG_INDEX;

    /** Replaces the whole log, as if its disk had been exchanged. */
    synchronized void reset(List<TermIndex> content) {
        snapshot = TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);
        commitIndex = RaftLog.INVALID_LOG_INDEX;
        entries.clear();
        content.forEach(entry -> entries.put(entry.getIndex(), entry));
    }

    /** Returns the index at which the leader must continue if the request does not fit, and otherwise stores it. */
    synchronized OptionalLong append(AppendEntriesRequestProto request) {
        TermIndex previous = request.hasPreviousLog() ? TermIndex.valueOf(request.getPreviousLog()) : snapshot;
        long last = previous.getIndex();
        long first = request.getEntriesCount() > 0 ? request.getEntries(0).getIndex() : last + 1;
        if (request.getEntriesCount() > 0 && first <= commitIndex) {
            // Unlike the paper, Ratis rejects entries that it has committed.
            return OptionalLong.of(commitIndex + 1);
        } else if (first != last + 1 || !contains(previous)) {
            return OptionalLong.of(Math.min(nextIndex(), first - 1));
        }
        for (TermIndex entry :
                request.getEntriesList().stream().map(TermIndex::valueOf).toList()) {
            last = entry.getIndex();
            if (!contains(entry)) {
                entries.tailMap(last).clear();
                entries.put(last, entry);
            }
        }
        commitIndex = Math.max(commitIndex, Math.min(request.getLeaderCommit(), last));
        lastAccepted = Math.max(lastAccepted, last);
        return OptionalLong.empty();
    }

    synchronized void install(TermIndex last) {
        if (last.getIndex() > snapshot.getIndex()) {
            (contains(last) ? entries.headMap(last.getIndex(), true) : entries).clear();
            snapshot = last;
            commitIndex = Math.max(commitIndex, last.getIndex());
        }
    }

    private boolean contains(TermIndex entry) {
        return entry.getIndex() < snapshot.getIndex()
                || entry.equals(snapshot)
                || entry.equals(entries.get(entry.getIndex()));
    }

    /** Returns whether it has committed exactly the given log, which begins at index 0. */
    synchronized boolean hasCommitted(List<TermIndex> log) {
        return nextIndex() == log.size()
                && commitIndex == log.size() - 1
                && log.stream().allMatch(this::contains);
    }

    synchronized long snapshotIndex() {
        return snapshot.getIndex();
    }

    /** Returns the highest index up to which a leader can have learned that their logs match. */
    synchronized long matchIndex() {
        return Math.max(lastAccepted, commitIndex);
    }

    synchronized long commitIndex() {
        return commitIndex;
    }

    synchronized long nextIndex() {
        return (entries.isEmpty() ? snapshot.getIndex() : entries.lastKey()) + 1;
    }
}
