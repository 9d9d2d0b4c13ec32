package io.schism.kraft.internal.wire;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.Dialect;
import io.schism.checkers.raft.Quorums;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.nemesis.control.Node;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** KRaft over Kafka's protocol. A term is an epoch, and a log index is an offset plus one. */
public final class KraftProtocol implements WireProtocol {
    private static final Dialect DIALECT = new Dialect(
            true,
            Stream.of(
                            // Only the response to a fetch has a high watermark, and that compares the logs.
                            RaftRule.HEARTBEAT_COMMIT_MATCHED,
                            // The voters change one at a time.
                            RaftRule.JOINT_CONSENSUS,
                            RaftRule.CHANGE_FROM_LATEST,
                            // Only the leader reports its voters.
                            RaftRule.CONFIGURATION_MATCHES,
                            // A follower rejects no append, and an older fetch can be seen after a newer one.
                            RaftRule.ACK_KEPT,
                            // There is no read index.
                            RaftRule.READ_INDEX_CURRENT,
                            RaftRule.READ_INDEX_CONFIRMED,
                            RaftRule.READ_INDEX_IN_OWN_TERM)
                    .map(RaftRule::id)
                    .toList());

    /** An API key, its version, a correlation ID and the length of the client ID. */
    private static final int MIN_HEADER_BYTES = 10;

    /** Kafka's default for {@code socket.request.max.bytes}. Text and TLS records read as more. */
    private static final int MAX_REQUEST_BYTES = 100 << 20;

    private final Supplier<QuorumCodec> codec;

    /** Creates the protocol. The codec is asked for only when there are bytes to decode. */
    public KraftProtocol(Supplier<QuorumCodec> codec) {
        this.codec = codec;
    }

    @Override
    public String id() {
        return "kraft";
    }

    @Override
    public String name() {
        return "KRaft";
    }

    @Override
    public boolean matches(byte[] opening) {
        ByteBuffer bytes = ByteBuffer.wrap(opening);
        int length = bytes.getInt();
        short apiKey = bytes.getShort();
        short version = bytes.getShort();
        int correlationId = bytes.getInt();
        short clientIdLength = bytes.getShort();
        return length >= MIN_HEADER_BYTES + Math.max(0, clientIdLength)
                && length <= MAX_REQUEST_BYTES
                && apiKey >= 0
                && version >= 0
                && correlationId >= 0
                && clientIdLength >= -1;
    }

    @Override
    public Decoder decoder() {
        return new Decoder() {
            @Override
            public Quorums quorums() {
                return Quorums.majorities(Quorums.Changes.ON_APPEND);
            }

            @Override
            public Dialect dialect() {
                return DIALECT;
            }

            @Override
            public ConnectionDecoder connection(Node client, Node server, Sink sink) {
                return new QuorumConnection(codec.get(), client.name(), server.name(), sink);
            }

            @Override
            public Pattern files() {
                return MetadataFiles.PATHS;
            }

            @Override
            public FileDecoder file(Node node, String path, FileContent content) {
                return MetadataFiles.decoder(codec.get(), path, content);
            }
        };
    }
}
