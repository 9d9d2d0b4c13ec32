package io.schism.statemachine.internal.frame;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The framing of {@code TcpServer} and {@code TcpTransport}. The server greets each connection with one byte. After
 * that, each message is a four-byte length followed by its content, and each request gets one response.
 */
public final class Frames {
    public static final int GREETING = 'S';

    /** The first byte of an admin command. No route starts with it. */
    public static final char ADMIN = '!';

    private Frames() {}

    public static void write(OutputStream out, byte[] message) throws IOException {
        out.write(ByteBuffer.allocate(Integer.BYTES + message.length)
                .putInt(message.length)
                .put(message)
                .array());
    }

    public static byte[] read(InputStream in) throws IOException {
        int length = new DataInputStream(in).readInt();
        if (length < 0 || length > InputLimit.STATE_SIZE.value()) {
            throw new LimitExceededException(
                    InputLimit.STATE_SIZE, "a message of " + Integer.toUnsignedString(length) + " bytes");
        }
        byte[] message = in.readNBytes(length);
        if (message.length < length) {
            throw new EOFException("the input ended inside a message");
        }
        return message;
    }

    public static void close(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception ignored) {
            // The socket is unusable either way.
        }
    }
}
