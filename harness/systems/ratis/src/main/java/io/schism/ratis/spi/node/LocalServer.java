package io.schism.ratis.spi.node;

import io.schism.ratis.spi.node.NodeOptions.ReadMode;
import io.schism.ratis.spi.store.NodeReport;
import io.schism.ratis.spi.store.Reply;
import io.schism.ratis.spi.store.Request;
import io.schism.workloads.client.StoreException.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReadIndexException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/**
 * Wraps this node's Ratis server. Each request but an {@link #attempt} is submitted once, with a unique call ID.
 * Thread-safe.
 */
public final class LocalServer {
    private static final long SNAPSHOT_TIMEOUT_MS = 6_000;
    /** Timeout for a leadership transfer, during which the leader rejects all requests. */
    private static final long TRANSFER_TIMEOUT_MS = 2_000;
    /** How long an empty membership change is awaited. An isolated leader may never commit it. */
    private static final long RECONFIGURE_WAIT_MS = 300;
    /** Two of this many attempts are submitted twice. */
    private static final int DUPLICATE_INTERVAL = 16;

    private final RaftServer server;
    private final StateMachineWrapper stateMachine;
    private final StateMachineProbe probe;
    private final PeerIds ids;
    private final ReadMode read;
    private final ClientId client;
    private final Function<RaftClientRequest, Optional<CompletableFuture<RaftClientReply>>> library;
    private final AtomicLong callIds = new AtomicLong();

    /** Wraps a server that runs the given state machine. */
    public LocalServer(RaftServer server, StateMachineWrapper stateMachine, ReadMode read) {
        this(server, stateMachine, read, _ -> Optional.empty());
    }

    /** Like the other constructor, with a client that may send a request in its own way, or else returns empty. */
    public LocalServer(
            RaftServer server,
            StateMachineWrapper stateMachine,
            ReadMode read,
            Function<RaftClientRequest, Optional<CompletableFuture<RaftClientReply>>> library) {
        this.library = library;
        this.server = server;
        this.stateMachine = stateMachine;
        this.probe = stateMachine.probe();
        this.ids = stateMachine.ids();
        this.read = read;
        this.client = stateMachine.localClient();
    }

    RaftPeerId id() {
        return server.getId();
    }

    DivisionInfo info() throws IOException {
        return server.getDivision(RatisConfiguration.GROUP).getInfo();
    }

    /** Submits a write. A failure says whether it may still take effect. */
    public CompletableFuture<Reply> write(byte[] request) {
        long callId = callIds.incrementAndGet();
        CompletableFuture<RaftClientReply> submitted = write(client, callId, request);
        return toReply(submitted, callId, reply -> new Reply.Done(reply.getLogIndex()))
                .thenApply(outcome -> submitted.isCompletedExceptionally()
                        ? outcome
                        : probe.response(submitted.join())
                                .<Reply>map(Reply.Result::new)
                                .orElse(outcome));
    }

    /**
     * Passes on the reply to a write once the log has reached a replication level. This takes a watch request, because
     * Ratis 3.3.0 fails every write that names such a level itself; see {@code docs/found/ratis-replication-level.md}.
     */
    public CompletableFuture<Reply> awaitReplication(Reply written, ReplicationLevel level) {
        if (level == ReplicationLevel.MAJORITY || written instanceof Reply.Failure) {
            return CompletableFuture.completedFuture(written);
        }
        RaftClientRequest.Type watch = RaftClientRequest.watchRequestType(stateMachine.lastCommandIndex(), level);
        return submit(client, callIds.incrementAndGet(), Message.EMPTY, watch)
                .thenApply(reply -> reply.isSuccess()
                        ? written
                        : new Reply.Failure(Kind.UNAVAILABLE, String.valueOf(reply.getException())));
    }

    /** Submits a write of a client that may repeat it. */
    public CompletableFuture<RaftClientReply> write(ClientId sender, long callId, byte[] request) {
        return submit(sender, callId, probe.command(request), RaftClientRequest.writeRequestType());
    }

    /** Returns the response of the state machine to a write, or empty if the reply holds an error of Ratis. */
    public Optional<byte[]> response(RaftClientReply reply) {
        return probe.response(reply);
    }

