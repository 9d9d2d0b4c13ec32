package io.schism.linux.spi.disk;

import io.schism.linux.spi.libc.Libc;
import io.schism.nemesis.Polling;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The socket through which a {@link Mounter} gives mounted devices to a {@link DiskServer} that cannot mount. The
 * kernel queues them, so the mounter exits without waiting for the server to take them. Not thread-safe.
 */
final class Handover {
    private static final String SOCKET = "devices";
    private static final Duration SERVER_START_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(10);

    private static final short AF_UNIX = 1;
    private static final int SOCK_STREAM_CLOEXEC = 1 | 0x80000;
    private static final int SOCK_NONBLOCK = 0x800;
    private static final int ADDRESS_BYTES = 110;
    private static final int BACKLOG = 4096;

    private static final SystemCalls LIBC = Libc.bind(SystemCalls.class);

    private final int listener;
    private final Map<String, Integer> received = new HashMap<>();

    /** Listens in a directory, until this process exits. */
    Handover(Path directory) throws IOException {
        listener = LIBC.socket(AF_UNIX, SOCK_STREAM_CLOEXEC | SOCK_NONBLOCK, 0);
        if (LIBC.bind(listener, address(directory), ADDRESS_BYTES) < 0 || LIBC.listen(listener, BACKLOG) < 0) {
            throw FuseDevice.failure("cannot listen in " + directory);
        }
    }

    /** Returns the descriptor that has been given for a disk. Does not wait for a mounter. */
    int take(String disk) throws IOException {
        while (!received.containsKey(disk)) {
            int socket = LIBC.accept(listener, 0, 0);
            if (socket < 0) {
                throw FuseDevice.failure("the disk of " + disk + " has not been mounted");
            }
            try {
                DescriptorMessage message = DescriptorMessage.receive(socket);
                message.descriptor().ifPresent(descriptor -> received.put(message.text(), descriptor));
            } finally {
                LIBC.close(socket);
            }
        }
        return received.remove(disk);
    }

    /** Gives the descriptor of a disk to the server in a directory, as soon as that listens. Reads nothing from it. */
    static void give(Path directory, String disk, int descriptor) throws IOException {
        ByteBuffer address = address(directory);
        int socket = LIBC.socket(AF_UNIX, SOCK_STREAM_CLOEXEC | SOCK_NONBLOCK, 0);
        try {
            int status = Polling.until(
                    result -> result == 0,
                    () -> LIBC.connect(socket, address, ADDRESS_BYTES),
                    RETRY_INTERVAL,
                    SERVER_START_TIMEOUT);
            if (status < 0) {
                throw FuseDevice.failure("cannot connect to the disk server");
            }
            DescriptorMessage.send(socket, disk, descriptor);
        } finally {
            LIBC.close(socket);
        }
    }

    /** Returns a {@code sockaddr_un}. */
    private static ByteBuffer address(Path directory) {
        return Libc.allocate(ADDRESS_BYTES)
                .putShort(0, AF_UNIX)
                .put(2, directory.resolve(SOCKET).toString().getBytes(StandardCharsets.UTF_8));
    }

    /** The libc functions for sockets. Java's channels cannot pass descriptors. */
    interface SystemCalls {
        int socket(int domain, int type, int protocol);

        int bind(int socket, ByteBuffer address, int length);

        int listen(int socket, int backlog);

        int accept(int socket, long address, long length);

        int connect(int socket, ByteBuffer address, int length);

        int close(int descriptor);
    }
}
