package io.schism.ratis.internal.node;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A peer that exists only in a runbook. It calls a server directly, and responds only as a {@link ScriptedFollower}.
 * Immutable.
 */
final class ScriptedPeer {
    private static final String PREFIX = "scripted-";

    private final RaftPeer peer;
    private final RaftGroupId group;

    ScriptedPeer(String name, int priority) {
        peer = RaftPeer.newBuilder()
                .setId(PREFIX + name)
                .setAddress(EmbeddedRatis.address(PREFIX + name))
                .setPriority(priority)
                .build();
        group = RatisConfiguration.GROUP;
    }

    private ScriptedPeer(RaftPeer peer, RaftGroupId group) {
        this.peer = peer;
        this.group = group;
    }

    /** Returns the same peer as a member of another group. */
    ScriptedPeer in(RaftGroupId other) {
        return new ScriptedPeer(peer, other);
    }

    /** Returns whether a request is addressed to such a peer. */
    static boolean receives(RaftRpcRequestProto header) {
        return header.getReplyId().toStringUtf8().startsWith(PREFIX);
    }

    /** Returns an entry with a command of the given size. */
    static LogEntryProto entry(long term, long index, int bytes) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.valueOf(new UUID(1, term)).toByteString())
                        .setCallId(index)
                        .setLogData(ByteString.copyFromUtf8("x".repeat(bytes))))
                .build();
    }

    RaftPeer peer() {
        return peer;
    }

    CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer server, long term, @Nullable TermIndex previous, List<LogEntryProto> entries, long commit)
            throws IOException {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(server))
                .setLeaderTerm(term)
                .addAllEntries(entries)
                .setLeaderCommit(commit);
        if (previous != null) {
            request.setPreviousLog(previous.toProto());
        }
        return server.appendEntriesAsync(request.build());
    }

    /** Sends the heartbeat for a peer that must catch up before it is added. */
    void stage(RaftServer server, long term) throws IOException {
        server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(server))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .setInitializing(true)
                .build());
    }

    RequestVoteReplyProto requestVote(RaftServer server, long term, TermIndex last) throws IOException {
        return server.requestVote(voteRequest(server, term, last).build());
    }

    /** Requests a pre-vote in the term of its last entry. */
    RequestVoteReplyProto requestPreVote(RaftServer server, TermIndex last) throws IOException {
        return requestPreVote(server, last.getTerm(), last);
    }

    RequestVoteReplyProto requestPreVote(RaftServer server, long term, TermIndex last) throws IOException {
        return server.requestVote(
                voteRequest(server, term, last).setPreVote(true).build());
    }

    private RequestVoteRequestProto.Builder voteRequest(RaftServer server, long term, TermIndex last) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(server))
                .setCandidateTerm(term)
                .setCandidateLastEntry(last.toProto());
    }

    CompletableFuture<ReadIndexReplyProto> requestReadIndex(StandaloneServer node) throws IOException {
        var read = node.client().request(RaftClientRequest.readRequestType(), Message.EMPTY);
        var request = ReadIndexRequestProto.newBuilder()
                .setServerRequest(header(node.server()))
                .setClientRequest(ClientProtoUtils.toRaftClientRequestProto(read.build()));
        return node.server().readIndexAsync(request.build());
    }

    /** Asks a server to campaign at once, and returns whether it agreed. */
    boolean handOver(RaftServer server, TermIndex last) throws IOException {
        var request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header(server))
                .setLeaderLastEntry(last.toProto());
        return server.startLeaderElection(request.build()).getServerReply().getSuccess();
    }

    /** Notifies a server that the leader's log begins with a later entry than it needs. */
    InstallSnapshotResult notifyOfSnapshot(RaftServer server, long term, TermIndex firstInLog) throws IOException {
        var request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header(server))
                .setLeaderTerm(term)
                .setNotification(NotificationProto.newBuilder().setFirstAvailableTermIndex(firstInLog.toProto()));
        return server.installSnapshot(request.build()).getResult();
    }

    InstallSnapshotResult sendChunk(RaftServer server, long term, SnapshotChunkProto.Builder chunk) throws IOException {
        return sendChunk(server, term, 0, chunk);
    }

    InstallSnapshotResult sendChunk(RaftServer server, long term, long callId, SnapshotChunkProto.Builder chunk)
            throws IOException {
        var request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header(server).toBuilder().setCallId(callId))
                .setLeaderTerm(term)
                .setSnapshotChunk(chunk);
        return server.installSnapshot(request.build()).getResult();
    }

    /** Leads a new term with one committed entry, and then has the server campaign without a pre-vote. */
    void nominate(StandaloneServer node) throws IOException {
        RaftLog log = node.division().getRaftLog();
        LogEntryProto entry = entry(node.division().getInfo().getCurrentTerm() + 1, log.getNextIndex(), 1);
        append(node.server(), entry.getTerm(), log.getLastEntryTermIndex(), List.of(entry), entry.getIndex())
                .join();
        var unused = handOver(node.server(), TermIndex.valueOf(entry));
        Expectations.settle();
    }

    RaftRpcRequestProto header(RaftServer server) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(peer.getId().toByteString())
                .setReplyId(server.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()))
                .build();
    }

    /** Like {@link #notifyOfSnapshot}, with the voters that the entry before the leader's log has configured. */
    void notifyWithVoters(RaftServer server, TermIndex firstInLog, List<RaftPeer> voters) throws IOException {
        var configuration = RaftConfigurationProto.newBuilder();
        voters.forEach(voter -> configuration.addPeers(voter.getRaftPeerProto()));
        server.installSnapshot(InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header(server))
                .setLeaderTerm(firstInLog.getTerm())
                .setNotification(NotificationProto.newBuilder().setFirstAvailableTermIndex(firstInLog.toProto()))
                .setLastRaftConfigurationLogEntryProto(LogEntryProto.newBuilder()
                        .setIndex(firstInLog.getIndex() - 1)
                        .setConfigurationEntry(configuration))
                .build());
    }
}
