package io.schism.ratis.internal.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;

/** Responds to the requests of a {@link StandaloneServer}, like a follower that stores nothing. Thread-safe. */
final class ScriptedFollower {
    /** How much later the term of {@link #inLaterTerm} and {@link Vote#LATER_TERM} is. */
    static final int TERMS_AHEAD = 5;

    final ScriptedPeer caller;

    /** The IDs of the calls in which the server may still send requests. */
    final Set<Long> openCalls = ConcurrentHashMap.newKeySet();

    volatile boolean reachable = true;
    volatile boolean inLaterTerm;
    volatile boolean refusesNextChunk;

    /** The next request with this entry causes a {@link #hold}. */
    volatile long holdAtIndex = RaftLog.INVALID_LOG_INDEX;

    volatile Vote vote = Vote.GRANT;
    volatile InstallSnapshotResult installation = InstallSnapshotResult.SNAPSHOT_UNAVAILABLE;

    private final List<Message> requests = new ArrayList<>();
    private CompletableFuture<Void> released = CompletableFuture.allOf();
    private CompletableFuture<?> lastResponse = released;
    private long nextIndex;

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

    /** Passes on the responses in the order of their requests, and returns false if it is unreachable. */
    synchronized boolean serve(RaftRpcRequestProto header, Message request, Consumer<Message> client) {
        requests.add(request);
        if (request instanceof AppendEntriesRequestProto batch
                && batch.getEntriesList().stream().anyMatch(entry -> entry.getIndex() == holdAtIndex)) {
            holdAtIndex = RaftLog.INVALID_LOG_INDEX;
            hold();
        }
        if (reachable) {
            lastResponse = lastResponse.thenRun(() -> client.accept(responseTo(header, request)));
        }
        return reachable;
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
        } else if (request instanceof InstallSnapshotRequestProto snapshot && snapshot.hasSnapshotChunk()) {
            return installChunk(snapshot, reply);
        } else if (request instanceof InstallSnapshotRequestProto notification) {
            // An installed snapshot covers only the first entry.
            nextIndex = installation == InstallSnapshotResult.SNAPSHOT_UNAVAILABLE ? nextIndex : 1;
            return InstallSnapshotReplyProto.newBuilder()
                    .setServerReply(reply)
                    .setTerm(notification.getLeaderTerm())
                    .setResult(installation)
                    .setSnapshotIndex(0)
                    .build();
        }
        return StartLeaderElectionReplyProto.newBuilder().setServerReply(reply).build();
    }

    private Message append(AppendEntriesRequestProto request, RaftRpcReplyProto.Builder reply) {
        if (inLaterTerm) {
            return AppendEntriesReplyProto.newBuilder()
                    .setServerReply(reply.setSuccess(false))
                    .setTerm(request.getLeaderTerm() + TERMS_AHEAD)
                    .setResult(AppendResult.NOT_LEADER)
                    .build();
        }
        int count = request.getEntriesCount();
        boolean matches = !request.hasPreviousLog() || request.getPreviousLog().getIndex() < nextIndex;
        long match = matches && count > 0 ? request.getEntries(count - 1).getIndex() : RaftLog.INVALID_LOG_INDEX;
        nextIndex = Math.max(nextIndex, match + 1);
        return AppendEntriesReplyProto.newBuilder()
                .setServerReply(reply.setSuccess(matches))
                .setTerm(request.getLeaderTerm())
                .setResult(matches ? AppendResult.SUCCESS : AppendResult.INCONSISTENCY)
                .setIsHearbeat(count == 0)
                .setMatchIndex(match)
                .setNextIndex(nextIndex)
                .setFollowerCommit(Math.min(request.getLeaderCommit(), nextIndex - 1))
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

    synchronized long nextIndex() {
        return nextIndex;
    }

    /** Loses the entries from an index on, as if its disk had been replaced. */
    synchronized void forgetFrom(long index) {
        nextIndex = index;
    }

    /** Installs a snapshot that has a single chunk. */
    private Message installChunk(InstallSnapshotRequestProto request, RaftRpcReplyProto.Builder reply) {
        boolean installs = !refusesNextChunk;
        refusesNextChunk = false;
        if (installs) {
            nextIndex = request.getSnapshotChunk().getTermIndex().getIndex() + 1;
        }
        return InstallSnapshotReplyProto.newBuilder()
                .setServerReply(reply.setSuccess(installs))
                .setTerm(request.getLeaderTerm())
                .setResult(installs ? InstallSnapshotResult.SUCCESS : InstallSnapshotResult.SNAPSHOT_EXPIRED)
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
