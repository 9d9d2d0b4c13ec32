package io.schism.wire.spi.ratis;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.nemesis.control.Node;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes the Raft messages and files of one Ratis cluster. Every log index is one higher than in Ratis' own logs. */
public final class RatisDecoder implements WireProtocol.Decoder {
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

    /** Captures the directory of a group, which is named after the group's UUID. */
    private static final Pattern FILES = Pattern.compile("(?:.*/)?([^/]+)/current/(?:log_.*|raft-meta\\.tmp)");

    private static final String METADATA = "/current/raft-meta.tmp";

    private final UnaryOperator<String> names;
    private long reads;

    /** Creates a decoder that applies {@code names} to the peer IDs in configurations and votes. */
    public RatisDecoder(UnaryOperator<String> names) {
        this.names = names;
    }

    /** Converts an index of Ratis, which counts from 0, to one that counts from 1. */
    public static long index(long ratisIndex) {
        return ratisIndex + 1;
    }

    /** Returns the name of the member that has a peer ID. */
    public String name(String peerId) {
        return names.apply(peerId);
    }

    @Override
    public WireProtocol.ConnectionDecoder connection(Node client, Node server, WireProtocol.Sink sink) {
        return new GrpcConnection(path -> call(path, client.name(), server.name(), () -> ++reads, sink));
    }

    /**
     * Returns the decoder of one gRPC call, or empty if no rule concerns its method.
     *
     * @param readId supplies a number for a ReadIndex request that is unique for the client
     */
    public Optional<ServerCall> call(
            String path, String client, String server, LongSupplier readId, WireProtocol.Sink sink) {
        return Optional.ofNullable(METHODS.get(path))
                .map(type -> RaftMessage.of(type, client, server, 0)
                        .withRequest(type == MessageType.READ_INDEX ? readId.getAsLong() : 0))
                .map(template -> new ServerCall(template, names, sink));
    }

    @Override
    public Quorums quorums() {
        return Quorums.majorities(Quorums.Changes.JOINT);
    }

    @Override
    public Pattern files() {
        return FILES;
    }

    @Override
    public String group(String path) {
        Matcher file = FILES.matcher(path);
        return file.matches() ? file.group(1) : "";
    }

    @Override
    public FileDecoder file(Node node, String path, FileContent content) {
        return path.endsWith(METADATA) ? new MetadataFile(content, names) : new LogSegment(content, names);
    }
}
