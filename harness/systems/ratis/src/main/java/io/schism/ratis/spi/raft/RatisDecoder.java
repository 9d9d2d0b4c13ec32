package io.schism.ratis.spi.raft;

import io.schism.api.system.RaftProtocol;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.nemesis.control.Node;
import io.schism.ratis.spi.store.Reply;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;

/** Decodes the Raft messages and files of one Ratis cluster. Every log index is one higher than in Ratis' own logs. */
public final class RatisDecoder implements RaftProtocol.Decoder {
    /** The prefix of the paths of all calls between servers. */
    public static final String SERVICE = "/ratis.grpc.RaftServerProtocolService/";

    private static final Map<String, MessageType> METHODS = Map.of(
            SERVICE + "requestVote",
            MessageType.VOTE,
            SERVICE + "appendEntries",
            MessageType.APPEND,
            SERVICE + "installSnapshot",
            MessageType.SNAPSHOT,
            SERVICE + "readIndex",
            MessageType.READ_INDEX);
    private static final String METADATA = "/current/raft-meta.tmp";

    private final PeerIds ids;
    private long reads;

    public RatisDecoder(PeerIds ids) {
        this.ids = ids;
    }

    /** Returns the name of the node to which a request is addressed. */
    public String receiver(RaftRpcRequestProto header) {
        return ids.name(header.getReplyId().toStringUtf8());
    }

    @Override
    public RaftProtocol.ConnectionDecoder connection(Node client, Node server, Consumer<RaftMessage> messages) {
        return new GrpcConnection(path -> call(path, client.name(), server.name(), () -> ++reads, messages));
    }

    /**
     * Returns the decoder of one gRPC call, or empty if no rule concerns its method.
     *
     * @param readId supplies a number for a ReadIndex request that is unique for the client
     */
    public Optional<ServerCall> call(
            String path, String client, String server, LongSupplier readId, Consumer<RaftMessage> messages) {
        return Optional.ofNullable(METHODS.get(path))
                .map(type -> RaftMessage.of(type, client, server, 0)
                        .withRequest(type == MessageType.READ_INDEX ? readId.getAsLong() : 0))
                .map(template -> new ServerCall(template, ids, messages));
    }

    /** Converts a node's configuration, unless the node is new: it has no members and has applied nothing. */
    public static Optional<Configured> configured(long time, String member, Reply.MemberList latest) {
        return latest.applied() < 0 && latest.members().isEmpty()
                ? Optional.empty()
                : Optional.of(new Configured(
                        time,
                        member,
                        LogSegment.index(latest.applied()),
                        LogSegment.index(latest.index()),
                        latest.members(),
                        latest.oldMembers()));
    }

    @Override
    public Quorums quorums() {
        return Quorums.majorities(Quorums.Changes.JOINT);
    }

    @Override
    public Pattern files() {
        return Pattern.compile("[^/]+/current/(log_.*|raft-meta\\.tmp)");
    }

    @Override
    public RaftProtocol.FileDecoder file(Node node, String path, RaftProtocol.FileContent content) {
        return path.endsWith(METADATA) ? new MetadataFile(content, ids) : new LogSegment(content, ids);
    }
}
