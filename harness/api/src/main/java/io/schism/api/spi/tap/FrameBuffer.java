package io.schism.api.spi.tap;

import io.schism.base.spi.text.InputLimit;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Collects pieces of a byte stream until they form whole frames. Not thread-safe. */
public final class FrameBuffer {

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final Parser parser;
    private ByteBuffer pending = EMPTY;

    /** Parses the frames of one format. */
    public interface Parser {
        /** Consumes one frame and returns true, or returns false if it is incomplete; the position is then restored. */
        boolean parse(ByteBuffer bytes) throws IOException;
    }

    /** Creates an empty buffer. */
    public FrameBuffer(Parser parser) {
        this.parser = parser;
    }

    /**
     * Consumes and returns the next bytes, or returns null if there are fewer.
     *
     * @throws ProtocolException if no frame can have this length
     */
    public static @Nullable ByteBuffer take(ByteBuffer bytes, long length) throws IOException {
        if (length < 0 || length > InputLimit.FRAME_SIZE.value()) {
            throw new ProtocolException(
                    InputLimit.FRAME_SIZE.exceededBy("a frame of " + Long.toUnsignedString(length) + " bytes"));
        }
        if (length > bytes.remaining()) {
            return null;
        }
        ByteBuffer frame = bytes.slice(bytes.position(), (int) length);
        bytes.position(bytes.position() + (int) length);
        return frame;
    }

    /** Parses all frames that the piece completes. Copies only the rest. */
    public void add(ByteBuffer piece) throws IOException {
        boolean continued = !isEmpty();
        ByteBuffer bytes = continued ? append(piece) : piece;
        int start = bytes.position();
        while (bytes.hasRemaining() && parser.parse(bytes)) {
            start = bytes.position();
        }
        bytes.position(start);
        if (!bytes.hasRemaining()) {
            clear();
        } else if (!continued) {
            append(bytes);
        }
    }

    private ByteBuffer append(ByteBuffer piece) {
        if (pending.capacity() - pending.limit() < piece.remaining()) {
            pending = ByteBuffer.allocate(2 * (pending.remaining() + piece.remaining()))
                    .put(pending)
                    .flip();
        }
        int end = pending.limit();
        return pending.limit(end + piece.remaining()).put(end, piece, piece.position(), piece.remaining());
    }

    /** Returns whether the stream is between two frames. */
    public boolean isEmpty() {
        return !pending.hasRemaining();
    }

    /** Discards an incomplete frame. */
    public void clear() {
        pending = EMPTY;
    }
}
