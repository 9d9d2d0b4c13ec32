package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.Expectations.requireVote;
import static io.schism.ratis.internal.node.Expectations.settle;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** The {@linkplain RunbookChecks operations} that make {@linkplain PeerCall gRPC calls} to a follower. */
final class PeerServiceChecks {
    private static final ScriptedPeer LEADER = new ScriptedPeer("leader", 1);
    private static final long TERM = 5;
    private static final TermIndex SNAPSHOT = TermIndex.valueOf(TERM, 9);

    /** The terms of the leader's entries. */
    private static final List<Integer> TERMS = List.of(1, 1, 2, 2, 3, 4, 4, 4, 4, 4);

    private final Testbed testbed;
    private final StandaloneServer node;
    private RaftRpcRequestProto header;

    interface Check {
        void run(PeerServiceChecks checks) throws IOException;
    }

    private PeerServiceChecks(Testbed testbed, StandaloneServer node) {
        this.testbed = testbed;
        this.node = node;
        header = LEADER.header(node.server());
    }

    /** Returns an operation that runs a check against a new follower with an empty log. */
    static Testbed.Check of(Check check) {
        return testbed -> {
            try (StandaloneServer node = StandaloneServer.follower(testbed, StandaloneServer.SELF, LEADER.peer())) {
                node.start();
                check.run(new PeerServiceChecks(testbed, node));
            }
        };
    }

    void handleErrorOfEachCall() throws IOException {
        requireAppended(append(TERM, 0, 1));
        requireRejections(TERM - 1, "an earlier term");
        testbed.call("installSnapshot").send(chunk(TERM, 1)).requireRejection("a missing chunk");
        testbed.call("appendEntries").send(append(TERM, 2, 3)).requireRejection("a missing entry");
        var otherGroup = RaftGroupId.valueOf(new UUID(1, 1)).toByteString();
        header = header.toBuilder()
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(otherGroup))
                .build();
        requireRejections(TERM + 1, "an unknown group");
        header = LEADER.header(node.server());
        node.division().close();
        requireRejections(TERM + 1, "a closed group");
        node.start();
        requireEqual(node.division().getInfo().getCurrentTerm(), TERM, "the term after rejected calls");

