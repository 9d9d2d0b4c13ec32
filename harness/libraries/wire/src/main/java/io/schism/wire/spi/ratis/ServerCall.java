package io.schism.wire.spi.ratis;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.wire.internal.ProtoFields;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * Decodes one call of {@code RaftServerProtocolService}, whose messages are defined in Ratis' {@code Raft.proto}. A
 * response can only be understood with its request.
 */
public final class ServerCall {
    private static final int MAX_PENDING_APPENDS = 1 << 16;

    // Fields of every request and reply
    private static final int HEADER = 1;
    private static final int TERM = 2;

    // Fields of RaftRpcRequestProto and RaftRpcReplyProto
    private static final int REQUESTOR_ID = 1;
    private static final int REPLY_ID = 2;
    private static final int GROUP_ID = 3;
    private static final int CALL_ID = 4;
    private static final int SUCCEEDED = 15;

    // Fields of RequestVoteRequestProto
    private static final int LAST_ENTRY = 3;
    private static final int PRE_VOTE = 4;

    // Fields of AppendEntriesRequestProto and AppendEntriesReplyProto
    private static final int PREVIOUS_LOG = 3;
    private static final int ENTRIES = 4;
    private static final int LEADER_COMMIT = 5;
    private static final int APPEND_RESULT = 4;
    private static final int FOLLOWER_COMMIT = 5;
    private static final int MATCH_INDEX = 6;
    private static final int IS_HEARTBEAT = 7;

    // Fields of InstallSnapshotRequestProto, its chunk, and InstallSnapshotReplyProto
    private static final int CHUNK = 3;
    private static final int NOTIFICATION = 4;
    private static final int CHUNK_NUMBER = 2;
    private static final int CHUNK_TERM_INDEX = 4;
    private static final int CHUNK_IS_LAST = 7;
    private static final int INSTALL_RESULT = 3;
    private static final int REPLIED_CHUNK = 4;
    private static final int SNAPSHOT_INDEX = 5;

    // Field of ReadIndexReplyProto
    private static final int READ_INDEX = 2;

    // Values of AppendResult and InstallSnapshotResult
    private static final int SUCCESS = 0;
    private static final int ALREADY_INSTALLED = 3;
    private static final int SNAPSHOT_INSTALLED = 5;

    private final WireProtocol.Sink sink;
    private final RaftMessage template;
    private final UnaryOperator<String> names;
    private final Map<AppendId, Long> appendTerms = new LinkedHashMap<>();
    private RaftMessage request;

    /** Ratis opens a call for one group, and names it in each request. */
    private String group = "";

    /** The number of the snapshot's last chunk, once that has been sent. */
    private long lastChunk = -1;

    private record AppendId(long call, boolean heartbeat) {}

    /**
     * Creates the decoder.
     *
     * @param template the type, sender and receiver of the call's requests
     */
    ServerCall(RaftMessage template, UnaryOperator<String> names, WireProtocol.Sink sink) {
        this.names = names;
        this.template = template;
        this.request = template;
        this.sink = sink;
    }

    /** Decodes the next request. */
    public void request(ByteBuffer bytes) throws IOException {
        ProtoFields fields = new ProtoFields(bytes);
        ProtoFields header = fields.message(HEADER);
        if (group.isEmpty()) {
            group = group(header.message(GROUP_ID).bytes(1));
            sink.identify(group, header.text(REQUESTOR_ID), template.from());
            sink.identify(group, header.text(REPLY_ID), template.to());
        }
        request = switch (template.type()) {
            case VOTE -> vote(fields);
            case APPEND -> append(fields, header.number(CALL_ID));
            case SNAPSHOT -> install(fields);
            default -> template;
        };
        sink.message(group, request);
    }

    private static String group(ByteBuffer id) {
        return id.remaining() == 2 * Long.BYTES ? new UUID(id.getLong(), id.getLong()).toString() : "";
    }

    /** Decodes the next response. */
    public void response(ByteBuffer bytes) throws IOException {
        ProtoFields reply = new ProtoFields(bytes);
        ProtoFields header = reply.message(HEADER);
        RaftMessage response = switch (template.type()) {
            case VOTE ->
                newResponse(
                                request.type() == MessageType.VOTE
                                        ? MessageType.VOTE_RESPONSE
                                        : MessageType.PRE_VOTE_RESPONSE,
                                reply.number(TERM))
                        .withRejected(!header.flag(SUCCEEDED));
            case APPEND -> appended(reply, header.number(CALL_ID));
            case SNAPSHOT -> installed(reply);
            default ->
                newResponse(MessageType.READ_INDEX_RESPONSE, 0)
                        .at(0, RatisDecoder.index(reply.number(READ_INDEX)))
                        .withRequest(request.request())
                        .withRejected(!header.flag(SUCCEEDED));
        };
        sink.message(group, response);
    }

