package io.schism.wire.spi.sofajraft;

import io.schism.api.spi.tap.FrameBuffer;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/**
 * Splits one direction of a Bolt connection into frames. Not thread-safe.
 *
 * <p>A frame has these big-endian fields, with their sizes in bytes. Those in brackets exist only in protocol 2.
 *
 * <pre>
 * protocol:1 [version:1] type:1 command:2 commandVersion:1 id:4 codec:1 [switches:1] (timeout:4 | status:2)
 * classLength:2 headerLength:2 contentLength:4 className header content [crc:4]
 * </pre>
 */
final class BoltFrames {
    private static final int RESPONSE = 0;
    private static final int REQUEST = 1;
    private static final int ONE_WAY_REQUEST = 2;
    private static final int HEARTBEAT_COMMAND = 0;
    private static final int REQUEST_COMMAND = 1;
    private static final int CRC_SWITCH = 1;
    private static final int PREFIX_BYTES = 3;

    /** The size of the fixed fields of a response in protocol 1. */
    private static final int MIN_FIXED_BYTES = 20;

    private final FrameBuffer buffer = new FrameBuffer(this::parse);
    private final Predicate<String> wanted;
    private final Listener listener;
    private long bytesToSkip;

    /**
     * A request or a response.
     *
     * @param className the Java class of the content. A failed call returns an exception, or no class at all.
     * @param content the serialized object, or no bytes if its class is not wanted
     */
    record Frame(boolean response, int id, String className, ByteBuffer content) {}

    interface Listener {
        void accept(Frame frame) throws IOException;
    }

    /** Creates a parser that buffers the content of a frame only if its class name is wanted. */
    BoltFrames(Predicate<String> wanted, Listener listener) {
        this.wanted = wanted;
        this.listener = listener;
    }

    /** Returns whether the bytes, of which there must be six or more, begin a request or a heartbeat. */
    static boolean beginsRequest(ByteBuffer bytes) {
        int protocol = bytes.get();
        if (protocol != 1 && !(protocol == 2 && isVersion(bytes.get()))) {
            return false;
        }
        int type = bytes.get();
        int command = bytes.getShort();
        return (type == REQUEST || type == ONE_WAY_REQUEST)
                && (command == HEARTBEAT_COMMAND || command == REQUEST_COMMAND)
                && bytes.get() == 1;
    }

    private static boolean isVersion(int number) {
        return number == 1 || number == 2;
    }

    /** Parses the next piece of the stream, and returns whether it consists of whole frames. */
    boolean add(byte[] piece) throws IOException {
        boolean startsFrame = isBetweenFrames();
        buffer.add(ByteBuffer.wrap(piece));
        return startsFrame && isBetweenFrames();
    }

    private boolean isBetweenFrames() {
        return buffer.isEmpty() && bytesToSkip == 0;
    }

    private boolean parse(ByteBuffer bytes) throws IOException {
        if (bytesToSkip > 0) {
            int count = (int) Math.min(bytesToSkip, bytes.remaining());
            skip(bytes, count);
            bytesToSkip -= count;
            return true;
        }
        return bytes.remaining() >= PREFIX_BYTES && parseFrame(bytes);
    }

    private boolean parseFrame(ByteBuffer bytes) throws IOException {
        int available = bytes.remaining();
        int protocol = bytes.get();
        boolean extended = protocol == 2;
        int version = extended ? bytes.get() : 1;
        int type = bytes.get();
        if (!isVersion(protocol) || !isVersion(version) || type < RESPONSE || type > ONE_WAY_REQUEST) {
            throw new ProtocolException(
                    "a Bolt frame has protocol " + protocol + ", version " + version + " and type " + type);
        }
        boolean response = type == RESPONSE;
        if (available < MIN_FIXED_BYTES + (extended ? 2 : 0) + (response ? 0 : 2)) {
            return false;
        }
        skip(bytes, Short.BYTES + Byte.BYTES); // command and its version
        int id = bytes.getInt();
        skip(bytes, Byte.BYTES); // codec: SOFAJRaft writes protobuf, whatever this says
        int switches = extended ? bytes.get() : 0;
        skip(bytes, response ? Short.BYTES : Integer.BYTES); // status or timeout
        int classLength = Short.toUnsignedInt(bytes.getShort());
        int headerLength = Short.toUnsignedInt(bytes.getShort());
        long contentLength = Integer.toUnsignedLong(bytes.getInt());
        int crcLength = version == 2 && (switches & CRC_SWITCH) != 0 ? Integer.BYTES : 0;
        long restLength = headerLength + contentLength + crcLength;

        ByteBuffer name = FrameBuffer.take(bytes, classLength);
        if (name == null) {
            return false;
        }
        String className = StandardCharsets.UTF_8.decode(name).toString();
        if (!wanted.test(className)) {
            bytesToSkip = restLength;
            listener.accept(new Frame(response, id, className, ByteBuffer.allocate(0)));
            return true;
        }
        ByteBuffer rest = FrameBuffer.take(bytes, restLength);
        if (rest == null) {
            return false;
        }
        listener.accept(new Frame(response, id, className, rest.slice(headerLength, (int) contentLength)));
        return true;
    }

    private static void skip(ByteBuffer bytes, int count) {
        bytes.position(bytes.position() + count);
    }
}
