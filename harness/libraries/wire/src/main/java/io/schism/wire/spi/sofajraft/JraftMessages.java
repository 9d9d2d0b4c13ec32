package io.schism.wire.spi.sofajraft;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.wire.internal.ProtoFields;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Decodes the protobuf messages of SOFAJRaft, whatever transport carries them. The field numbers are those of {@code
 * rpc.proto} and {@code raft.proto} in {@code jraft-core}. Thread-safe.
 */
public final class JraftMessages {
    /** Leaves the package open, because a product may have relocated SOFAJRaft. */
    private static final Pattern CLASS_NAME = Pattern.compile(
            "\\.RpcRequests\\$((?:RequestVote|AppendEntries|InstallSnapshot|ReadIndex)(?:Request|Response))$");

    /** A peer ID is {@code host:port[:index[:priority]]}. Only the address and the index identify a member. */
    private static final Pattern ID_FORMAT = Pattern.compile("^((?:\\[.*]|[^:]*):\\d+)(?::0?|(:\\d+))(?::-?\\d+)?$");

    private static final int GROUP_ID = 1;
    private static final int SERVER_ID = 2;
    private static final int PEER_ID = 3;
    private static final int TERM = 4;
    private static final int LOG_TERM = 5;
    private static final int LOG_INDEX = 6;
    private static final int ERROR_RESPONSE = 99;
    private static final int CONFIGURATION_ENTRY = 3;
    private static final int READ_ONLY_SAFE = 0;

    /** Numbers the ReadIndex requests, which have no ID that stays unique across restarts. */
    private static final AtomicLong READS = new AtomicLong();

    private JraftMessages() {}

    /**
     * A request between two members of a group.
     *
     * @param senderId the peer ID of the sender, or empty if the request does not reveal it
     * @param receiverId the peer ID of the receiver
     */
    public record Request(String group, Optional<String> senderId, String receiverId, RaftMessage message) {}

    /** Returns whether requests or responses of a Java class can concern a rule of Raft. */
    public static boolean isRaftMessage(String className) {
        return !simpleName(className).isEmpty();
    }

    private static String simpleName(String className) {
        Matcher matcher = CLASS_NAME.matcher(className);
        return matcher.find() ? matcher.group(1) : "";
    }

    /**
     * Decodes a request, or returns empty if no rule concerns it.
     *
     * @param from the name of the sender
     * @param to the name of the receiver
     * @param members maps the peer IDs in configuration entries to names
     * @throws IOException if the bytes are malformed
     */
    public static Optional<Request> request(
            String className, ByteBuffer bytes, String from, String to, UnaryOperator<String> members)
            throws IOException {
        String name = simpleName(className);
        if (!name.endsWith("Request")) {
            return Optional.empty();
        }
        ProtoFields fields = new ProtoFields(bytes);
        if (name.equals("ReadIndexRequest")) {
            return readIndex(fields, from, to);
        }
        long term = fields.number(TERM);
        RaftMessage message = switch (name) {
            case "RequestVoteRequest" -> {
                boolean preVote = fields.flag(7);
                yield RaftMessage.of(preVote ? MessageType.PRE_VOTE : MessageType.VOTE, from, to, term)
                        .at(fields.number(LOG_TERM), fields.number(LOG_INDEX));
            }
            // A follower compares logs even for a heartbeat, which is therefore an append without entries.
            case "AppendEntriesRequest" ->
                RaftMessage.of(MessageType.APPEND, from, to, term)
                        .at(fields.number(LOG_TERM), fields.number(LOG_INDEX))
                        .withEntries(entries(fields, members))
                        .withCommit(fields.number(8));
            default -> {
                ProtoFields meta = fields.message(5);
                yield RaftMessage.of(MessageType.SNAPSHOT, from, to, term).at(meta.number(2), meta.number(1));
            }
        };
        return Optional.of(new Request(
                fields.text(GROUP_ID),
                Optional.of(peerId(fields.bytes(SERVER_ID))),
                peerId(fields.bytes(PEER_ID)),
                message));
    }

