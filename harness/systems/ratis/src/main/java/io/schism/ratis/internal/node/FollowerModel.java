package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Sends a follower random appends, and compares its log with what the AppendEntries rules of the Raft paper (Figure 2)
 * prescribe. Single-use.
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

    /** Creates a model that has up to {@code depth} appends under way. The depth also seeds its choices. */
    FollowerModel(StandaloneServer node, ScriptedPeer leader, int depth) {
        this.depth = depth;
        this.node = node;
        this.leader = leader;
        random = new SplittableRandom(depth);
    }

    void run() throws IOException {
        for (int start = 0; start <= RESTARTS; start++) {
            node.start();
            compareLog(0, log.size());
            pipeline();
            for (int i = 0; i < CALLS_PER_START; i++) {
                switch (random.nextInt(6)) {
                    case 0 -> replaceSuffix();
                    case 1 -> sendInvalid();
                    case 2 -> commit();
                    case 3 -> pipeline();
                    default -> requireMatch(append(random.nextInt(committed, log.size() + 1)));
                }
                int from = random.nextInt(log.size());
                compareLog(from, Math.min(log.size(), from + MAX_BATCH));
            }
            node.close();
        }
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
        List<TermIndex> expected =
                log.stream().limit(committed).map(TermIndex::valueOf).toList();
        await(() -> node.stateMachine().applied.equals(expected), "the applied entries differ from the committed ones");
    }

    private AppendEntriesReplyProto heartbeat(long leaderTerm, @Nullable TermIndex previous, int committedAtLeader)
            throws IOException {
        return leader.append(node.server(), leaderTerm, previous, List.of(), committedAtLeader - 1L)
                .join();
    }

    private void compareLog(int from, int to) throws IOException {
        RaftLog actual = node.division().getRaftLog();
        requireEqual(actual.getLastEntryTermIndex(), before(log.size()), "the last entry");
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
