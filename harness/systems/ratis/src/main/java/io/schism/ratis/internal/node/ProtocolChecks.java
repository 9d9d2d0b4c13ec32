package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.settle;
import static io.schism.ratis.internal.node.Expectations.sleep;

import io.schism.ratis.internal.node.ScriptedStateMachine.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain RunbookChecks operations} in which {@linkplain ScriptedPeer scripted peers} call a {@link
 * StandaloneServer}. They reach states in a few calls for which a cluster needs rare schedules. Not thread-safe.
 */
final class ProtocolChecks {
    private static final int PIPELINE_DEPTH = 3;
    private static final TermIndex LAST = TermIndex.valueOf(2, 1);
    private static final ByteString MD5_OF_AB =
            ByteString.copyFrom(HexFormat.of().parseHex("187ef4436122d1cc2f40dc2b92f0eba0"));

    private final Path scratch;

    /** Has the priority of the standalone server. */
    private final ScriptedPeer leader = new ScriptedPeer("leader", 1);

    private final ScriptedPeer rival = new ScriptedPeer("rival", 0);

    ProtocolChecks(Path scratch) {
        this.scratch = scratch;
    }

    private StandaloneServer follower() throws IOException {
        return StandaloneServer.follower(scratch, StandaloneServer.SELF, leader.peer(), rival.peer());
    }

    void appendToSegmentCache() throws IOException {
        try (StandaloneServer node = follower()) {
            node.set("log.append-entries.compose.enabled", false).set("log.segment.cache.num.max", 2);
            new FollowerModel(node, leader, 1).run();
        }
    }

    void composeAppends() throws IOException {
        try (StandaloneServer node = follower()) {
            node.set("log.append-entries.compose.enabled", true).set("log.segment.size.max", "8KB");
            node.set("log.appender.buffer.byte-limit", "256B").set("log.write.buffer.size", "300B");
            new FollowerModel(node, leader, PIPELINE_DEPTH).run();
        }
    }

    /** See Figure 2 of the Raft paper. Between equal logs, Ratis also compares priorities. */
    void decideVotes() throws IOException {
        try (StandaloneServer node = follower()) {
            startWithLog(node);
            requireVote(
                    false,
                    rival.requestPreVote(node.server(), 2, TermIndex.valueOf(2, 9)),
                    "a rival of its current leader");
            require(
                    !leader.handOver(node.server(), TermIndex.valueOf(2, 9)),
                    "a follower that lags accepted a transfer");
            require(
                    !rival.handOver(node.server(), TermIndex.valueOf(1, 0)),
                    "a follower accepted a transfer of an earlier term");
            requireVote(false, rival.requestVote(node.server(), 3, TermIndex.valueOf(1, 9)), "an older log");
            requireVote(false, leader.requestVote(node.server(), 2, LAST), "an earlier term");
            requireVote(false, leader.requestVote(node.server(), 3, TermIndex.valueOf(2, 0)), "a shorter log");
            requireVote(false, rival.requestVote(node.server(), 3, LAST), "an equal log and a lower priority");
            requireVote(true, rival.requestPreVote(node.server(), 3, TermIndex.valueOf(2, 9)), "a longer log");
            requireVote(true, leader.requestVote(node.server(), 3, LAST), "an equal log");
            node.start();
            requireVote(
                    false,
                    rival.requestVote(node.server(), 3, TermIndex.valueOf(2, 9)),
                    "a second candidate after a restart");
            requireVote(true, leader.requestVote(node.server(), 3, LAST), "the same candidate after a restart");
            requireVote(true, rival.requestVote(node.server(), 4, TermIndex.valueOf(3, 0)), "a newer log");
            requireVote(false, rival.requestVote(node.server(), 5, TermIndex.valueOf(1, 0)), "an older log");
            node.start();
            requireEqual(node.division().getInfo().getCurrentTerm(), 5L, "the term after a restart");
        }
    }

