package io.schism.wire.spi.etcd;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.base.spi.text.InputLimit;
import io.schism.wire.internal.ProtoFields;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.List;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.com.google.protobuf.CodedOutputStream;

/**
 * One end of etcd's {@code msgappv2} stream. An append that continues the previous one has a compact form, which
 * consists of its entries and its commit index. Not thread-safe.
 */
public final class AppendStream {
    /** The frame that keeps an idle stream open. */
    public static final byte KEEP_ALIVE = 0;

    private static final byte COMPACT_APPEND = 1;
    private static final byte FULL_APPEND = 2;

    private long from;
    private long to;
    private long term;
    private long index;

    /** The compact append that is being read, as a {@code Message}. */
    private final ByteArrayOutputStream message = new ByteArrayOutputStream();

    private final CodedOutputStream fields = CodedOutputStream.newInstance(message);

    /** The entries that it still lacks, or -1 between appends. */
    private long missingEntries = -1;

    /** Returns the frame of an append, given as a serialized {@code Message}. */
    public byte[] encode(byte[] append) throws IOException {
        ProtoFields parsed = new ProtoFields(ByteBuffer.wrap(append));
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(frame);
        if (parsed.number(RaftPb.INDEX) == index
                && parsed.number(RaftPb.TERM) == term
                && parsed.number(RaftPb.LOG_TERM) == term) {
            List<ByteBuffer> entries = parsed.values(RaftPb.ENTRIES);
            out.write(COMPACT_APPEND);
            out.writeLong(entries.size());
            for (ByteBuffer entry : entries) {
                out.writeLong(entry.remaining());
                ByteString.copyFrom(entry).writeTo(out);
            }
            out.writeLong(parsed.number(RaftPb.COMMIT));
        } else {
            out.write(FULL_APPEND);
            out.writeLong(append.length);
            out.write(append);
        }
        continueAfter(parsed);
        return frame.toByteArray();
    }

    /**
     * Returns a buffer that passes on each append as a serialized {@code Message}, and a keep-alive as an empty one.
     */
    public FrameBuffer decoder(MessageStream.Sink messages) {
        return new FrameBuffer(bytes -> missingEntries < 0 ? readHead(bytes, messages) : readPart(bytes, messages));
    }

    private boolean readHead(ByteBuffer bytes, MessageStream.Sink messages) throws IOException {
        byte kind = bytes.get();
        switch (kind) {
            case KEEP_ALIVE -> messages.add(ByteBuffer.allocate(0));
            case FULL_APPEND -> {
                ByteBuffer append = MessageStream.prefixed(bytes);
                if (append == null) {
                    return false;
                }
                continueAfter(new ProtoFields(append));
                messages.add(append);
            }
            case COMPACT_APPEND -> {
                if (bytes.remaining() < Long.BYTES) {
                    return false;
                }
                missingEntries = bytes.getLong() & Long.MAX_VALUE;
                beginCompactAppend();
            }
            default -> throw new ProtocolException("an append has the unknown kind " + kind);
        }
        return true;
    }

    private void beginCompactAppend() throws IOException {
        if (to == 0) {
            throw new ProtocolException("a stream begins with a compact append");
        }
        message.reset();
        fields.writeUInt64(RaftPb.TYPE, RaftPb.MSG_APP);
        fields.writeUInt64(RaftPb.TO, to);
        fields.writeUInt64(RaftPb.FROM, from);
        fields.writeUInt64(RaftPb.TERM, term);
        fields.writeUInt64(RaftPb.LOG_TERM, term);
        fields.writeUInt64(RaftPb.INDEX, index);
    }

    /** Reads the next entry of a compact append, or the commit index that ends it. */
    private boolean readPart(ByteBuffer bytes, MessageStream.Sink messages) throws IOException {
        ByteBuffer part = missingEntries > 0 ? MessageStream.prefixed(bytes) : FrameBuffer.take(bytes, Long.BYTES);
        if (part == null) {
            return false;
        }
        if (missingEntries-- > 0) {
            if (message.size() > InputLimit.FRAME_SIZE.value()) {
                throw new ProtocolException(InputLimit.FRAME_SIZE.exceededBy("an append"));
            }
            fields.writeByteBuffer(RaftPb.ENTRIES, part);
            index++;
        } else {
            fields.writeUInt64(RaftPb.COMMIT, part.getLong());
            fields.flush();
            messages.add(ByteBuffer.wrap(message.toByteArray()));
        }
        return true;
    }

    private void continueAfter(ProtoFields append) {
        from = append.number(RaftPb.FROM);
        to = append.number(RaftPb.TO);
        term = append.number(RaftPb.TERM);
        index = append.number(RaftPb.INDEX) + append.values(RaftPb.ENTRIES).size();
    }
}
