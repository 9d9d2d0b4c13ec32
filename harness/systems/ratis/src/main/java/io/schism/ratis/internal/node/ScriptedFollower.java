package io.schism.ratis.internal.node;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** Responds to the requests of a {@link StandaloneServer}, like a follower with a {@link ModelLog}. Thread-safe. */
final class ScriptedFollower {
    /** How much later the term of {@link #inLaterTerm} and {@link Vote#LATER_TERM} is. */
    static final int TERMS_AHEAD = 5;

    /** It ignores further requests until they are taken, because time stands still while a leader sends in a loop. */
    private static final int MAX_REQUESTS = 500;

    final ScriptedPeer caller;
    final ModelLog log = new ModelLog();

    /** The outcomes of the next appends and snapshot requests. Later ones get a response. */
    final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();

    /** The IDs of the calls in which the server may still send requests. */
    final Set<Long> openCalls = ConcurrentHashMap.newKeySet();

    /** The IDs of the gRPC calls that have carried heartbeats. */
    final Set<Long> heartbeatCalls = ConcurrentHashMap.newKeySet();

    /** The IDs of the gRPC calls that have carried entries. */
    final Set<Long> entryCalls = ConcurrentHashMap.newKeySet();

    /** What its latest leader believes about it. */
    volatile @Nullable FollowerInfo viewOfLeader;

    /** Whether that view was ever ahead of its log when a request arrived. */
    volatile boolean overestimated;

    /** Whether {@link BlockingRpc} has a connection to it. A failed call closes that. */
    volatile boolean connected = true;

    /** How long it takes to store a snapshot chunk. */
    volatile Duration chunkDelay = Duration.ZERO;

    volatile boolean reachable = true;
    volatile boolean inLaterTerm;
    volatile boolean refusesNextChunk;

    /** Whether a gRPC stream stops being ready with its next request, which is lost, and later breaks. */
    volatile boolean congested;

    /** The next request with this entry causes a {@link #hold}. */
    volatile long holdAtIndex = RaftLog.INVALID_LOG_INDEX;

    /** The read index that it returns as a leader. With a negative one, it refuses. */
    volatile long readIndex = RaftLog.INVALID_LOG_INDEX;

    volatile Vote vote = Vote.GRANT;
    volatile InstallSnapshotResult installation = InstallSnapshotResult.SNAPSHOT_UNAVAILABLE;

    /** The snapshot that it installs after a notification. */
    volatile TermIndex download = TermIndex.valueOf(1, 0);

    private final List<Message> requests = new ArrayList<>();
    private CompletableFuture<Void> released = CompletableFuture.allOf();
    private CompletableFuture<?> lastResponse = released;
    private boolean downloading;

    enum Outcome {
        RESPONSE,
        LOST_REQUEST,
        LOST_RESPONSE,

        /** An error that names the request. */
        ERROR,

        /** The follower ends the stream without an error or a response. */
        END_OF_STREAM;

        /** Returns the status and the trailers with which a gRPC call ends, if it does. */
        Optional<StatusRuntimeException> endOfCall(RaftRpcRequestProto header, Message request) {
            return switch (this) {
                case RESPONSE -> Optional.empty();
                case LOST_REQUEST, LOST_RESPONSE -> Optional.of(Status.UNAVAILABLE.asRuntimeException(new Metadata()));
                case ERROR ->
                    Optional.of(GrpcUtil.wrapException(
                            new IOException("scripted failure"), header.getCallId(), !hasEntries(request)));
                case END_OF_STREAM -> Optional.of(Status.OK.asRuntimeException(new Metadata()));
            };
        }
    }

    enum Vote {
        GRANT,
        GRANT_WITH_EMPTY_LOG,
        DENY,
        LATER_TERM,
        SHUT_DOWN
    }

    ScriptedFollower(ScriptedPeer caller) {
        this.caller = caller;
    }

    RaftPeer peer() {
        return caller.peer();
    }

    /** Delays all responses until {@link #release}. */
    synchronized void hold() {
        released = new CompletableFuture<>();
        lastResponse = released;
    }