    void startAsListener() throws IOException {
        RaftPeer self = RaftPeer.newBuilder(StandaloneServer.SELF)
                .setStartupRole(RaftPeerRole.LISTENER)
                .build();
        try (StandaloneServer node = StandaloneServer.follower(scratch, self, leader.peer(), rival.peer())) {
            node.setFirstElectionTimeout("1ms");
            startWithLog(node);
            settle();
            requireEqual(node.division().getInfo().getCurrentRole(), RaftPeerRole.LISTENER, "the role of a listener");
            requireVote(
                    false,
                    leader.requestPreVote(node.server(), 2, TermIndex.valueOf(2, 9)),
                    "a candidate that asked a listener");
            require(!leader.handOver(node.server(), LAST), "a listener accepted a transfer");
        }
    }

    private static void requireVote(boolean granted, RequestVoteReplyProto reply, String candidate) throws IOException {
        require(
                reply.getServerReply().getSuccess() == granted,
                "a vote was " + (granted ? "denied" : "granted") + " for " + candidate);
        require(!reply.getShouldShutdown(), "a member was told to shut down for " + candidate);
    }

    void notifyInstallSnapshot() throws IOException {
        TermIndex snapshot = TermIndex.valueOf(2, 9);
        LogEntryProto next = ScriptedPeer.entry(2, 10, 1);
        try (StandaloneServer node = follower()) {
            startWithLog(node);
            requireNotification(node, next, InstallSnapshotResult.CONF_MISMATCH);
            node.set("log.appender.install.snapshot.enabled", false).start();
            ScriptedStateMachine machine = node.stateMachine();
            requireEqual(
                    rival.notifyOfSnapshot(node.server(), 1, TermIndex.valueOf(1, 5)),
                    InstallSnapshotResult.NOT_LEADER,
                    "the result for a former leader");

            requireNotification(node, next, InstallSnapshotResult.IN_PROGRESS);
            machine.fetched.completeExceptionally(new IOException("the download failed"));
            machine.fetched = new CompletableFuture<>();
            requireNotification(node, next, InstallSnapshotResult.IN_PROGRESS);
            machine.fetched.complete(null);
            requireNotification(node, next, InstallSnapshotResult.SNAPSHOT_UNAVAILABLE);

            machine.fetched = new CompletableFuture<>();
            requireNotification(node, next, InstallSnapshotResult.IN_PROGRESS);
            requireEqual(
                    append(node, LAST, ScriptedPeer.entry(2, 2, 1)),
                    AppendResult.INCONSISTENCY,
                    "an append during an installation");
            machine.fetched.complete(machine.writeSnapshot(snapshot));
            requireNotification(node, next, InstallSnapshotResult.SNAPSHOT_INSTALLED);
            await(() -> machine.getLastAppliedTermIndex().equals(snapshot), "an installed snapshot was not loaded");
            requireNotification(node, next, InstallSnapshotResult.ALREADY_INSTALLED);
            requireEqual(append(node, snapshot, next), AppendResult.SUCCESS, "the append after a snapshot");
            require(
                    machine.events.containsAll(List.of(
                            InstallSnapshotResult.SNAPSHOT_UNAVAILABLE,
                            InstallSnapshotResult.SNAPSHOT_INSTALLED,
                            InstallSnapshotResult.SUCCESS)),
                    "notifySnapshotInstalled announced only " + machine.events);
        }
    }

    private void requireNotification(StandaloneServer node, LogEntryProto first, InstallSnapshotResult expected)
            throws IOException {
        settle();
        requireEqual(
                leader.notifyOfSnapshot(node.server(), first.getTerm(), TermIndex.valueOf(first)),
                expected,
                "the result of a notification");
    }

