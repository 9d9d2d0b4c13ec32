package io.schism.linux.spi.disk;

import io.schism.api.environment.InternalFailure;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.control.DiskControl.FileListener;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.Node;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Passes the file operations that {@link FeedSender} reports to the listeners in the harness. Thread-safe. */
final class FeedReceiver implements AutoCloseable {
    private final Path socket;
    private final ServerSocketChannel server;
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThread.named("schism-file-feed"));
    private final NavigableMap<Long, Registration> registrations = new ConcurrentSkipListMap<>();
    private final AtomicLong ids = new AtomicLong();
    private final AtomicReference<@Nullable InternalFailure> failure = new AtomicReference<>();

    private record Registration(Node node, long mask, FileListener listener) {}

    /** Listens in a private directory under {@code /tmp}, because the path of a socket is limited to 107 bytes. */
    FeedReceiver() throws IOException {
        socket = Files.createTempDirectory(Path.of("/tmp"), "schism-disks").resolve("feed");
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        threads.execute(this::accept);
    }

    Path socket() {
        return socket;
    }

    /** Adds a listener and returns the action that removes it. */
    Runnable add(Node node, Interest interest, FileListener listener) {
        Registration registration = new Registration(node, FeedFormat.mask(interest), listener);
        long id = ids.incrementAndGet();
        registrations.put(id, registration);
        return () -> registrations.remove(id);
    }

    /** Returns the operations that any listener of the node needs; see {@link FeedFormat#mask}. */
    long mask(Node node) {
        return registrations.values().stream()
                .filter(registration -> registration.node().equals(node))
                .mapToLong(Registration::mask)
                .reduce(0, (left, right) -> left | right);
    }

    /** Returns the first failure of a listener or of the socket. */
    Optional<InternalFailure> failure() {
        return Optional.ofNullable(failure.get());
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel connection = server.accept();
                threads.execute(() -> serve(connection));
            }
        } catch (IOException | RejectedExecutionException e) {
            if (server.isOpen()) {
                recordFailure(e);
            }
        }
    }

    private void serve(SocketChannel connection) {
        try (connection) {
            DataInputStream in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(connection)));
            while (true) {
                boolean proceeds = dispatch(FeedFormat.decode(in)) == Decision.PROCEED;
                connection.write(ByteBuffer.wrap(new byte[] {(byte) (proceeds ? 1 : 0)}));
            }
        } catch (IOException | InterruptedException closed) {
            // The node was killed while its operation was held, or the run is over.
        }
    }

    private Decision dispatch(FileOperation operation) throws InterruptedException {
        long bit = FeedFormat.bit(operation.kind(), operation.phase());
        Decision decision = Decision.PROCEED;
        // Includes the listeners that subscribe while the operation is held.
        for (var entry = registrations.firstEntry(); entry != null; entry = registrations.higherEntry(entry.getKey())) {
            Registration registration = entry.getValue();
            try {
                if ((registration.mask() & bit) != 0
                        && registration.node().equals(operation.node())
                        && registration.listener().on(operation) == Decision.FAIL) {
                    decision = Decision.FAIL;
                }
            } catch (RuntimeException e) {
                recordFailure(e);
            }
        }
        return decision;
    }

    private void recordFailure(Exception cause) {
        failure.compareAndSet(
                null, new InternalFailure("the feed of file operations failed: " + cause, System.nanoTime()));
    }

    /** Removes a socket and its directory. The disk server calls this too, in case the harness was killed. */
    static void remove(Path socket) {
        try {
            Owned.deleteIfSocket(socket);
            Owned.deleteIfEmpty(Objects.requireNonNull(socket.getParent()));
        } catch (IOException e) {
            System.getLogger("disks").log(System.Logger.Level.WARNING, "cannot remove " + socket, e);
        }
    }

    /** Interrupts the listeners that hold an operation. Idempotent. */
    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            recordFailure(e);
        }
        threads.shutdownNow();
        remove(socket);
    }
}