    /**
     * A leader may serve a read from its lease, without asking a quorum, unless the request demands that. A follower
     * forwards a request with the ID of the member that it came from.
     */
    private static Optional<Request> readIndex(ProtoFields fields, String from, String to) {
        int readOnlyOptions = 5;
        if (!fields.has(readOnlyOptions) || fields.number(readOnlyOptions) != READ_ONLY_SAFE) {
            return Optional.empty();
        }
        RaftMessage message =
                RaftMessage.of(MessageType.READ_INDEX, from, to, 0).withRequest(READS.incrementAndGet());
        return Optional.of(new Request(fields.text(GROUP_ID), Optional.empty(), peerId(fields.bytes(4)), message));
    }

    /** The payloads of all entries follow each other in one field. */
    private static List<LogEntry> entries(ProtoFields append, UnaryOperator<String> members) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        ByteBuffer payloads = append.bytes(9);
        long index = append.number(LOG_INDEX);
        for (ProtoFields meta : append.messages(7)) {
            ByteBuffer payload = FrameBuffer.take(payloads, meta.number(4));
            if (payload == null) {
                throw new ProtocolException("an AppendEntries request lacks the data of entry " + (index + 1));
            }
            CRC32C digest = new CRC32C();
            digest.update(payload);
            // Learners have fields of their own.
            Change change = meta.number(2) == CONFIGURATION_ENTRY
                    ? new Change(List.of(), List.of(), names(meta.values(3), members), names(meta.values(5), members))
                    : null;
            entries.add(new LogEntry(meta.number(1), ++index, digest.getValue(), change));
        }
        return entries;
    }

    /**
     * Decodes the response to a request, or returns empty if it reports an error, which has no term.
     *
     * @throws IOException if the bytes are malformed
     */
    public static Optional<RaftMessage> response(String className, ByteBuffer bytes, RaftMessage request)
            throws IOException {
        if (!simpleName(className).endsWith("Response")) {
            return Optional.empty();
        }
        ProtoFields fields = new ProtoFields(bytes);
        if (fields.message(ERROR_RESPONSE).number(1) != 0) {
            return Optional.empty();
        }
        boolean rejected = !fields.flag(2);
        long term = rejected ? Math.max(request.term(), fields.number(1)) : request.term();
        RaftMessage response = switch (request.type()) {
            case PRE_VOTE -> reply(request, MessageType.PRE_VOTE_RESPONSE, fields.number(1));
            case VOTE -> reply(request, MessageType.VOTE_RESPONSE, term);
            case APPEND -> rejected ? rejection(request, fields, term) : acknowledgement(request);
            case SNAPSHOT -> reply(request, MessageType.SNAPSHOT_RESPONSE, term).at(0, request.index());
            default ->
                reply(request, MessageType.READ_INDEX_RESPONSE, 0)
                        .at(0, fields.number(1))
                        .withRequest(request.request());
        };
        return Optional.of(response.withRejected(rejected));
    }

    /** A follower responds to an append without entries at once, although its log may not be synced that far. */
    private static RaftMessage acknowledgement(RaftMessage append) {
        return append.entries().isEmpty()
                ? reply(append, MessageType.HEARTBEAT_RESPONSE, append.term())
                : reply(append, MessageType.APPEND_RESPONSE, append.term())
                        .at(0, append.index() + append.entries().size());
    }

    /**
     * A follower also rejects an append whose preceding entry it has compacted. Only a log that ends before that entry
     * shows that the follower lacks one.
     */
    private static RaftMessage rejection(RaftMessage append, ProtoFields response, long term) {
        int lastLogIndex = 3;
        boolean tooShort = response.has(lastLogIndex) && response.number(lastLogIndex) < append.index();
        return reply(append, MessageType.APPEND_RESPONSE, term).at(0, tooShort ? response.number(lastLogIndex) + 1 : 0);
    }

    private static RaftMessage reply(RaftMessage request, MessageType type, long term) {
        return RaftMessage.of(type, request.to(), request.from(), term);
    }

    private static List<String> names(List<ByteBuffer> ids, UnaryOperator<String> members) {
        return ids.stream().map(JraftMessages::peerId).map(members).toList();
    }

    private static String peerId(ByteBuffer bytes) {
        return ID_FORMAT.matcher(StandardCharsets.UTF_8.decode(bytes)).replaceFirst("$1$2");
    }
}
