package io.schism.wire.spi.etcd;

import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.nemesis.control.Node;
import io.schism.wire.internal.ProtoFields;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;

/** Converts the messages of etcd's {@code raft.proto}, and names the members of one cluster. Not thread-safe. */
public final class RaftPb {
    static final long MSG_APP = 3;

    private static final Map<Long, MessageType> TYPES = Map.ofEntries(
            Map.entry(MSG_APP, MessageType.APPEND),
            Map.entry(4L, MessageType.APPEND_RESPONSE),
            Map.entry(5L, MessageType.VOTE),
            Map.entry(6L, MessageType.VOTE_RESPONSE),
            Map.entry(7L, MessageType.SNAPSHOT),
            Map.entry(8L, MessageType.HEARTBEAT),
            Map.entry(9L, MessageType.HEARTBEAT_RESPONSE),
            Map.entry(15L, MessageType.READ_INDEX),
            Map.entry(16L, MessageType.READ_INDEX_RESPONSE),
            Map.entry(17L, MessageType.PRE_VOTE),
            Map.entry(18L, MessageType.PRE_VOTE_RESPONSE));

    /** The other types that cross the network. */
    private static final Map<Long, String> OTHER_KINDS = Map.of(2L, "propose", 13L, "transfer", 14L, "timeout-now");

    // Fields of Message
    static final int TYPE = 1;
    static final int TO = 2;
    static final int FROM = 3;
    static final int TERM = 4;
    static final int LOG_TERM = 5;
    static final int INDEX = 6;
    static final int ENTRIES = 7;
    static final int COMMIT = 8;
    private static final int SNAPSHOT = 9;
    private static final int REJECT = 10;
    private static final int CONTEXT = 12;

    private static final int ENTRY_DATA = 4;
    private static final int ENTRY_CONF_CHANGE = 1;
    private static final int ADD_NODE = 0;
    private static final int REMOVE_NODE = 1;

    private final Map<Long, String> names = new HashMap<>();
    private final Map<Node, String> running = new HashMap<>();

    private final Function<String, Optional<Node>> addedNodes;

    /** Creates the converter. {@code addedNodes} finds the node, if it can, in the JSON that describes a new member. */
    public RaftPb(Function<String, Optional<Node>> addedNodes) {
        this.addedNodes = addedNodes;
    }

    /** Returns the name of a message's type, or empty for a keep-alive. */
    public static Optional<String> kind(ByteBuffer bytes) throws IOException {
        ProtoFields fields = new ProtoFields(bytes);
        long number = fields.number(TYPE);
        MessageType type = TYPES.get(number);
        return fields.number(TO) == 0
                ? Optional.empty()
                : Optional.of(type == null ? OTHER_KINDS.getOrDefault(number, "other") : type.id());
    }

    /** Returns the ID of the member that has the node's name, or 0. */
    public long id(Node node) {
        return names.entrySet().stream()
                .filter(named -> named.getValue().equals(node.name()))
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    /** Notes which member runs on a node. */
    public void identify(Node node, long id) {
        running.put(node, nameAt(node, id));
    }

    String member(Node node) {
        return running.getOrDefault(node, node.name());
    }

    /** The first member of a node gets the node's name. Later ones appear in the log first, and keep their IDs. */
    public String nameAt(Node node, long id) {
        if (!names.containsKey(id) && !names.containsValue(node.name())) {
            names.put(id, node.name());
        }
        return name(id);
    }

    private String name(long id) {
        return names.computeIfAbsent(id, Long::toHexString);
    }

    /** Returns the message, or empty for a keep-alive and for the types that no rule needs. */
    public Optional<RaftMessage> message(ByteBuffer bytes, Node receiver) throws IOException {
        ProtoFields fields = new ProtoFields(bytes);
        MessageType type = TYPES.get(fields.number(TYPE));
        if (type == null || fields.number(TO) == 0) {
            return Optional.empty();
        }
        RaftMessage message = new RaftMessage(
                type,
                name(fields.number(FROM)),
                nameAt(receiver, fields.number(TO)),
                fields.number(TERM),
                fields.number(INDEX),
                fields.number(LOG_TERM),
                fields.number(COMMIT),
                fields.number(REJECT) != 0,
                List.of(),
                0);
        return Optional.of(
                switch (type) {
                    case APPEND -> {
                        List<LogEntry> entries = new ArrayList<>();
                        for (ProtoFields entry : fields.messages(ENTRIES)) {
                            entries.add(entry(entry));
                        }
                        yield message.withEntries(entries);
                    }
                    case SNAPSHOT -> {
                        ProtoFields metadata = fields.message(SNAPSHOT).message(2);
                        long index = metadata.number(2);
                        long term = metadata.number(3);
                        yield message.at(term, index).withCommit(index);
                    }
                    case READ_INDEX, READ_INDEX_RESPONSE ->
                        message.withRequest(request(fields.message(ENTRIES).bytes(ENTRY_DATA)));
                    case HEARTBEAT -> message.withRequest(request(fields.bytes(CONTEXT)));
                    default -> message;
                });
    }

    LogEntry entry(ProtoFields entry) throws IOException {
        long type = entry.number(1);
        long term = entry.number(2);
        long index = entry.number(3);
        if (type > ENTRY_CONF_CHANGE) {
            throw new IOException("entry type " + type + " is not supported");
        }
        // Term 1 holds the initial configuration.
        Change change = type == ENTRY_CONF_CHANGE && term > 1 ? change(entry.message(ENTRY_DATA)) : null;
        return new LogEntry(term, index, digest(entry.bytes(ENTRY_DATA)) + type, change);
    }

    private Change change(ProtoFields change) {
        long type = change.number(2);
        long id = change.number(3);
        Optional<Node> added =
                addedNodes.apply(StandardCharsets.UTF_8.decode(change.bytes(4)).toString());
        List<String> member = List.of(added.map(node -> nameAt(node, id)).orElseGet(() -> name(id)));
        return new Change(
                type == ADD_NODE ? member : List.of(), type == REMOVE_NODE ? member : List.of(), List.of(), List.of());
    }

    HardState state(ProtoFields state) {
        long term = state.number(1);
        long vote = state.number(2);
        long commit = state.number(3);
        // A restored log has a vote for a member that may not have shown its node yet, so this must not fix its name.
        return new HardState(term, vote == 0 ? "" : names.getOrDefault(vote, Long.toHexString(vote)), commit);
    }

    /** Returns the number of a ReadIndex request, or 0 if there are no bytes. */
    private static long request(ByteBuffer id) {
        return id.remaining() == Long.BYTES ? id.getLong() : digest(id);
    }

    private static long digest(ByteBuffer payload) {
        CRC32C checksum = new CRC32C();
        checksum.update(payload);
        return checksum.getValue();
    }
}