        RequestVoteReplyProto vote =
                testbed.call("requestVote").send(candidacy(TERM + 1)).finish(RequestVoteReplyProto.class, "a vote");
        requireVote(true, vote, "a longer log");
        requireEqual(TermIndex.valueOf(vote.getLastEntry()), TermIndex.valueOf(entry(0)), "the last entry in a vote");
        testbed.call("startLeaderElection")
                .send(transfer(TERM))
                .finish(StartLeaderElectionReplyProto.class, "a transfer");
    }

    /** Does not cover appends without entries. */
    private void requireRejections(long term, String obstacle) throws IOException {
        testbed.call("appendEntries").send(append(term, 1, 2)).requireRejection(obstacle);
        testbed.call("installSnapshot").send(chunk(term, 0)).requireRejection(obstacle);
        testbed.call("requestVote").send(candidacy(term)).requireRejection(obstacle);
        testbed.call("startLeaderElection").send(transfer(term)).requireRejection(obstacle);
        var read = ReadIndexRequestProto.newBuilder().setServerRequest(header);
        testbed.call("readIndex").send(read).requireRejection("a read at a follower");
    }

    /** A slow disk delays the responses to appends, which keep their order, but must not cost a leader its quorum. */
    void replyInOrder() throws IOException {
        PeerCall<?, ?> stream = testbed.call("appendEntries");
        var batches = List.of(append(TERM, 0, 1), append(TERM, 1, 7), append(TERM, 7, 9), append(TERM, 9, 10));
        node.stateMachine().dataFlushed = new CompletableFuture<>();
        try {
            batches.forEach(stream::send);
            stream.send(append(TERM - 1, 0, 2)).send(append(TERM, 0, 0));
            var first = stream.receive(AppendEntriesReplyProto.class, "a heartbeat behind an unflushed append");
            require(first.getIsHearbeat(), "a response overtook that to an unflushed append");
        } finally {
            node.stateMachine().dataFlushed.complete(null);
        }
        for (AppendEntriesRequestProto.Builder batch : batches) {
            requireMatch(batch, stream.receive(AppendEntriesReplyProto.class, "a pipelined append"));
        }
        var last = stream.finish(AppendEntriesReplyProto.class, "an append of an earlier term");
        requireEqual(last.getResult(), AppendResult.NOT_LEADER, "the result for a former leader");
    }

    /** A leader resends an unflushed batch from an earlier index. Its successors must be able to replace each entry. */
    void replaceResentEntries() throws IOException {
        int length = 6;
        requireAppended(append(TERM, 0, length - 1));
        node.stateMachine().dataFlushed = new CompletableFuture<>();
        PeerCall<?, ?> original = testbed.call("appendEntries").send(append(TERM, length - 1, length));
        settle();
        PeerCall<?, ?> resent = testbed.call("appendEntries").send(append(TERM, 1, length));
        settle();
        node.stateMachine().dataFlushed.complete(null);
        original.finish(AppendEntriesReplyProto.class, "an append");
        resent.finish(AppendEntriesReplyProto.class, "a resent append");
        for (int index = length - 1; index > 0; index--) {
            long term = TERM + length - index;
            requireAppended(append(term, index, index).addEntries(ScriptedPeer.entry(term, index, 1)));
        }
    }

    private void requireAppended(AppendEntriesRequestProto.Builder batch) throws IOException {
        PeerCall<?, ?> stream = testbed.call("appendEntries").send(batch);
        requireMatch(batch, stream.finish(AppendEntriesReplyProto.class, "an append"));
    }

    private void requireMatch(AppendEntriesRequestProto.Builder batch, AppendEntriesReplyProto reply)
            throws IOException {
        TermIndex last = TermIndex.valueOf(batch.getEntries(batch.getEntriesCount() - 1));
        RaftRpcReplyProto outcome = reply.getServerReply();
        require(outcome.getSuccess(), "a matching append was rejected");
        requireEqual(outcome.getCallId(), batch.getServerRequest().getCallId(), "the call ID of the next response");
        requireEqual(reply.getMatchIndex(), last.getIndex(), "the match index");
        requireEqual(node.division().getRaftLog().getTermIndex(last.getIndex()), last, "an acknowledged entry");
    }

    /** The snapshot replaces an uncommitted configuration, which has a higher index than its own. */
    void setConfigurationFromSnapshot() throws IOException {
        requireAppended(append(TERM - 1, 0, 2).addEntries(configuration(2, new ScriptedPeer("abandoned", 0))));
        ScriptedPeer added = new ScriptedPeer("added", 0);
        PeerCall<?, ?> stream = testbed.call("installSnapshot");
        for (int index = 0; index < 2; index++) {
            stream.send(chunk(TERM, index).setLastRaftConfigurationLogEntryProto(configuration(1, added)));
            var reply = stream.receive(InstallSnapshotReplyProto.class, "a chunk");
            require(reply.getServerReply().getSuccess(), "a chunk was rejected with " + reply.getResult());
            requireEqual(reply.getRequestIndex(), index, "the index of an acknowledged chunk");
        }
        ScriptedStateMachine machine = node.stateMachine();
        await(() -> SNAPSHOT.equals(machine.getLastAppliedTermIndex()), "an installed snapshot was not loaded");
        await(() -> machine.announcedConfiguration == 1, "notifyConfigurationChanged is missing after a snapshot");
        requireEqual(node.division().getInfo().getLeaderId(), LEADER.peer().getId(), "the leader after a snapshot");
        Set<RaftPeer> voters = Set.of(StandaloneServer.SELF, LEADER.peer(), added.peer());
        requireEqual(Set.copyOf(node.client().voters()), voters, "the configuration after a snapshot");
        node.start();
        requireEqual(Set.copyOf(node.client().voters()), voters, "the recovered configuration of a snapshot");
        requireEqual(node.division().getInfo().getCurrentTerm(), TERM, "the recovered term of a snapshot");
    }

    /** A follower downloads a snapshot unless its own one reaches the leader's log, and reports which one it has. */
    void reportInstalledIndex() throws IOException {
        node.set("log.appender.install.snapshot.enabled", false).start();
        ScriptedStateMachine machine = node.stateMachine();
        testbed.call("installSnapshot").send(chunk(TERM, 0)).requireRejection("disabled snapshot transfers");
        require(machine.downloadSources.isEmpty(), "a chunk started a download");
        for (int firstInLog : List.of(0, 3)) {
            machine.fetched = new CompletableFuture<>();
            requireNotification(firstInLog, InstallSnapshotResult.IN_PROGRESS);
            int index = firstInLog + 1;
            machine.fetched.complete(machine.writeSnapshot(TermIndex.valueOf(entry(index))));
            for (var result :
                    List.of(InstallSnapshotResult.SNAPSHOT_INSTALLED, InstallSnapshotResult.ALREADY_INSTALLED)) {
                requireEqual(requireNotification(firstInLog, result), (long) index, "the index of " + result);
            }
        }
        requireEqual(Set.copyOf(machine.downloadSources), Set.of(LEADER.peer().getAddress()), "the set of sources");
        requireAppended(append(TERM, 5, 6));
        settle();
        machine.events.clear();
        requireAppended(append(TERM, 6, 7));
        require(!machine.events.contains(InstallSnapshotResult.SUCCESS), "an append announced a snapshot again");
    }

    /** Returns the snapshot index in the response. */
    private long requireNotification(int firstInLog, InstallSnapshotResult expected) throws IOException {
        TermIndex first = TermIndex.valueOf(entry(firstInLog));
        var request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(TERM)
                .setNotification(NotificationProto.newBuilder().setFirstAvailableTermIndex(first.toProto()));
        settle();
        PeerCall<?, ?> stream = testbed.call("installSnapshot").send(request);
        var reply = stream.finish(InstallSnapshotReplyProto.class, "a notification");
        requireEqual(reply.getResult(), expected, "the result for a log that starts at " + firstInLog);
        return reply.getSnapshotIndex();
    }

    private static LogEntryProto entry(int index) {
        return ScriptedPeer.entry(TERMS.get(index), index, 1);
    }

    private static LogEntryProto configuration(int index, ScriptedPeer third) {
        var voters = RaftConfigurationProto.newBuilder();
        for (RaftPeer voter : List.of(StandaloneServer.SELF, LEADER.peer(), third.peer())) {
            voters.addPeers(voter.getRaftPeerProto());
        }
        return entry(index).toBuilder().setConfigurationEntry(voters).build();
    }

    /** Returns a request that commits nothing. {@code to} is exclusive, and serves as the call ID. */
    private AppendEntriesRequestProto.Builder append(long term, int from, int to) {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header.toBuilder().setCallId(to))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
        if (from > 0) {
            request.setPreviousLog(TermIndex.valueOf(entry(from - 1)).toProto());
        }
        for (int index = from; index < to; index++) {
            request.addEntries(entry(index));
        }
        return request;
    }

    private InstallSnapshotRequestProto.Builder chunk(long term, int index) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(term)
                .setSnapshotChunk(ProtocolChecks.chunk(SNAPSHOT, index, index == 0 ? "a" : "b"));
    }

    private RequestVoteRequestProto.Builder candidacy(long term) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(header)
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndex.valueOf(entry(1)).toProto());
    }

    private StartLeaderElectionRequestProto.Builder transfer(long term) {
        return StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderLastEntry(TermIndex.valueOf(term, 1).toProto());
    }
}