    synchronized void release() {
        released.complete(null);
    }

    /** Forgets the requests so far, and returns those of one type. */
    synchronized <T> List<T> takeRequests(Class<T> type) {
        List<T> taken =
                requests.stream().filter(type::isInstance).map(type::cast).toList();
        requests.clear();
        return taken;
    }

    /** Passes on the responses in the order of their requests. For any other outcome, the caller must end the call. */
    synchronized Outcome serve(RaftRpcRequestProto header, Message request, Consumer<Message> client) {
        requests.add(request);
        FollowerInfo view = viewOfLeader;
        overestimated |=
                view != null && (view.getMatchIndex() > log.matchIndex() || view.getCommitIndex() > log.commitIndex());
        if (request instanceof InstallSnapshotRequestProto && !chunkDelay.isZero()) {
            lastResponse = lastResponse.thenRunAsync(() -> Expectations.sleep(chunkDelay));
        }
        if (request instanceof AppendEntriesRequestProto batch
                && batch.getEntriesList().stream().anyMatch(entry -> entry.getIndex() == holdAtIndex)) {
            holdAtIndex = RaftLog.INVALID_LOG_INDEX;
            hold();
        }
        Outcome outcome = reachable ? nextOutcome(request) : Outcome.LOST_REQUEST;
        if (outcome == Outcome.RESPONSE && requests.size() <= MAX_REQUESTS) {
            lastResponse = lastResponse.thenRun(() -> client.accept(responseTo(header, request)));
        } else if (outcome == Outcome.LOST_RESPONSE) {
            var unused = responseTo(header, request);
        }
        return outcome;
    }

    private Outcome nextOutcome(Message request) {
        // The blocking appender of Ratis 3.3.0 leaves a snapshot open unless it has read the last chunk.
        if (request instanceof RequestVoteRequestProto
                || (request instanceof InstallSnapshotRequestProto snapshot
                        && snapshot.hasSnapshotChunk()
                        && !snapshot.getSnapshotChunk().getDone())) {
            return Outcome.RESPONSE;
        }
        Outcome outcome = Objects.requireNonNullElse(outcomes.poll(), Outcome.RESPONSE);
        return outcome == Outcome.END_OF_STREAM && !hasEntries(request) ? Outcome.LOST_REQUEST : outcome;
    }

    private static boolean hasEntries(Message request) {
        return request instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0;
    }

    private synchronized Message responseTo(RaftRpcRequestProto header, Message request) {
        RaftRpcReplyProto.Builder reply = RaftRpcReplyProto.newBuilder()
                .setRequestorId(header.getRequestorId())
                .setReplyId(header.getReplyId())
                .setRaftGroupId(header.getRaftGroupId())
                .setCallId(header.getCallId())
                .setSuccess(true);
        if (request instanceof AppendEntriesRequestProto append) {
            return append(append, reply);
        } else if (request instanceof RequestVoteRequestProto candidacy) {
            return decide(candidacy, reply);
        } else if (request instanceof InstallSnapshotRequestProto stale && inLaterTerm) {
            return InstallSnapshotReplyProto.newBuilder()
                    .setServerReply(reply.setSuccess(false))
                    .setTerm(stale.getLeaderTerm() + TERMS_AHEAD)
                    .setResult(InstallSnapshotResult.NOT_LEADER)
                    .build();
        } else if (request instanceof ReadIndexRequestProto) {
            return ReadIndexReplyProto.newBuilder()
                    .setServerReply(reply.setSuccess(readIndex >= 0))
                    .setReadIndex(readIndex)
                    .build();
        } else if (request instanceof InstallSnapshotRequestProto snapshot && snapshot.hasSnapshotChunk()) {
            return installChunk(snapshot, reply);
        } else if (request instanceof InstallSnapshotRequestProto notification) {
            return download(notification, reply);
        }
        return StartLeaderElectionReplyProto.newBuilder().setServerReply(reply).build();
    }

