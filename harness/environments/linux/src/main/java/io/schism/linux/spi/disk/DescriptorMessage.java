package io.schism.linux.spi.disk;

import io.schism.linux.spi.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;

/** A short text on a Unix socket, which can carry an open file to another process. See {@code unix(7)}. */
record DescriptorMessage(String text, OptionalInt descriptor) {
    // One block holds a struct msghdr, its iovec, a cmsghdr with one descriptor, and the data.
    private static final int VECTOR = 56;
    private static final int CONTROL = 72;
    private static final int DATA = 96;
    private static final int CONTROL_LENGTH = 40;
    private static final int CONTROL_HEADER_BYTES = 16;
    private static final int MAX_TEXT_BYTES = 4096;

    private static final int SOL_SOCKET = 1;
    private static final int SCM_RIGHTS = 1;
    private static final int MSG_CMSG_CLOEXEC = 0x40000000;

    private static final SystemCalls LIBC = Libc.bind(SystemCalls.class);

    static void send(int socket, String text, int descriptor) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer message = block(bytes.length).put(DATA, bytes);
        message.putLong(CONTROL, CONTROL_HEADER_BYTES + Integer.BYTES);
        message.putInt(CONTROL + 8, SOL_SOCKET).putInt(CONTROL + 12, SCM_RIGHTS);
        message.putInt(CONTROL + CONTROL_HEADER_BYTES, descriptor);
        if (LIBC.sendmsg(socket, message, 0) < 0) {
            throw FuseDevice.failure("cannot send /dev/fuse");
        }
    }

    static DescriptorMessage receive(int socket) throws IOException {
        ByteBuffer message = block(MAX_TEXT_BYTES);
        int length = (int) LIBC.recvmsg(socket, message, MSG_CMSG_CLOEXEC);
        if (length < 0) {
            throw FuseDevice.failure("cannot receive /dev/fuse");
        }
        return new DescriptorMessage(
                StandardCharsets.UTF_8.decode(message.slice(DATA, length)).toString(),
                message.getLong(CONTROL_LENGTH) > 0
                        ? OptionalInt.of(message.getInt(CONTROL + CONTROL_HEADER_BYTES))
                        : OptionalInt.empty());
    }

    private static ByteBuffer block(int textBytes) {
        ByteBuffer message = Libc.allocate(DATA + textBytes);
        long address = Libc.address(message);
        message.putLong(16, address + VECTOR).putLong(24, 1);
        message.putLong(32, address + CONTROL).putLong(CONTROL_LENGTH, DATA - CONTROL);
        return message.putLong(VECTOR, address + DATA).putLong(VECTOR + 8, textBytes);
    }

    /** The libc functions for messages. */
    interface SystemCalls {
        long sendmsg(int socket, ByteBuffer message, int flags);

        long recvmsg(int socket, ByteBuffer message, int flags);
    }
}
