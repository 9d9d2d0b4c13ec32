package io.schism.core.internal.request;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.spi.Formats;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.spi.thread.DaemonThread;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A TCP proxy on the loopback interface between one instance of the user's application and the nodes. While it is cut,
 * it holds data, new connections and the ends of connections, as TCP does during a partition. Thread-safe.
 */
public final class InstanceLinks implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String THREAD = "schism-instance-link";
    private static final int BACKLOG = 1024;
    private static final int BUFFER_BYTES = 16 * 1024;

    private final Map<InetSocketAddress, InetSocketAddress> addresses = new HashMap<>();
    private final Set<Closeable> open = new HashSet<>();
    private final AtomicLong connections = new AtomicLong();
    private boolean cut;
    private boolean closed;

    /** Returns the address that leads to a node's client address. */
    public synchronized InetSocketAddress to(InetSocketAddress node) {
        return addresses.computeIfAbsent(node, this::listen);
    }

    /** Cuts all links. That is verified only if the instance has used them, because it may have others. */
    public ActiveFault cut() {
        setCut(true);
        return ActiveFault.of(this::verify, () -> setCut(false));
    }

    private Verification verify() {
        long count = connections.get();
        String message = count > 0
                ? "it has made " + Formats.count(count, "connection") + " through its own addresses"
                : "it has never connected through its own addresses; use those, and wait until it has connected";
        return new Verification(count > 0, message, Map.of());
    }

    private synchronized void setCut(boolean value) {
        cut = value;
        notifyAll();
    }

    private synchronized void awaitHealed() throws InterruptedException {
        while (cut) {
            wait();
        }
    }

    private InetSocketAddress listen(InetSocketAddress node) {
        try {
            ServerSocket listener = track(new ServerSocket());
            listener.bind(new InetSocketAddress(LOOPBACK, 0), BACKLOG);
            var unused = DaemonThread.start(THREAD, () -> accept(listener, node));
            return new InetSocketAddress(LOOPBACK, listener.getLocalPort());
        } catch (IOException e) {
            throw new EnvironmentException("cannot listen on " + LOOPBACK + ": " + e.getMessage(), e);
        }
    }

    private void accept(ServerSocket listener, InetSocketAddress node) {
        while (!listener.isClosed()) {
            try {
                Socket client = track(listener.accept());
                connections.incrementAndGet();
                var unused = DaemonThread.start(THREAD, () -> relay(client, node));
            } catch (IOException e) {
                Polling.sleep(Duration.ofMillis(10)); // closed, or out of file descriptors
            }
        }
    }

    private void relay(Socket client, InetSocketAddress node) {
        Socket server = new Socket();
        try {
            awaitHealed();
            track(server).connect(node);
            Thread requests = DaemonThread.start(THREAD, () -> copy(client, server));
            copy(server, client);
            requests.join();
        } catch (IOException | InterruptedException down) {
            // The client sees its connection close.
        } finally {
            release(client);
            release(server);
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            to.setTcpNoDelay(true);
            for (int count = read(from, buffer); count >= 0; count = read(from, buffer)) {
                to.getOutputStream().write(buffer, 0, count);
            }
            to.shutdownOutput();
        } catch (IOException | InterruptedException reset) {
            release(to);
        }
    }

    /** Neither returns nor throws during a cut. */
    private int read(Socket from, byte[] buffer) throws IOException, InterruptedException {
        try {
            return from.getInputStream().read(buffer);
        } finally {
            awaitHealed();
        }
    }

    private synchronized <T extends Closeable> T track(T socket) throws IOException {
        if (closed) {
            socket.close();
            throw new SocketException("the instance is closed");
        }
        open.add(socket);
        return socket;
    }

    private synchronized void release(Closeable socket) {
        try (socket) {
            open.remove(socket);
        } catch (IOException e) {
            // Nothing more can be done with it.
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(open).forEach(this::release);
        setCut(false);
    }
}