    /** Submits a read in the read mode of this node. */
    public CompletableFuture<Reply> read(byte[] request) {
        Message query = StateMachineProbe.message(request);
        if (read != ReadMode.LOGGED) {
            return submit(
                    query,
                    read == ReadMode.STALE
                            ? RaftClientRequest.staleReadRequestType(0)
                            : RaftClientRequest.readRequestType());
        }
        return submit(StateMachineWrapper.BARRIER, RaftClientRequest.writeRequestType())
                .thenCompose(barrierReply -> barrierReply instanceof Reply.Failure
                        ? CompletableFuture.completedFuture(barrierReply)
                        : stateMachine
                                .query(query)
                                .thenApply(response ->
                                        new Reply.Result(response.getContent().toByteArray())));
    }

    private CompletableFuture<Reply> submit(Message content, RaftClientRequest.Type type) {
        long callId = callIds.incrementAndGet();
        return toReply(submit(client, callId, content, type), callId, LocalServer::result);
    }

    /**
     * Submits an attempt at a write, unless the retry cache may have lost an earlier one. Some attempts are submitted
     * twice, while the first is pending or once it has succeeded, so that the cache is tested even without faults.
     */
    CompletableFuture<Reply> attempt(Request.Attempt attempt) throws IOException {
        if (!info().isLeaderReady()) {
            return CompletableFuture.completedFuture(
                    new Reply.Failure(Kind.NOT_LEADER, id() + " is not a ready leader"));
        }
        if (!stateMachine.retryHorizon().covers(attempt.after(), System.nanoTime())) {
            // Even a first attempt may arrive after its retry.
            return CompletableFuture.completedFuture(
                    new Reply.Failure(Kind.TOO_MANY_REQUESTS, "the retry cache of " + id() + " may lack this write"));
        }
        Supplier<CompletableFuture<RaftClientReply>> submission =
                () -> write(ClientId.valueOf(attempt.client()), attempt.call(), attempt.command());
        CompletableFuture<RaftClientReply> first = submission.get();
        CompletableFuture<RaftClientReply> last = switch ((int) (attempt.call() % DUPLICATE_INTERVAL)) {
            case 0 -> submission.get();
            case 1 ->
                first.thenComposeAsync(reply ->
                        reply.isSuccess() && stateMachine.retryHorizon().covers(attempt.after(), System.nanoTime())
                                ? submission.get()
                                : first);
            default -> first;
        };
        return last.handle((reply, failure) -> failure == null && reply.isSuccess()
                ? new Reply.Result(probe.response(reply).orElseThrow())
                : new Reply.Failure(
                        Kind.LEADER_CHANGED, String.valueOf(failure == null ? reply.getException() : unwrap(failure))));
    }

    private static Reply result(RaftClientReply reply) {
        return new Reply.Result(reply.getMessage().getContent().toByteArray());
    }

