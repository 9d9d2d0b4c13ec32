package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Sends a follower random appends and snapshots, and compares its log with what the rules of the Raft paper (Figures 2
 * and 13) prescribe. Single-use.
 */
final class FollowerModel {
    private static final int RESTARTS = 2;
    private static final int CALLS_PER_START = 30;
    private static final int MAX_BATCH = 6;
    private static final int MAX_COMMAND_BYTES = 120;

    private final StandaloneServer node;
    private final ScriptedPeer leader;
    private final int depth;
    private final SplittableRandom random;
    private final List<LogEntryProto> log = new ArrayList<>();
    private long term = 2;

    /** The number of committed entries. */
    private int committed;

    /** The number of entries that the latest snapshot covers. */
    private int compacted;

    /** The number of entries that the state machine has loaded from a snapshot. */
    private int restored;

    /** Creates a model that has up to {@code depth} appends under way. The depth also seeds its choices. */
    FollowerModel(StandaloneServer node, ScriptedPeer leader, int depth) {
        this.depth = depth;
        this.node = node;
        this.leader = leader;
        random = new SplittableRandom(depth);
    }

    private interface Action {
        void run() throws IOException;
    }

    void run() throws IOException {
        run(CALLS_PER_START, List.of());
    }

    /** Also has the follower take snapshots, and install them from chunks or after notifications. */
    void runWithSnapshots(boolean inChunks) throws IOException {
        node.set("log.appender.install.snapshot.enabled", inChunks)
                .set("log.purge.gap", 1)
                .set("log.purge.upto.snapshot.index", true)
                .set("log.segment.cache.num.max", 2);
        Action install = () -> installSnapshot(inChunks);
        run(CALLS_PER_START / 2, List.of(install, this::takeSnapshot, install));
    }

    /** Mixes other actions with the appends. One of them also precedes each restart. */
    private void run(int callsPerStart, List<Action> others) throws IOException {
        for (int start = 0; start <= RESTARTS; start++) {
            node.start();
            restored = compacted;
            compareLog(compacted, log.size());
            pipeline();
            for (int i = 0; i < callsPerStart; i++) {
                int choice = random.nextInt(6 + others.size());
                switch (choice) {
                    case 0 -> replaceSuffix();
                    case 1 -> sendInvalid();
                    case 2 -> commit();
                    case 3 -> pipeline();
                    case 4, 5 -> requireMatch(append(random.nextInt(committed, log.size() + 1)));
                    default -> others.get(choice - 6).run();
                }
                int from = Math.max(compacted, random.nextInt(log.size()));
                compareLog(from, Math.min(log.size(), from + MAX_BATCH));
            }
            if (!others.isEmpty()) {
                others.get(start % others.size()).run();
            }
            node.close();
        }
    }

    private void takeSnapshot() throws IOException {
        commit();
        expectSuccess(node.client().snapshot(1));
        compacted = committed;
        settle();
    }

    /** The snapshot covers the whole log, because Ratis 3.3.0 has known bugs with entries that follow it. */
    private void installSnapshot(boolean inChunks) throws IOException {
        settle();
        for (int missed = random.nextInt(committed == log.size() ? 1 : 0, 3); missed > 0; missed--) {
            log.add(ScriptedPeer.entry(term, log.size(), 1));
        }
        TermIndex last = TermIndex.valueOf(log.get(log.size() - 1));
        if (inChunks) {
            sendChunks(last);
        } else {
            notifyOfSnapshot(last);
        }
        ScriptedStateMachine machine = node.stateMachine();
        await(() -> last.equals(machine.getLastAppliedTermIndex()), "an installed snapshot was not loaded");
        settle();
        machine.applied.clear();
        committed = log.size();
        compacted = committed;
        restored = committed;
    }

    /** May begin with a transfer that is abandoned. */
    private void sendChunks(TermIndex last) throws IOException {
        for (int index : random.nextBoolean() ? List.of(0, 1) : List.of(0, 0, 1)) {
            requireEqual(
                    leader.sendChunk(node.server(), term, ProtocolChecks.chunk(last, index, index == 0 ? "a" : "b")),
                    InstallSnapshotResult.SUCCESS,
                    "the result of a chunk");
        }
    }

    private void notifyOfSnapshot(TermIndex last) throws IOException {
        ScriptedStateMachine machine = node.stateMachine();
        machine.fetched = new CompletableFuture<>();
        requireNotification(InstallSnapshotResult.IN_PROGRESS);
        machine.fetched.complete(machine.writeSnapshot(last));
        requireNotification(InstallSnapshotResult.SNAPSHOT_INSTALLED);
        requireNotification(InstallSnapshotResult.ALREADY_INSTALLED);
    }

