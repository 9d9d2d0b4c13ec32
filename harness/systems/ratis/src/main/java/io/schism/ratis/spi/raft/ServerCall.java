package io.schism.ratis.spi.raft;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;

/** Decodes one call of {@code RaftServerProtocolService}. A response can only be understood with its request. */
public final class ServerCall {
    private static final int MAX_PENDING_APPENDS = 1 << 16;

    private final Consumer<RaftMessage> messages;
    private final RaftMessage template;
    private final PeerIds ids;
    private final Map<AppendId, Long> appendTerms = new LinkedHashMap<>();
    private RaftMessage request;

    /** The number of the snapshot's last chunk, once that has been sent. */
    private int lastChunk = -1;

    private record AppendId(long call, boolean heartbeat) {}

    /**
     * Creates the decoder.
     *
     * @param template the type, sender and receiver of the call's requests
     */
    ServerCall(RaftMessage template, PeerIds ids, Consumer<RaftMessage> messages) {
        this.ids = ids;
        this.template = template;
        this.request = template;
        this.messages = messages;
    }

    /** Decodes the next request. */
    public void request(ByteBuffer bytes) throws IOException {
        request = switch (template.type()) {
            case VOTE -> vote(RequestVoteRequestProto.parseFrom(bytes));
            case APPEND -> append(AppendEntriesRequestProto.parseFrom(bytes));
            case SNAPSHOT -> {
                InstallSnapshotRequestProto snapshot = InstallSnapshotRequestProto.parseFrom(bytes);
                if (snapshot.hasNotification()) {
                    yield newRequest(MessageType.HEARTBEAT, snapshot.getLeaderTerm());
                }
                if (snapshot.getSnapshotChunk().getDone()) {
                    lastChunk = snapshot.getSnapshotChunk().getRequestIndex();
                }
                yield at(
                        newRequest(MessageType.SNAPSHOT, snapshot.getLeaderTerm()),
                        snapshot.getSnapshotChunk().getTermIndex());
            }
            default -> template;
        };
        messages.accept(request);
    }

    /** Decodes the next response. */
    public void response(ByteBuffer bytes) throws IOException {
        messages.accept(
                switch (template.type()) {
                    case VOTE -> {
                        RequestVoteReplyProto reply = RequestVoteReplyProto.parseFrom(bytes);
                        yield newResponse(
                                        request.type() == MessageType.VOTE
                                                ? MessageType.VOTE_RESPONSE
                                                : MessageType.PRE_VOTE_RESPONSE,
                                        reply.getTerm())
                                .withRejected(!reply.getServerReply().getSuccess());
                    }
                    case APPEND -> appended(AppendEntriesReplyProto.parseFrom(bytes));
                    case SNAPSHOT -> installed(InstallSnapshotReplyProto.parseFrom(bytes));
                    default -> {
                        ReadIndexReplyProto reply = ReadIndexReplyProto.parseFrom(bytes);
                        yield newResponse(MessageType.READ_INDEX_RESPONSE, 0)
                                .at(0, LogSegment.index(reply.getReadIndex()))
                                .withRequest(request.request())
                                .withRejected(!reply.getServerReply().getSuccess());
                    }
                });
    }

    /**
     * Only the response to the last chunk acknowledges a snapshot. A snapshot notification is decoded as a heartbeat,
     * and its response as an acknowledgement once the follower has installed the snapshot.
     */
    private RaftMessage installed(InstallSnapshotReplyProto reply) {
        InstallSnapshotResult result = reply.getResult();
        long term = Math.max(request.term(), reply.getTerm());
        boolean accepted = result == InstallSnapshotResult.SUCCESS
                || result == InstallSnapshotResult.ALREADY_INSTALLED
                || result == InstallSnapshotResult.SNAPSHOT_INSTALLED;
        if (request.type() == MessageType.HEARTBEAT) {
            return accepted
                    ? newResponse(MessageType.SNAPSHOT_RESPONSE, term).at(0, LogSegment.index(reply.getSnapshotIndex()))
                    : newResponse(MessageType.HEARTBEAT_RESPONSE, term).withRejected(true);
        }
        if (result == InstallSnapshotResult.SUCCESS && reply.getRequestIndex() != lastChunk) {
            return newResponse(MessageType.HEARTBEAT_RESPONSE, term);
        }
        return newResponse(MessageType.SNAPSHOT_RESPONSE, accepted ? request.term() : reply.getTerm())
                .at(request.logTerm(), request.index())
                .withRejected(!accepted);
    }

    private RaftMessage vote(RequestVoteRequestProto vote) {
        RaftMessage message =
                newRequest(vote.getPreVote() ? MessageType.PRE_VOTE : MessageType.VOTE, vote.getCandidateTerm());
        TermIndexProto last = vote.getCandidateLastEntry();
        // Ratis encodes an empty log as index 0 of term 0.
        return last.getTerm() == 0 ? message.at(0, 0) : at(message, last);
    }

    private RaftMessage append(AppendEntriesRequestProto append) {
        appendTerms.put(
                new AppendId(append.getServerRequest().getCallId(), append.getEntriesCount() == 0),
                append.getLeaderTerm());
        if (appendTerms.size() > MAX_PENDING_APPENDS) {
            appendTerms.remove(appendTerms.keySet().iterator().next());
        }
        List<LogEntry> entries = append.getEntriesList().stream()
                .map(entry -> LogSegment.entry(entry, ids))
                .toList();
        RaftMessage message = newRequest(MessageType.APPEND, append.getLeaderTerm())
                .withEntries(entries)
                .withCommit(LogSegment.index(append.getLeaderCommit()));
        if (append.hasPreviousLog()) {
            return at(message, append.getPreviousLog());
        }
        // Ratis leaves out a previous entry that the leader has compacted.
        return message.at(0, entries.isEmpty() ? 0 : entries.get(0).index() - 1);
    }

    private RaftMessage appended(AppendEntriesReplyProto reply) throws IOException {
        Long requestTerm =
                appendTerms.remove(new AppendId(reply.getServerReply().getCallId(), reply.getIsHearbeat()));
        if (requestTerm == null) {
            throw new IOException(template.to() + " responded to an unknown append");
        }
        boolean accepted = reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
        // The reply carries the term that the follower had before the request.
        // An acknowledgement belongs to the log of the request's term. A heartbeat confirms no leader of an earlier
        // term.
        long term = accepted && !reply.getIsHearbeat() ? requestTerm : Math.max(requestTerm, reply.getTerm());
        return newResponse(reply.getIsHearbeat() ? MessageType.HEARTBEAT_RESPONSE : MessageType.APPEND_RESPONSE, term)
                .at(0, accepted ? LogSegment.index(reply.getMatchIndex()) : 0)
                .withCommit(LogSegment.index(reply.getFollowerCommit()))
                .withRejected(!accepted);
    }

    private RaftMessage newRequest(MessageType type, long term) {
        return RaftMessage.of(type, template.from(), template.to(), term);
    }

    private RaftMessage newResponse(MessageType type, long term) {
        return RaftMessage.of(type, template.to(), template.from(), term);
    }

    private static RaftMessage at(RaftMessage message, TermIndexProto entry) {
        return message.at(entry.getTerm(), LogSegment.index(entry.getIndex()));
    }
}
