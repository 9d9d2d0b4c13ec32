package io.schism.wire.spi.etcd;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.Quorums;
import io.schism.nemesis.control.Node;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decodes the Raft messages and log records of one etcd cluster. */
public final class EtcdDecoder implements WireProtocol.Decoder {
    /** The directory and each segment are first written under temporary names. */
    private static final Pattern FILES = Pattern.compile("(.*/)?member/wal.*\\.(wal|tmp)");

    private final RaftPb raft;

    /** How many directories lie between the data directory and the outermost WAL so far. */
    private long walDepth = Long.MAX_VALUE;

    /** Creates a decoder that learns the names of members from their connections. */
    public EtcdDecoder() {
        this(new RaftPb(description -> Optional.empty()));
    }

    /** Creates a decoder that shares the names of members with the caller. */
    public EtcdDecoder(RaftPb raft) {
        this.raft = raft;
    }

    @Override
    public Quorums quorums() {
        return Quorums.majorities(Quorums.Changes.ON_APPLY);
    }

    @Override
    public String member(Node node) {
        return raft.member(node);
    }

    @Override
    public WireProtocol.ConnectionDecoder connection(Node client, Node server, WireProtocol.Sink sink) {
        return new RaftHttpConnection(raft, client, server, message -> sink.message("", message));
    }

    @Override
    public boolean announcesVoters() {
        return false;
    }

    @Override
    public Pattern files() {
        return FILES;
    }

    /**
     * A product may keep the WAL in a subdirectory. One that lies deeper than another, such as that of a restored
     * backup, is not the member's.
     */
    @Override
    public FileDecoder file(Node node, String path, RaftDecoder.FileContent content) {
        long depth = path.substring(0, Math.max(0, path.lastIndexOf("member/wal")))
                .chars()
                .filter(character -> character == '/')
                .count();
        walDepth = Math.min(walDepth, depth);
        return depth == walDepth ? new WalSegment(raft, node, content) : (offset, bytes) -> {};
    }
}
