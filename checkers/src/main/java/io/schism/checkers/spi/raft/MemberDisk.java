package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one member has written and synced. */
final class MemberDisk {
    private static final int MAX_UNSYNCED_FILES = 64;

    /** All that was ever synced. It only grows, because a message can leave long after it was created. */
    final Content synced = new Content();
    /** All that was unsynced at a restart, and may have been read back from the page cache. */
    final Content recovered = new Content();

    /**
     * All that may be durable without a sync: it was unsynced at a power failure, which does not show what survived, or
     * its file is no longer tracked. An entry that the member writes again did not survive.
     */
    final Content possiblyDurable = new Content();

    /** All entries that were delivered to the member, whether or not it stored them. */
    private final Content received = new Content();

    @Nullable Traced lastWrite;

    @Nullable Traced lastSync;

    @Nullable Traced writeBeforeRestart;

    private final NavigableMap<Long, Content> unsynced = new TreeMap<>();
    /** The entries written since the last start, as the first index and the term of each run of equal terms. */
    private final NavigableMap<Long, Long> log = new TreeMap<>();

    private long lastIndex;
    private long snapshotOffered;

    /** A summary of writes, whose size does not depend on their number. */
    static final class Content {
        private final NavigableMap<Long, Long> lastIndexByTerm = new TreeMap<>();
        private final Set<String> votes = new HashSet<>();
        private long term;
        private long snapshot;

        boolean hasTerm(long wanted) {
            return term >= wanted;
        }

        /** A later term also prevents a second vote. */
        boolean hasVote(long voteTerm, String candidate) {
            return term > voteTerm || (term == voteTerm && votes.contains(candidate));
        }

        boolean hasEntry(long entryTerm, long index) {
            return index <= snapshot || lastIndexByTerm.getOrDefault(entryTerm, 0L) >= index;
        }

        void addSnapshot(long index) {
            snapshot = Math.max(snapshot, index);
        }

        private boolean hasOtherEntry(long entryTerm, long index) {
            return lastIndexByTerm.entrySet().stream()
                    .anyMatch(last -> last.getKey() != entryTerm && last.getValue() >= index);
        }

        private void addEntry(long entryTerm, long index) {
            lastIndexByTerm.merge(entryTerm, index, Math::max);
            if (lastIndexByTerm.size() > LeaderLogs.MAX_TERMS) {
                lastIndexByTerm.pollFirstEntry();
            }
        }

        private void removeFrom(LogEntry entry) {
            lastIndexByTerm.computeIfPresent(entry.term(), (entryTerm, last) -> Math.min(last, entry.index() - 1));
        }

        private void addVote(long voteTerm, String candidate) {
            if (voteTerm > term) {
                term = voteTerm;
                votes.clear();
            }
            if (voteTerm == term) {
                votes.add(candidate);
            }
        }

        private void addAll(Content other) {
            other.lastIndexByTerm.forEach(this::addEntry);
            other.votes.forEach(vote -> addVote(other.term, vote));
            addSnapshot(other.snapshot);
        }
    }

    boolean observed() {
        return lastWrite != null;
    }

    /** Returns whether the disk is observed, and has never synced some data. */
    boolean neverSynced(Predicate<Content> data) {
        return observed() && !data.test(synced);
    }

    void write(Traced traced, Written write) {
        lastWrite = traced;
        Content content = unsynced.computeIfAbsent(write.file(), file -> new Content());
        for (LogEntry entry : write.entries()) {
            content.addEntry(entry.term(), entry.index());
            possiblyDurable.removeFrom(entry);
        }
        content.addSnapshot(write.snapshot());

        HardState state = write.state();
        if (state != null) {
            content.addVote(state.term(), state.vote());
        }
        if (unsynced.size() > MAX_UNSYNCED_FILES) {
            possiblyDurable.addAll(unsynced.pollFirstEntry().getValue());
        }
    }

    void sync(Traced traced, long file) {
        Content content = unsynced.remove(file);
        if (content != null) {
            lastSync = traced;
            synced.addAll(content);
        }
    }

    /** Returns whether a vote has been written, and awaits its sync. */
    boolean isSyncingVote(long term, String candidate) {
        return unsynced.values().stream().anyMatch(content -> content.term == term && content.hasVote(term, candidate));
    }

    void losePower() {
        unsynced.values().forEach(possiblyDurable::addAll);
        unsynced.clear();
    }

    void restart() {
        unsynced.values().forEach(recovered::addAll);
        writeBeforeRestart = lastWrite;
        log.clear();
    }

    /** Notes a snapshot that may replace the log at any time from now on. */
    void offerSnapshot(long index) {
        snapshotOffered = Math.max(snapshotOffered, index);
    }

    long snapshotOffered() {
        return snapshotOffered;
    }

    void offer(LogEntry entry) {
        received.addEntry(entry.term(), entry.index());
    }

    /** Returns whether an entry, a later one of its term, or a snapshot with it was ever delivered to the member. */
    boolean wasOffered(long entryTerm, long index) {
        return index <= snapshotOffered || received.hasEntry(entryTerm, index);
    }

    void append(LogEntry entry) {
        if (entry.index() > lastIndex + 1) {
            log.clear();
        } else if (entry.index() <= lastIndex) {
            log.tailMap(entry.index(), true).clear();
        }
        if (log.isEmpty() || log.lastEntry().getValue() != entry.term()) {
            log.put(entry.index(), entry.term());
        }
        if (log.size() > LeaderLogs.MAX_TERMS) {
            log.pollFirstEntry();
        }
        lastIndex = entry.index();
    }

    /** Returns the term of the stored entry at an index, or {@link LeaderLogs#UNKNOWN}. */
    long termAt(long index) {
        Map.Entry<Long, Long> run = log.floorEntry(index);
        return run == null || index > lastIndex || index <= snapshotOffered ? LeaderLogs.UNKNOWN : run.getValue();
    }

    /** Returns whether the member's log has reached the index before, with entries of another term. */
    boolean replaces(long entryTerm, long index) {
        return Stream.concat(Stream.of(synced, possiblyDurable), unsynced.values().stream())
                .anyMatch(content -> content.hasOtherEntry(entryTerm, index));
    }
}
