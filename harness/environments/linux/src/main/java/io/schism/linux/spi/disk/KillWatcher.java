package io.schism.linux.spi.disk;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/**
 * The program that tells a {@link DiskServer} whether a {@link Caller} is being killed, so that the server need not see
 * the processes of its machine. It runs as any user, in the PID namespace of the {@link Mounter}, and answers each
 * thread ID with one bit. FUSE's own interrupts cannot replace it, because they do not say whether a signal is fatal.
 */
public final class KillWatcher {
    private static final String SOCKET = "kills";

    private KillWatcher() {}

    /** Answers until the server exits. The only argument is the directory of the server's sockets. */
    public static void main(String[] arguments) throws IOException {
        try (SocketChannel server = SocketChannel.open(UnixDomainSocketAddress.of(Path.of(arguments[0], SOCKET)))) {
            DataInputStream threads = new DataInputStream(Channels.newInputStream(server));
            DataOutputStream answers = new DataOutputStream(Channels.newOutputStream(server));
            while (true) {
                answers.writeBoolean(Caller.thread(threads.readLong()).killed());
            }
        } catch (EOFException serverExited) {
            return;
        }
    }

    /** The server's end of the connection. Thread-safe. */
    static final class Connection {
        private final ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        private @Nullable SocketChannel watcher;

        /** Listens in a directory, until this process exits. */
        Connection(Path directory) throws IOException {
            Path socket = directory.resolve(SOCKET);
            listener.bind(UnixDomainSocketAddress.of(socket)).configureBlocking(false);
            Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-rw-rw-"));
        }

        /** Like {@link Caller#thread}. Until a watcher has connected, no caller counts as killed. */
        Caller caller(long thread) {
            return () -> killed(thread);
        }

        private synchronized boolean killed(long thread) {
            try {
                if (watcher == null) {
                    watcher = listener.accept();
                }
                if (watcher == null) {
                    return false;
                }
                watcher.write(ByteBuffer.allocate(Long.BYTES).putLong(0, thread));
                return new DataInputStream(Channels.newInputStream(watcher)).readBoolean();
            } catch (IOException e) {
                throw new UncheckedIOException("the kill watcher has exited", e);
            }
        }
    }
}