    void installSnapshotChunks() throws IOException {
        TermIndex snapshot = TermIndex.valueOf(2, 9);
        try (StandaloneServer node = follower()) {
            startWithLog(node);
            requireEqual(
                    rival.sendChunk(node.server(), 1, chunk(snapshot, 0, "a")),
                    InstallSnapshotResult.NOT_LEADER,
                    "the result for a former leader");
            require(!installs(node, chunk(snapshot, 1, "b")), "a snapshot was installed without its first chunk");
            require(
                    !installs(node, chunk(snapshot, 0, "x"), chunk(snapshot, 1, "b")),
                    "a snapshot was installed despite a wrong digest");
            require(
                    installs(node, chunk(snapshot, 0, "a"), chunk(snapshot, 1, "b")),
                    "a snapshot was rejected after a failed attempt");
            await(
                    () -> node.stateMachine().getLastAppliedTermIndex().equals(snapshot),
                    "an installed snapshot was not loaded");
            require(
                    installs(node, chunk(snapshot, 0, "a"), chunk(snapshot, 1, "b")),
                    "a repeated snapshot was rejected");
            node.stop();
            node.start();
            requireVote(
                    false,
                    rival.requestVote(node.server(), 3, TermIndex.valueOf(2, 8)),
                    "a log that ends before the snapshot");
        }
    }

    /** Returns one of the two chunks of a snapshot whose digest is that of {@code ab}. */
    private static SnapshotChunkProto.Builder chunk(TermIndex snapshot, int index, String data) {
        return SnapshotChunkProto.newBuilder()
                .setRequestId("scripted")
                .setRequestIndex(index)
                .setTermIndex(snapshot.toProto())
                .setTotalSize(2)
                .setDone(index == 1)
                .addFileChunks(FileChunkProto.newBuilder()
                        .setFilename("sm/"
                                + SimpleStateMachineStorage.getSnapshotFileName(
                                        snapshot.getTerm(), snapshot.getIndex()))
                        .setTotalSize(2)
                        .setFileDigest(MD5_OF_AB)
                        .setChunkIndex(index)
                        .setOffset(index)
                        .setData(ByteString.copyFromUtf8(data))
                        .setDone(index == 1));
    }

    private boolean installs(StandaloneServer node, SnapshotChunkProto.Builder... chunks) {
        try {
            for (SnapshotChunkProto.Builder chunk : chunks) {
                InstallSnapshotResult result = leader.sendChunk(node.server(), LAST.getTerm(), chunk);
                if (result != InstallSnapshotResult.SUCCESS && result != InstallSnapshotResult.ALREADY_INSTALLED) {
                    return false;
                }
            }
            return true;
        } catch (IOException rejected) {
            return false;
        }
    }

    void awaitDataTruncate() throws IOException {
        try (StandaloneServer node = follower()) {
            startWithLog(node);
            node.stateMachine().dataTruncated = new CompletableFuture<>();
            var reply =
                    rival.append(node.server(), 3, TermIndex.valueOf(1, 0), List.of(ScriptedPeer.entry(3, 1, 1)), 0);
            settle();
            boolean early = reply.isDone();
            node.stateMachine().dataTruncated.complete(null);
            require(!early, "an append ended before DataApi.truncate had completed");
            requireEqual(reply.join().getResult(), AppendResult.SUCCESS, "the append after a truncation");
        }
    }

    void notifyNoLeader() throws IOException {
        for (boolean overdue : List.of(false, true)) {
            try (StandaloneServer node = follower()) {
                node.setFirstElectionTimeout("10ms");
                node.set("notification.no-leader.timeout", overdue ? "1ms" : "1min")
                        .start();
                sleep(Duration.ofMillis(200));
                requireEqual(
                        node.stateMachine().events.contains(Event.NO_LEADER),
                        overdue,
                        "whether notifyExtendedNoLeader was called");
            }
        }
    }

    /** Starts a follower whose log ends with {@link #LAST}. */
    private void startWithLog(StandaloneServer node) throws IOException {
        node.start();
        requireEqual(
                append(node, null, ScriptedPeer.entry(1, 0, 1), ScriptedPeer.entry(2, 1, 1)),
                AppendResult.SUCCESS,
                "the first append");
    }

    private AppendResult append(StandaloneServer node, @Nullable TermIndex previous, LogEntryProto... entries)
            throws IOException {
        return leader.append(node.server(), LAST.getTerm(), previous, List.of(entries), RaftLog.INVALID_LOG_INDEX)
                .join()
                .getResult();
    }
}