    private Message append(AppendEntriesRequestProto request, RaftRpcReplyProto.Builder reply) {
        if (inLaterTerm) {
            return AppendEntriesReplyProto.newBuilder()
                    .setServerReply(reply.setSuccess(false))
                    .setTerm(request.getLeaderTerm() + TERMS_AHEAD)
                    .setResult(AppendResult.NOT_LEADER)
                    .setFollowerCommit(log.commitIndex())
                    .build();
        }
        int count = request.getEntriesCount();
        OptionalLong rejection = log.append(request);
        boolean matches = rejection.isEmpty();
        long match = matches && count > 0 ? request.getEntries(count - 1).getIndex() : RaftLog.INVALID_LOG_INDEX;
        long next = match == RaftLog.INVALID_LOG_INDEX ? log.nextIndex() : match + 1;
        return AppendEntriesReplyProto.newBuilder()
                .setServerReply(reply.setSuccess(matches))
                .setTerm(request.getLeaderTerm())
                .setResult(matches ? AppendResult.SUCCESS : AppendResult.INCONSISTENCY)
                .setIsHearbeat(count == 0)
                .setMatchIndex(match)
                .setNextIndex(rejection.orElse(next))
                .setFollowerCommit(log.commitIndex())
                .build();
    }

    private Message decide(RequestVoteRequestProto request, RaftRpcReplyProto.Builder reply) {
        RequestVoteReplyProto.Builder response = RequestVoteReplyProto.newBuilder()
                .setServerReply(reply.setSuccess(vote == Vote.GRANT || vote == Vote.GRANT_WITH_EMPTY_LOG))
                .setTerm(request.getCandidateTerm() + (vote == Vote.LATER_TERM ? TERMS_AHEAD : 0))
                .setShouldShutdown(vote == Vote.SHUT_DOWN);
        if (vote == Vote.GRANT_WITH_EMPTY_LOG) {
            response.setLastEntry(
                    TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX).toProto());
        }
        return response.build();
    }

    /** Like Ratis, it reports the result of a download only to a later notification. */
    private Message download(InstallSnapshotRequestProto request, RaftRpcReplyProto.Builder reply) {
        long first = request.getNotification().getFirstAvailableTermIndex().getIndex();
        InstallSnapshotResult result = InstallSnapshotResult.ALREADY_INSTALLED;
        if (log.snapshotIndex() < Math.max(0, first - 1)) {
            result = downloading ? installation : InstallSnapshotResult.IN_PROGRESS;
            if (downloading && installation != InstallSnapshotResult.SNAPSHOT_UNAVAILABLE) {
                log.install(download);
            }
            downloading = !downloading;
        }
        return InstallSnapshotReplyProto.newBuilder()
                .setServerReply(reply)
                .setTerm(request.getLeaderTerm())
                .setResult(result)
                .setSnapshotIndex(log.snapshotIndex())
                .build();
    }

    private Message installChunk(InstallSnapshotRequestProto request, RaftRpcReplyProto.Builder reply) {
        boolean installs = !refusesNextChunk;
        refusesNextChunk = false;
        InstallSnapshotResult result =
                log.commitIndex() < request.getSnapshotChunk().getTermIndex().getIndex()
                        ? InstallSnapshotResult.SUCCESS
                        : InstallSnapshotResult.ALREADY_INSTALLED;
        if (installs && request.getSnapshotChunk().getDone()) {
            log.install(TermIndex.valueOf(request.getSnapshotChunk().getTermIndex()));
        }
        return InstallSnapshotReplyProto.newBuilder()
                .setServerReply(reply.setSuccess(installs))
                .setTerm(request.getLeaderTerm())
                .setResult(installs ? result : InstallSnapshotResult.SNAPSHOT_EXPIRED)
                .setRequestIndex(request.getSnapshotChunk().getRequestIndex())
                .build();
    }

    /** Begins another {@link #hold}, and returns an action that sends only the responses of the previous one. */
    synchronized Runnable splitHold() {
        CompletableFuture<Void> earlier = released;
        hold();
        return () -> earlier.complete(null);
    }
}