    private CompletableFuture<RaftClientReply> submit(
            ClientId sender, long callId, Message content, RaftClientRequest.Type type) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(sender)
                .setServerId(server.getId())
                .setGroupId(RatisConfiguration.GROUP)
                .setCallId(callId)
                .setMessage(content)
                .setType(type)
                .build();
        try {
            Optional<CompletableFuture<RaftClientReply>> sent = library.apply(request);
            return sent.isPresent() ? sent.get() : server.submitClientRequestAsync(request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Takes a snapshot and replies with its log index. */
    CompletableFuture<Reply> takeSnapshot() throws IOException {
        long callId = callIds.incrementAndGet();
        SnapshotManagementRequest request = SnapshotManagementRequest.newCreate(
                client, server.getId(), RatisConfiguration.GROUP, callId, SNAPSHOT_TIMEOUT_MS);
        return toReply(server.snapshotManagementAsync(request), callId, reply -> new Reply.Done(reply.getLogIndex()));
    }

    CompletableFuture<Reply> transferLeadership(String node) throws IOException {
        long callId = callIds.incrementAndGet();
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                client, server.getId(), RatisConfiguration.GROUP, callId, ids.id(node), TRANSFER_TIMEOUT_MS);
        return toReply(server.transferLeadershipAsync(request), callId, reply -> new Reply.Done(0));
    }

    /** Returns a member's address from the latest Raft configuration. */
    String address(String member) {
        try {
            RaftPeer peer = configuration().getPeer(RaftPeerId.valueOf(member));
            if (peer == null) {
                throw new IllegalArgumentException(member + " is not in the Raft configuration of " + server.getId());
            }
            return peer.getAddress();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the latest configuration, which may be uncommitted. */
    public Reply.MemberList members() throws IOException {
        long applied = info().getLastAppliedIndex();
        RaftConfiguration latest = configuration();
        return new Reply.MemberList(
                ids.names(latest.getCurrentPeers()),
                ids.names(latest.getPreviousPeers()),
                latest.getLogEntryIndex(),
                applied);
    }

    /**
     * Raises the priority of all members alike, which changes nothing but takes joint consensus. Replies with the index
     * of the change, 0 if it was appended but is not committed soon, or -1 if another change is in progress.
     */
    CompletableFuture<Reply> reconfigure() throws IOException {
        RaftServer.Division division = server.getDivision(RatisConfiguration.GROUP);
        RaftConfiguration before = division.getRaftConf();
        List<RaftPeer> current = List.copyOf(before.getCurrentPeers());
        List<RaftPeer> raised = current.stream()
                .map(peer -> RaftPeer.newBuilder(peer)
                        .setPriority(peer.getPriority() + 1)
                        .build())
                .toList();
        CompletableFuture<Reply> reply = change(current, raised)
                .thenApply(
                        outcome -> outcome instanceof Reply.Failure failure && failure.kind() == Kind.TOO_MANY_REQUESTS
                                ? new Reply.Done(-1)
                                : outcome);
        CompletableFuture.delayedExecutor(RECONFIGURE_WAIT_MS, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    if (division.getRaftConf().getLogEntryIndex() != before.getLogEntryIndex()) {
                        reply.complete(new Reply.Done(0));
                    }
                });
        return reply;
    }

    /** Changes the membership by compare-and-set, so that one of two concurrent changes fails. */
    CompletableFuture<Reply> change(Request.ChangeMembers change) throws IOException {
        List<RaftPeer> currentPeers = List.copyOf(configuration().getCurrentPeers());
        List<RaftPeer> requested = new ArrayList<>(currentPeers);
        requested.removeIf(peer -> List.of(change.added(), change.removed()).contains(ids.name(peer.getId())));
        if (!change.added().isEmpty()) {
            requested.add(RaftPeer.newBuilder()
                    .setId(ids.id(change.added()))
                    .setAddress(change.address())
                    .setPriority(
                            currentPeers.isEmpty() ? 0 : currentPeers.get(0).getPriority())
                    .build());
        }
        return change(currentPeers, requested);
    }

    private CompletableFuture<Reply> change(List<RaftPeer> currentPeers, List<RaftPeer> requested) throws IOException {
        long callId = callIds.incrementAndGet();
        SetConfigurationRequest request = new SetConfigurationRequest(
                client,
                server.getId(),
                RatisConfiguration.GROUP,
                callId,
                SetConfigurationRequest.Arguments.newBuilder()
                        .setServersInCurrentConf(currentPeers)
                        .setServersInNewConf(requested)
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .build());
        return toReply(server.setConfigurationAsync(request), callId, reply -> new Reply.Done(reply.getLogIndex()));
    }

    private RaftConfiguration configuration() throws IOException {
        return server.getDivision(RatisConfiguration.GROUP).getRaftConf();
    }

    private CompletableFuture<Reply> toReply(
            CompletableFuture<RaftClientReply> submitted, long callId, Function<RaftClientReply, Reply> success) {
        return submitted.handle((reply, failure) -> {
            boolean proposed = stateMachine.wasProposed(callId);
            if (failure == null && reply.isSuccess()) {
                return success.apply(reply);
            }
            Throwable cause = failure == null ? reply.getException() : unwrap(failure);
            return new Reply.Failure(kind(cause, proposed), String.valueOf(cause));
        });
    }

    /**
     * Classifies a failure. A request that was never proposed cannot take effect; a proposed one may still be committed
     * by any later leader.
     */
    static Kind kind(@Nullable Throwable cause, boolean proposed) {
        if (cause instanceof NotLeaderException
                || cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException) {
            return proposed ? Kind.LEADER_CHANGED : Kind.NOT_LEADER;
        }
        if (cause instanceof ServerNotReadyException && !proposed) {
            return Kind.NOT_LEADER;
        }
        if ((cause instanceof ResourceUnavailableException || cause instanceof ReconfigurationInProgressException)
                && !proposed) {
            return Kind.TOO_MANY_REQUESTS;
        }
        return proposed || leaderUnreachable(cause) ? Kind.UNAVAILABLE : Kind.OTHER;
    }

    /** Returns whether a follower could not get a read index from the leader, which is a normal effect of faults. */
    private static boolean leaderUnreachable(@Nullable Throwable cause) {
        return cause instanceof ReadIndexException
                // A leader that has removed itself is shutting down.
                || cause instanceof RejectedExecutionException
                || (cause instanceof StatusRuntimeException
                        && String.valueOf(cause.getMessage()).contains("current state is CLOS"))
                // gRPC has no code for a call whose peer is killed while it is being written.
                || (cause instanceof StatusRuntimeException closed
                        && closed.getStatus().getCode() == Status.Code.UNKNOWN
                        && "channel closed".equals(closed.getStatus().getDescription()))
                || (cause instanceof StatusRuntimeException rpc
                        && (rpc.getStatus().getCode() == Status.Code.UNAVAILABLE
                                || rpc.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED));
    }

    /** Serves a request from this node's state, without consulting other nodes. */
    public Reply readLocally(byte[] query) {
        return new Reply.Result(probe.readLocal(query));
    }

    /** Returns this node's serialized state. */
    Reply state() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        probe.keyValueStore().orElseThrow().save(bytes);
        return new Reply.StateDump(bytes.toByteArray());
    }

    /**
     * Returns the node's status, with the state digest at {@code requested}, or at the last applied index if that is 0.
     */
    NodeReport report(long requested) throws IOException {
        RaftServer.Division division = server.getDivision(RatisConfiguration.GROUP);
        DivisionInfo info = division.getInfo();
        RaftStorageMetadata metadata =
                division.getRaftStorage().getMetadataFile().getMetadata();
        SnapshotInfo snapshot = stateMachine.getLatestSnapshot();
        long leaderTerm = termAsLeader(info);
        long term = info.getCurrentTerm();
        String role = leaderTerm == term
                ? RaftPeerRole.LEADER.name()
                : info.isLeader()
                        ? RaftPeerRole.FOLLOWER.name()
                        : info.getCurrentRole().name();
        // Read the applied index before the commit index, or a concurrent entry could appear applied but not committed.
        long applied = info.getLastAppliedIndex();
        long index = requested > 0 ? requested : applied;
        Optional<Long> digest =
                index > applied ? Optional.empty() : probe.keyValueStore().flatMap(store -> store.digestAt(index));
        boolean ready = info.getLifeCycleState().isRunning()
                && info.getLeaderId() != null
                && (!info.isLeader() || info.isLeaderReady());
        return new NodeReport(
                ids.name(server.getId()),
                role,
                ready,
                term,
                ids.name(info.getLeaderId()),
                metadata.getTerm() == term ? ids.name(metadata.getVotedFor()) : "",
                division.getRaftLog().getLastCommittedIndex(),
                applied,
                snapshot == null ? -1 : snapshot.getIndex(),
                index,
                digest.isPresent(),
                digest.orElse(0L));
    }

    /**
     * Returns the term in which this node is leader, or -1. Role and current term cannot be read atomically: a leader
     * that steps down increments its term first, and would appear as a second leader of the new term. This method
     * therefore uses Ratis's leader info, which holds the term in which the node was elected.
     */
    public static long termAsLeader(DivisionInfo info) {
        try {
            RoleInfoProto role = info.getRoleInfoProto();
            return role.hasLeaderInfo() ? role.getLeaderInfo().getTerm() : -1;
        } catch (IllegalStateException steppingDown) {
            return -1; // stepping down: the term has advanced, but the role has not changed yet
        }
    }

    private static Throwable unwrap(Throwable failure) {
        return failure.getCause() == null ? failure : failure.getCause();
    }
}