    private RaftMessage vote(ProtoFields vote) throws IOException {
        RaftMessage message =
                newRequest(vote.flag(PRE_VOTE) ? MessageType.PRE_VOTE : MessageType.VOTE, vote.number(TERM));
        RaftMessage positioned = at(message, vote.message(LAST_ENTRY));
        // Ratis encodes an empty log as index 0 of term 0.
        return positioned.logTerm() == 0 ? message.at(0, 0) : positioned;
    }

    private RaftMessage append(ProtoFields append, long call) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        for (ProtoFields entry : append.messages(ENTRIES)) {
            entries.add(LogSegment.entry(entry, names));
        }
        appendTerms.put(new AppendId(call, entries.isEmpty()), append.number(TERM));
        if (appendTerms.size() > MAX_PENDING_APPENDS) {
            appendTerms.remove(appendTerms.keySet().iterator().next());
        }
        RaftMessage message = newRequest(MessageType.APPEND, append.number(TERM))
                .withEntries(entries)
                .withCommit(RatisDecoder.index(append.number(LEADER_COMMIT)));
        if (append.has(PREVIOUS_LOG)) {
            return at(message, append.message(PREVIOUS_LOG));
        }
        // Ratis leaves out a previous entry that the leader has compacted.
        return message.at(0, entries.isEmpty() ? 0 : entries.get(0).index() - 1);
    }

    private RaftMessage appended(ProtoFields reply, long call) throws IOException {
        boolean heartbeat = reply.flag(IS_HEARTBEAT);
        Long requestTerm = appendTerms.remove(new AppendId(call, heartbeat));
        if (requestTerm == null) {
            throw new IOException(template.to() + " responded to an unknown append");
        }
        boolean accepted = reply.number(APPEND_RESULT) == SUCCESS;
        // The reply carries the term that the follower had before the request.
        // An acknowledgement belongs to the log of the request's term. A heartbeat confirms no leader of an earlier
        // term.
        long term = accepted && !heartbeat ? requestTerm : Math.max(requestTerm, reply.number(TERM));
        return newResponse(heartbeat ? MessageType.HEARTBEAT_RESPONSE : MessageType.APPEND_RESPONSE, term)
                .at(0, accepted ? RatisDecoder.index(reply.number(MATCH_INDEX)) : 0)
                .withCommit(RatisDecoder.index(reply.number(FOLLOWER_COMMIT)))
                .withRejected(!accepted);
    }

    private RaftMessage install(ProtoFields snapshot) throws IOException {
        if (snapshot.has(NOTIFICATION)) {
            return newRequest(MessageType.HEARTBEAT, snapshot.number(TERM));
        }
        ProtoFields chunk = snapshot.message(CHUNK);
        if (chunk.flag(CHUNK_IS_LAST)) {
            lastChunk = chunk.number(CHUNK_NUMBER);
        }
        return at(newRequest(MessageType.SNAPSHOT, snapshot.number(TERM)), chunk.message(CHUNK_TERM_INDEX));
    }

    /**
     * Only the response to the last chunk acknowledges a snapshot. A snapshot notification is decoded as a heartbeat,
     * and its response as an acknowledgement once the follower has installed the snapshot.
     */
    private RaftMessage installed(ProtoFields reply) {
        long result = reply.number(INSTALL_RESULT);
        long term = Math.max(request.term(), reply.number(TERM));
        boolean accepted = result == SUCCESS || result == ALREADY_INSTALLED || result == SNAPSHOT_INSTALLED;
        if (request.type() == MessageType.HEARTBEAT) {
            return accepted
                    ? newResponse(MessageType.SNAPSHOT_RESPONSE, term)
                            .at(0, RatisDecoder.index(reply.number(SNAPSHOT_INDEX)))
                    : newResponse(MessageType.HEARTBEAT_RESPONSE, term).withRejected(true);
        }
        if (result == SUCCESS && reply.number(REPLIED_CHUNK) != lastChunk) {
            return newResponse(MessageType.HEARTBEAT_RESPONSE, term);
        }
        return newResponse(MessageType.SNAPSHOT_RESPONSE, accepted ? request.term() : reply.number(TERM))
                .at(request.logTerm(), request.index())
                .withRejected(!accepted);
    }

    private RaftMessage newRequest(MessageType type, long term) {
        return RaftMessage.of(type, template.from(), template.to(), term);
    }

    private RaftMessage newResponse(MessageType type, long term) {
        return RaftMessage.of(type, template.to(), template.from(), term);
    }

    /** Positions a message at a {@code TermIndexProto}. */
    private static RaftMessage at(RaftMessage message, ProtoFields termIndex) {
        long term = termIndex.number(1);
        long index = termIndex.number(2);
        return message.at(term, RatisDecoder.index(index));
    }
}
