package io.schism.wire.spi.etcd;

import io.schism.api.spi.tap.FrameBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The format of etcd's general {@code message} stream, in which each serialized {@code Message} follows its length. */
public final class MessageStream {
    private MessageStream() {}

    /** Takes the serialized messages of a stream. */
    public interface Sink {
        /** Takes one {@code Message}. The buffer is valid only during the call. */
        void add(ByteBuffer message) throws IOException;
    }

    /** Returns a buffer that passes on each message of a stream. */
    public static FrameBuffer decoder(Sink messages) {
        return new FrameBuffer(bytes -> {
            ByteBuffer frame = prefixed(bytes);
            if (frame != null) {
                messages.add(frame);
            }
            return frame != null;
        });
    }

    /** Consumes a frame with a length prefix, or returns null if it is incomplete. */
    static @Nullable ByteBuffer prefixed(ByteBuffer bytes) throws IOException {
        return bytes.remaining() < Long.BYTES ? null : FrameBuffer.take(bytes, bytes.getLong());
    }
}
