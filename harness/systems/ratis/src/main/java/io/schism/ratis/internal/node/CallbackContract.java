package io.schism.ratis.internal.node;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.TransactionContext;
import org.jspecify.annotations.Nullable;

/**
 * Records the callbacks that a state machine receives until its next restart, and checks them against the Javadoc of
 * {@code StateMachine}. The key-value store needs few of them, but an application may rely on any. Thread-safe.
 */
final class CallbackContract {
    private final Map<String, String> violations = new HashMap<>();
    private final Set<TransactionContext> open = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The term of each entry whose data the state machine has been given, by its index. */
    private final NavigableMap<Long, Long> written = new TreeMap<>();

    private final Set<Long> configurations = new HashSet<>();
    private final Set<RaftPeerId> slowFollowers = new HashSet<>();

    /** The last entry before the restart; null until the log has been opened. */
    private @Nullable TermIndex recovered;

    private @Nullable RaftPeerId leader;

    /**
     * Whether the same leader was announced again since the last check, which is legal only after a time without one.
     */
    private boolean leaderRepeated;

    private boolean leading;
    private long snapshotIndex = RaftLog.INVALID_LOG_INDEX;
    private long deliveredIndex = RaftLog.INVALID_LOG_INDEX;
    private long flushedIndex = RaftLog.INVALID_LOG_INDEX;

    synchronized void logOpened(@Nullable TermIndex last) {
        recovered = last == null ? TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX) : last;
    }

    synchronized void snapshotLoaded(long index) {
        snapshotIndex = index;
        deliveredIndex = index;
    }

    synchronized void delivered(long index) {
        if (index != deliveredIndex + 1) {
            violations.putIfAbsent(
                    "apply-order", "the state machine received index " + index + " after " + deliveredIndex);
        }
        deliveredIndex = index;
    }

    synchronized void started(TransactionContext transaction) {
        open.add(transaction);
    }

    /** Takes transactions that were applied, cancelled, rejected, or abandoned by a former leader. */
    synchronized void ended(Collection<TransactionContext> transactions) {
        transactions.forEach(open::remove);
    }

    synchronized void leaderChanged(RaftPeerId newLeader) {
        leaderRepeated |= newLeader.equals(leader);
        leader = newLeader;
    }

    synchronized void leading(boolean ready) {
        leading = ready;
    }

    synchronized void slow(RaftPeerId follower) {
        slowFollowers.add(follower);
    }

    /** Returns the followers that were reported as slow since the last call. */
    synchronized Set<RaftPeerId> takeSlowFollowers() {
        Set<RaftPeerId> taken = Set.copyOf(slowFollowers);
        slowFollowers.clear();
        return taken;
    }

    synchronized void configured(long index) {
        configurations.add(index);
    }

    synchronized void dataWritten(LogEntryProto entry) {
        Long replaced = written.put(entry.getIndex(), entry.getTerm());
        if (replaced != null && replaced != entry.getTerm()) {
            violations.putIfAbsent(
                    "data-truncated",
                    "the data at index " + entry.getIndex() + " was replaced without DataApi.truncate");
        }
    }

    synchronized void dataTruncated(long index) {
        written.tailMap(index).clear();
    }

    synchronized void dataFlushed(long index) {
        flushedIndex = Math.max(flushedIndex, index);
    }

    /** Takes an entry with state machine data that is being applied. */
    synchronized void dataNeeded(LogEntryProto entry) {
        boolean sinceRestart = recovered != null && TermIndex.valueOf(entry).compareTo(recovered) > 0;
        if (sinceRestart && !Objects.equals(written.get(entry.getIndex()), entry.getTerm())) {
            violations.putIfAbsent("data-written", "index " + entry.getIndex() + " was applied without DataApi.write");
        }
    }

    /** Returns the violations so far, and the callbacks that an idle member still owes. */
    Map<String, String> check(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        return check(
                info.getLeaderId(), info.isLeaderReady(), division.getRaftConf().getLogEntryIndex());
    }

    synchronized Map<String, String> check(@Nullable RaftPeerId currentLeader, boolean leads, long configuration) {
        Map<String, String> broken = new HashMap<>(violations);
        if (currentLeader != null && !currentLeader.equals(leader)) {
            broken.put("leader-notified", "notifyLeaderChanged last named " + leader + " instead of " + currentLeader);
        } else if (leaderRepeated) {
            broken.put("leader-notified", "notifyLeaderChanged keeps naming " + leader);
        }
        leaderRepeated = false;
        if (leading != leads) {
            broken.put("role-notified", (leads ? "notifyLeaderReady" : "notifyNotLeader") + " is missing");
        }
        if (configuration > snapshotIndex
                && configuration <= deliveredIndex
                && !configurations.contains(configuration)) {
            broken.put("configuration-notified", "notifyConfigurationChanged is missing for index " + configuration);
        }
        if (!open.isEmpty()) {
            broken.put(
                    "transactions-ended",
                    "a started transaction was not applied, cancelled or passed to notifyNotLeader");
        }
        Long unflushed = written.higherKey(Math.max(flushedIndex, snapshotIndex));
        if (unflushed != null) {
            broken.put("data-flushed", "DataApi.flush is missing for index " + unflushed);
        }
        return broken;
    }
}
