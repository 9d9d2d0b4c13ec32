package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.requireVote;
import static io.schism.ratis.internal.node.Expectations.settle;

import io.schism.ratis.internal.node.ScriptedStateMachine.Event;
import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain RunbookChecks operations} in which {@linkplain ScriptedPeer scripted peers} call a {@link
 * StandaloneServer}. They reach states in a few calls for which a cluster needs rare schedules.
 */
final class ProtocolChecks {
    private static final int PIPELINE_DEPTH = 3;
    private static final TermIndex LAST = TermIndex.valueOf(2, 1);
    private static final ByteString MD5_OF_AB =
            ByteString.copyFrom(HexFormat.of().parseHex("187ef4436122d1cc2f40dc2b92f0eba0"));

    /** Has the priority of the standalone server. */
    private static final ScriptedPeer LEADER = new ScriptedPeer("leader", 1);

    private static final ScriptedPeer RIVAL = new ScriptedPeer("rival", 0);

    private ProtocolChecks() {}

    private static StandaloneServer follower(Testbed testbed) throws IOException {
        return StandaloneServer.follower(testbed, StandaloneServer.SELF, LEADER.peer(), RIVAL.peer());
    }

    static void appendToSegmentCache(Testbed testbed) throws IOException {
        try (StandaloneServer node = follower(testbed)) {
            node.set("log.append-entries.compose.enabled", false);
            new FollowerModel(node, LEADER, 1, testbed.seed(1)).run();
        }
    }

    static void composeAppends(Testbed testbed) throws IOException {
        try (StandaloneServer node = follower(testbed)) {
            node.set("log.append-entries.compose.enabled", true);
            node.set("log.appender.buffer.byte-limit", "256B").set("log.write.buffer.size", "300B");
            new FollowerModel(node, LEADER, PIPELINE_DEPTH, testbed.seed(2)).run();
        }
    }

    static void appendAfterInstalledChunks(Testbed testbed) throws IOException {
        try (StandaloneServer node = follower(testbed)) {
            new FollowerModel(node, LEADER, 2, testbed.seed(3)).runWithSnapshots(true);
        }
    }

    static void appendAfterNotifiedSnapshots(Testbed testbed) throws IOException {
        try (StandaloneServer node = follower(testbed)) {
            new FollowerModel(node, LEADER, 1, testbed.seed(4)).runWithSnapshots(false);
        }
    }

    /** See Figure 2 of the Raft paper. Between equal logs, Ratis also compares priorities. */
    static void decideVotes(Testbed testbed) throws IOException {
        try (StandaloneServer node = follower(testbed)) {
            startWithLog(node);
            requireVote(
                    false,
                    RIVAL.requestPreVote(node.server(), 2, TermIndex.valueOf(2, 9)),
                    "a rival of its current leader");
            require(
                    !LEADER.handOver(node.server(), TermIndex.valueOf(2, 9)),
                    "a follower that lags accepted a transfer");
            require(
                    !RIVAL.handOver(node.server(), TermIndex.valueOf(1, 0)),
                    "a follower accepted a transfer of an earlier term");
            requireVote(false, RIVAL.requestVote(node.server(), 3, TermIndex.valueOf(1, 9)), "an older log");
            requireVote(false, LEADER.requestVote(node.server(), 2, LAST), "an earlier term");
            requireVote(false, LEADER.requestVote(node.server(), 3, TermIndex.valueOf(2, 0)), "a shorter log");
            requireVote(false, RIVAL.requestVote(node.server(), 3, LAST), "an equal log and a lower priority");
            requireVote(true, RIVAL.requestPreVote(node.server(), 3, TermIndex.valueOf(2, 9)), "a longer log");
            requireVote(true, LEADER.requestVote(node.server(), 3, LAST), "an equal log");
            node.start();
            requireVote(
                    false,
                    RIVAL.requestVote(node.server(), 3, TermIndex.valueOf(2, 9)),
                    "a second candidate after a restart");
            requireVote(true, LEADER.requestVote(node.server(), 3, LAST), "the same candidate after a restart");
            requireVote(true, RIVAL.requestVote(node.server(), 4, TermIndex.valueOf(3, 0)), "a newer log");
            requireVote(false, RIVAL.requestVote(node.server(), 5, TermIndex.valueOf(1, 0)), "an older log");
            node.start();
            requireEqual(node.division().getInfo().getCurrentTerm(), 5L, "the term after a restart");
        }
    }