    private void requireNotification(InstallSnapshotResult expected) throws IOException {
        requireEqual(
                leader.notifyOfSnapshot(node.server(), term, TermIndex.valueOf(term, log.size())),
                expected,
                "the result of a notification");
        settle();
    }

    /** An append that is under way, and the index that it must acknowledge. */
    private record Append(CompletableFuture<AppendEntriesReplyProto> reply, long lastIndex) {}

    /** Sends a batch, which may repeat entries that the follower has, and even end before its log does. */
    private Append append(int from) throws IOException {
        int to = from + random.nextInt(1, MAX_BATCH + 1);
        while (log.size() < to) {
            log.add(ScriptedPeer.entry(term, log.size(), random.nextInt(1, MAX_COMMAND_BYTES)));
        }
        return new Append(
                leader.append(node.server(), term, before(from), log.subList(from, to), committed - 1L), to - 1L);
    }

    private static void requireMatch(Append append) throws IOException {
        AppendEntriesReplyProto reply = append.reply().join();
        requireEqual(reply.getResult(), AppendResult.SUCCESS, "the result of a matching append");
        requireEqual(reply.getMatchIndex(), append.lastIndex(), "the match index");
    }

    private void pipeline() throws IOException {
        List<Append> appends = new ArrayList<>();
        while (appends.size() < depth) {
            appends.add(append(log.size()));
        }
        for (Append append : appends) {
            requireMatch(append);
        }
    }

    private void replaceSuffix() throws IOException {
        term++;
        log.subList(random.nextInt(committed, log.size() + 1), log.size()).clear();
        requireMatch(append(log.size()));
    }

    private void sendInvalid() throws IOException {
        AppendEntriesReplyProto stale = heartbeat(term - 1, null, 0);
        requireEqual(stale.getResult(), AppendResult.NOT_LEADER, "the result for a former leader");
        requireEqual(stale.getTerm(), term, "the term that a former leader learns");
        term++;
        int unknown = random.nextInt(committed, log.size() + MAX_BATCH);
        AppendEntriesReplyProto reply = heartbeat(term, TermIndex.valueOf(term, unknown), committed);
        requireEqual(reply.getResult(), AppendResult.INCONSISTENCY, "the result after an unknown entry");
        require(
                reply.getNextIndex() <= unknown,
                "a rejection of index " + unknown + " asked for " + reply.getNextIndex());
        term++;
        requireMatch(append(log.size()));
    }

    /** Whatever the leader has committed, a follower may commit only what it knows to match. */
    private void commit() throws IOException {
        committed = random.nextInt(Math.max(1, committed), log.size() + 1);
        requireEqual(
                heartbeat(term, before(committed), log.size()).getResult(),
                AppendResult.SUCCESS,
                "the result of a heartbeat");
        requireEqual(node.division().getRaftLog().getLastCommittedIndex(), committed - 1L, "the commit index");
        List<TermIndex> expected = log.subList(restored, committed).stream()
                .map(TermIndex::valueOf)
                .toList();
        await(() -> node.stateMachine().applied.equals(expected), "the applied entries differ from the committed ones");
    }

    private AppendEntriesReplyProto heartbeat(long leaderTerm, @Nullable TermIndex previous, int committedAtLeader)
            throws IOException {
        return leader.append(node.server(), leaderTerm, previous, List.of(), committedAtLeader - 1L)
                .join();
    }

    private void compareLog(int from, int to) throws IOException {
        RaftLog actual = node.division().getRaftLog();
        if (compacted < log.size() || log.isEmpty()) {
            requireEqual(actual.getLastEntryTermIndex(), before(log.size()), "the last entry");
        }
        requireEqual(actual.getNextIndex(), (long) log.size(), "the next index");
        requireEqual(actual.getFlushIndex(), log.size() - 1L, "the flush index");
        require(
                actual.get(log.size()) == null && actual.getTermIndex(log.size()) == null,
                "the log has an entry after its end");
        for (int index = from; index < to; index++) {
            require(log.get(index).equals(actual.get(index)), "the log has a wrong entry at index " + index);
        }
        if (from < to) {
            requireEqual(
                    Stream.of(actual.getEntries(from, to))
                            .map(LogEntryHeader::getTermIndex)
                            .toList(),
                    log.subList(from, to).stream().map(TermIndex::valueOf).toList(),
                    "a range of the log");
        }
    }

    private @Nullable TermIndex before(int index) {
        return index == 0 ? null : TermIndex.valueOf(log.get(index - 1));
    }
}
