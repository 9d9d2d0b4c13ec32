package io.schism.ratis.internal.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Submits requests to a server in the same process, once each. Thread-safe. */
final class DirectClient {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofMillis(LocalServer.TRANSFER_TIMEOUT_MS);

    private final RaftServer.Division division;
    private final RaftServer server;

    /** Differs between nodes and their restarts, because the retry cache would take a reused call ID for a retry. */
    private final ClientId id;

    private final AtomicLong callIds = new AtomicLong();

    DirectClient(RaftServer.Division division) {
        this.division = division;
        server = division.getRaftServer();
        id = ClientId.valueOf(new UUID(server.getId().hashCode(), System.nanoTime()));
    }

    ClientId id() {
        return id;
    }

    List<RaftPeer> voters() {
        return List.copyOf(division.getRaftConf().getCurrentPeers());
    }

    long nextCallId() {
        return callIds.incrementAndGet();
    }

    RaftClientRequest.Builder request(RaftClientRequest.Type type, Message content) {
        return LocalServer.request(server, id, nextCallId(), content, type);
    }

    /** Returns a write that adds an entry, but does not reach the state machine of a member. */
    RaftClientRequest.Builder emptyWrite() {
        return request(RaftClientRequest.writeRequestType(), StateMachineWrapper.BARRIER);
    }

    CompletableFuture<RaftClientReply> submit(RaftClientRequest.Type type) {
        return submit(request(type, Message.EMPTY));
    }

    CompletableFuture<RaftClientReply> submit(RaftClientRequest.Builder request) {
        return withoutThrowing(() -> server.submitClientRequestAsync(request.build()));
    }

    /** Uses the blocking API, so the result is complete. */
    CompletableFuture<RaftClientReply> submitBlocking(RaftClientRequest.Type type, Message content) throws IOException {
        return CompletableFuture.completedFuture(
                server.submitClientRequest(request(type, content).build()));
    }

    GroupInfoReply groupInfo() throws IOException {
        return server.getGroupInfo(new GroupInfoRequest(id, server.getId(), RatisConfiguration.GROUP, nextCallId()));
    }

    /** Ratis may reject a request at once or in its future, and a check must accept both. */
    static CompletableFuture<RaftClientReply> withoutThrowing(Expectations.Submission request) {
        try {
            return request.submit();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Requests new voters, on the condition that the current ones are as expected. */
    CompletableFuture<RaftClientReply> compareAndSet(List<RaftPeer> expected, List<RaftPeer> requested)
            throws IOException {
        SetConfigurationRequest.Arguments change = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(expected)
                .setServersInNewConf(requested)
                .build();
        return server.setConfigurationAsync(
                new SetConfigurationRequest(id, server.getId(), RatisConfiguration.GROUP, nextCallId(), change));
    }

    /** Gives one voter a priority, and all others none. */
    CompletableFuture<RaftClientReply> prefer(RaftPeerId voter, int priority) throws IOException {
        List<RaftPeer> voters = voters();
        return compareAndSet(
                voters,
                voters.stream()
                        .map(peer -> RaftPeer.newBuilder(peer)
                                .setPriority(peer.getId().equals(voter) ? priority : 0)
                                .build())
                        .toList());
    }

    /** Transfers the leadership. Without a target, the leader only steps down. */
    CompletableFuture<RaftClientReply> transferTo(@Nullable RaftPeerId target) {
        return transferTo(target, TRANSFER_TIMEOUT);
    }

    /** Like {@link #transferTo(RaftPeerId)}. A timeout of zero selects the server's default. */
    CompletableFuture<RaftClientReply> transferTo(@Nullable RaftPeerId target, Duration timeout) {
        return withoutThrowing(() -> server.transferLeadershipAsync(transferRequest(target, timeout)));
    }

    /** Uses the blocking API, so the result is complete. */
    CompletableFuture<RaftClientReply> transferBlocking(RaftPeerId target) throws IOException {
        return CompletableFuture.completedFuture(server.transferLeadership(transferRequest(target, TRANSFER_TIMEOUT)));
    }

    private TransferLeadershipRequest transferRequest(@Nullable RaftPeerId target, Duration timeout) {
        return new TransferLeadershipRequest(
                id, server.getId(), RatisConfiguration.GROUP, nextCallId(), target, timeout.toMillis());
    }

    CompletableFuture<RaftClientReply> pauseElections(boolean paused) throws IOException {
        return server.leaderElectionManagementAsync(
                paused
                        ? LeaderElectionManagementRequest.newPause(
                                id, server.getId(), RatisConfiguration.GROUP, nextCallId())
                        : LeaderElectionManagementRequest.newResume(
                                id, server.getId(), RatisConfiguration.GROUP, nextCallId()));
    }

    CompletableFuture<RaftClientReply> setMembers(List<RaftPeer> voters, List<RaftPeer> listeners) throws IOException {
        return server.setConfigurationAsync(new SetConfigurationRequest(
                id, server.getId(), RatisConfiguration.GROUP, nextCallId(), voters, listeners));
    }

    /** Requests a snapshot, unless fewer than {@code gap} entries follow the latest one. */
    CompletableFuture<RaftClientReply> snapshot(long gap) throws IOException {
        return snapshot(gap, Duration.ofMillis(LocalServer.SNAPSHOT_TIMEOUT_MS));
    }

    CompletableFuture<RaftClientReply> snapshot(long gap, Duration timeout) throws IOException {
        return server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                id, server.getId(), RatisConfiguration.GROUP, nextCallId(), timeout.toMillis(), gap));
    }
}