    static void startAsListener(Testbed testbed) throws IOException {
        RaftPeer self = RaftPeer.newBuilder(StandaloneServer.SELF)
                .setStartupRole(RaftPeerRole.LISTENER)
                .build();
        try (StandaloneServer node = StandaloneServer.follower(testbed, self, LEADER.peer(), RIVAL.peer())) {
            node.setFirstElectionTimeout("1ms");
            startWithLog(node);
            settle();
            requireEqual(node.division().getInfo().getCurrentRole(), RaftPeerRole.LISTENER, "the role of a listener");
            requireVote(
                    false,
                    LEADER.requestPreVote(node.server(), 2, TermIndex.valueOf(2, 9)),
                    "a candidate that asked a listener");
            require(!LEADER.handOver(node.server(), LAST), "a listener accepted a transfer");
        }
    }

    static void notifyInstallSnapshot(Testbed testbed) throws IOException {
        TermIndex snapshot = TermIndex.valueOf(2, 9);
        LogEntryProto next = ScriptedPeer.entry(2, 10, 1);
        try (StandaloneServer node = follower(testbed)) {
            startWithLog(node);
            requireNotification(node, next, InstallSnapshotResult.CONF_MISMATCH);
            node.set("log.appender.install.snapshot.enabled", false).start();
            ScriptedStateMachine machine = node.stateMachine();
            requireEqual(
                    LEADER.sendChunk(node.server(), LAST.getTerm(), chunk(snapshot, 0, "a")),
                    InstallSnapshotResult.CONF_MISMATCH,
                    "the result of a chunk instead of a notification");
            requireEqual(
                    RIVAL.notifyOfSnapshot(node.server(), 1, TermIndex.valueOf(1, 5)),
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

    private static void requireNotification(StandaloneServer node, LogEntryProto first, InstallSnapshotResult expected)
            throws IOException {
        settle();
        requireEqual(
                LEADER.notifyOfSnapshot(node.server(), first.getTerm(), TermIndex.valueOf(first)),
                expected,
                "the result of a notification");
    }

    static void installSnapshotChunks(Testbed testbed) throws IOException {
        TermIndex snapshot = TermIndex.valueOf(2, 9);
        try (StandaloneServer node = follower(testbed)) {
            startWithLog(node);
            requireEqual(
                    RIVAL.sendChunk(node.server(), 1, chunk(snapshot, 0, "a")),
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
            require(
                    node.stateMachine().getLatestSnapshot().getFiles().get(0).getFileDigest() != null,
                    "an installed snapshot has no digest");
            require(
                    DirectoryTree.entries(node.directory()).stream()
                            .noneMatch(file -> file.getFileName().toString().startsWith("sm.")),
                    "an installation kept the snapshots that it replaced");
            node.start();
            requireVote(
                    false,
                    RIVAL.requestVote(node.server(), 3, TermIndex.valueOf(2, 8)),
                    "a log that ends before the snapshot");
        }
    }

    /** Each leader counts its own calls, so those of a predecessor must not make its chunks look stale. */
    static void resetChunkCallId(Testbed testbed) throws IOException {
        try (StandaloneServer node = follower(testbed)) {
            startWithLog(node);
            TermIndex first = TermIndex.valueOf(2, 9);
            var unused = LEADER.sendChunk(node.server(), 2, 200, chunk(first, 0, "a"));
            requireInstallation(node, RIVAL, 3, 100, first);
            LEADER.append(node.server(), 4, first, List.of(), first.getIndex()).join();
            requireInstallation(node, LEADER, 4, 1, TermIndex.valueOf(4, 19));
        }
    }

    private static void requireInstallation(
            StandaloneServer node, ScriptedPeer leader, long term, long callId, TermIndex snapshot) throws IOException {
        for (var chunk : List.of(chunk(snapshot, 0, "a"), chunk(snapshot, 1, "b"))) {
            requireEqual(
                    leader.sendChunk(node.server(), term, callId + chunk.getRequestIndex(), chunk),
                    InstallSnapshotResult.SUCCESS,
                    "the result of a new leader's chunk");
        }
        await(() -> node.stateMachine().getLastAppliedTermIndex().equals(snapshot), "a snapshot was not loaded");
    }

    /** Returns one of the two chunks of a snapshot whose digest is that of {@code ab}. */
    static SnapshotChunkProto.Builder chunk(TermIndex snapshot, int index, String data) {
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

    private static boolean installs(StandaloneServer node, SnapshotChunkProto.Builder... chunks) {
        try {
            for (SnapshotChunkProto.Builder chunk : chunks) {
                InstallSnapshotResult result = LEADER.sendChunk(node.server(), LAST.getTerm(), chunk);
                if (result != InstallSnapshotResult.SUCCESS && result != InstallSnapshotResult.ALREADY_INSTALLED) {
                    return false;
                }
            }
            return true;
        } catch (IOException rejected) {
            return false;
        }
    }

    static void awaitDataTruncate(Testbed testbed) throws IOException {
        try (StandaloneServer node = follower(testbed)) {
            startWithLog(node);
            node.stateMachine().dataTruncated = new CompletableFuture<>();
            var reply =
                    RIVAL.append(node.server(), 3, TermIndex.valueOf(1, 0), List.of(ScriptedPeer.entry(3, 1, 1)), 0);
            settle();
            boolean early = reply.isDone();
            node.stateMachine().dataTruncated.complete(null);
            require(!early, "an append ended before DataApi.truncate had completed");
            requireEqual(reply.join().getResult(), AppendResult.SUCCESS, "the append after a truncation");
        }
    }

    static void notifyNoLeader(Testbed testbed) throws IOException {
        try (ScriptedGroup group = ScriptedGroup.in(testbed)) {
            StandaloneServer node = group.node();
            group.first().vote = ScriptedFollower.Vote.DENY;
            group.second().vote = ScriptedFollower.Vote.DENY;
            node.setFirstElectionTimeout("10ms");
            node.set("rpc.timeout.min", "200ms").set("rpc.timeout.max", "300ms").start();
            await(
                    () -> !group.first().takeRequests(Object.class).isEmpty(),
                    "a follower without a leader did not campaign");
            require(
                    !node.stateMachine().events.contains(Event.NO_LEADER),
                    "notifyExtendedNoLeader was called before its timeout");
            node.set("notification.no-leader.timeout", "1ms").start();
            List<Enum<?>> events = node.stateMachine().events;
            await(() -> events.contains(Event.NO_LEADER), "notifyExtendedNoLeader is missing after a start");
            group.append(1).join();
            events.clear();
            await(
                    () -> events.contains(Event.NO_LEADER),
                    "notifyExtendedNoLeader is missing after the loss of a leader");
        }
    }

    /** Starts a follower whose log ends with {@link #LAST}. */
    private static void startWithLog(StandaloneServer node) throws IOException {
        node.start();
        requireEqual(
                append(node, null, ScriptedPeer.entry(1, 0, 1), ScriptedPeer.entry(2, 1, 1)),
                AppendResult.SUCCESS,
                "the first append");
    }

    private static AppendResult append(StandaloneServer node, @Nullable TermIndex previous, LogEntryProto... entries)
            throws IOException {
        return LEADER.append(node.server(), LAST.getTerm(), previous, List.of(entries), RaftLog.INVALID_LOG_INDEX)
                .join()
                .getResult();
    }

    static void notifyStateMachineOfUnknownLeader(Testbed testbed) throws IOException {
        List<RaftPeer> voters = List.of(StandaloneServer.SELF, RIVAL.peer(), LEADER.peer());
        try (StandaloneServer node = StandaloneServer.follower(testbed, StandaloneServer.SELF, RIVAL.peer())) {
            node.set("log.appender.install.snapshot.enabled", false).start();
            LEADER.notifyWithVoters(node.server(), LAST, voters);
            LEADER.notifyWithVoters(node.server(), LAST, voters);
            settle();
            requireEqual(
                    node.stateMachine().downloadSources,
                    List.of(LEADER.peer().getAddress()),
                    "the list of sources for a snapshot");
            requireEqual(
                    node.division().getInfo().getLeaderId(), LEADER.peer().getId(), "the leader after a notification");
            requireEqual(
                    Set.copyOf(node.client().voters()), Set.copyOf(voters), "the configuration after a notification");
        }
    }
}
