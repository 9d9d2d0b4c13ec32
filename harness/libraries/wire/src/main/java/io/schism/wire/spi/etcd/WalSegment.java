package io.schism.wire.spi.etcd;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.api.system.RaftDecoder;
import io.schism.nemesis.control.Node;
import io.schism.wire.internal.ProtoFields;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Decodes the writes to one segment of etcd's write-ahead log. */
final class WalSegment implements RaftDecoder.FileDecoder {
    private static final int METADATA = 1;
    private static final int ENTRY = 2;
    private static final int STATE = 3;
    private static final int CHECKSUM = 4;
    private static final int SNAPSHOT = 5;
    private static final int LENGTH_BITS = 56;

    private final RaftPb raft;
    private final Node node;
    private final RaftDecoder.FileContent content;
    private final FrameBuffer frames = new FrameBuffer(this::record);
    private long end;

    WalSegment(RaftPb raft, Node node, RaftDecoder.FileContent content) {
        this.raft = raft;
        this.node = node;
        this.content = content;
    }

    @Override
    public void write(long offset, byte[] bytes) throws IOException {
        if (offset != end && !frames.isEmpty()) {
            throw new IOException(node + " did not write its WAL in order");
        }
        end = offset + bytes.length;
        frames.add(ByteBuffer.wrap(bytes));
    }

    /**
     * Consumes a frame and returns its record, or null if it is incomplete. A record follows its little-endian length,
     * whose top byte holds the number of padding bytes. Preallocated space reads as empty records.
     */
    private static @Nullable ByteBuffer takeRecord(ByteBuffer bytes) throws IOException {
        if (bytes.remaining() < Long.BYTES) {
            return null;
        }
        long header = Long.reverseBytes(bytes.getLong());
        ByteBuffer record = FrameBuffer.take(bytes, header & ((1L << LENGTH_BITS) - 1));
        return record == null || FrameBuffer.take(bytes, (header >>> LENGTH_BITS) & 7) == null ? null : record;
    }

    private boolean record(ByteBuffer bytes) throws IOException {
        ByteBuffer frame = takeRecord(bytes);
        if (frame == null) {
            return false;
        }
        if (!frame.hasRemaining()) {
            return true; // a program that copies the file also writes preallocated space
        }
        ProtoFields record = new ProtoFields(frame);
        int type = (int) record.number(1);
        ProtoFields data = record.message(3);
        switch (type) {
            case METADATA -> raft.identify(node, data.number(1));
            case ENTRY -> content.entry(raft.entry(data));
            case STATE -> content.state(raft.state(data));
            case SNAPSHOT -> content.snapshot(data.number(1));
            case CHECKSUM -> {}
            default -> throw new IOException(node + " wrote a WAL record of the unknown type " + type);
        }
        return true;
    }
}
