package io.schism.api.spi.relay;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.Polling;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Forwards the connections of any number of ports, with two daemon threads per connection. Thread-safe. */
public final class TcpRelay implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final int BUFFER_BYTES = 16 * 1024;

    private final String threadName;
    private final Set<Closeable> open = new HashSet<>();
    private final Set<Socket> clients = new HashSet<>();
    private final Tap tap;
    private boolean holding;
    private boolean refusing;
    private boolean closed;
    private long connections;

    /** Chooses where a connection leads. Called on a thread of that connection, so it may block. */
    @FunctionalInterface
    public interface Dialer {
        /**
         * Connects a new socket to the server, and performs any handshake that the client must not see.
         *
         * @throws IOException to close the client's connection
         */
        void connect(Socket server) throws IOException;
    }

    /** Sees the data that a relay forwards, on the threads of its connections. */
    @FunctionalInterface
    public interface Tap {
        /** Receives the first {@code length} bytes of a buffer, which the relay reuses. */
        void forwarded(boolean toServer, byte[] buffer, int length);
    }

    /** Creates a relay without ports, whose threads have the given name. */
    public TcpRelay(String threadName) {
        this(threadName, (toServer, buffer, length) -> {});
    }

    /** Creates a relay with a tap. */
    public TcpRelay(String threadName, Tap tap) {
        this.threadName = threadName;
        this.tap = tap;
    }

    /**
     * Forwards the connections to an address until this relay is closed.
     *
     * @param address where to listen; port 0 selects a free one
     * @return the address with its port
     * @throws IOException if the port is in use, or this relay is closed
     */
    public InetSocketAddress listen(InetSocketAddress address, Dialer dialer) throws IOException {
        ServerSocket listener = track(new ServerSocket(address.getPort(), BACKLOG, address.getAddress()));
        var _ = DaemonThread.start(threadName, () -> accept(listener, dialer));
        return new InetSocketAddress(address.getAddress(), listener.getLocalPort());
    }

    /** Holds data, new connections and the ends of connections until {@link #resume}, as TCP does in a partition. */
    public synchronized void hold() {
        holding = true;
    }

    /** Delivers what was held. Idempotent. */
    public synchronized void resume() {
        holding = false;
        notifyAll();
    }

    /** Sets whether new connections are reset at once, as if nothing listened. */
    public synchronized void setRefusing(boolean value) {
        refusing = value;
    }

    /** Resets the open connections, and returns their number. */
    public synchronized int reset() {
        List<Socket> current = List.copyOf(clients);
        current.forEach(this::abort);
        return current.size();
    }

    private void abort(Socket client) {
        try {
            client.setSoLinger(true, 0);
        } catch (SocketException alreadyClosed) {
            // It only has to be released.
        }
        release(client);
    }

    /** Returns whether a connection is open. */
    public synchronized boolean connected() {
        return !clients.isEmpty();
    }

    /** Returns the number of connections that have been accepted. */
    public synchronized long connections() {
        return connections;
    }

    private synchronized void awaitResumed() throws InterruptedException {
        while (holding) {
            wait();
        }
    }

    private void accept(ServerSocket listener, Dialer dialer) {
        while (!listener.isClosed()) {
            try {
                Socket client = track(listener.accept());
                synchronized (this) {
                    connections++;
                    if (refusing) {
                        abort(client);
                        continue;
                    }
                    clients.add(client);
                }
                var _ = DaemonThread.start(threadName, () -> relay(client, dialer));
            } catch (IOException e) {
                Polling.sleep(Duration.ofMillis(10)); // closed, or out of file descriptors
            }
        }
    }

    private void relay(Socket client, Dialer dialer) {
        Socket server = new Socket();
        try {
            awaitResumed();
            dialer.connect(track(server));
            Thread requests = DaemonThread.start(threadName, () -> copy(client, server, true));
            copy(server, client, false);
            requests.join();
        } catch (IOException | InterruptedException down) {
            // The client sees its connection close.
        } finally {
            release(client);
            release(server);
        }
    }

    private void copy(Socket from, Socket to, boolean toServer) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            to.setTcpNoDelay(true);
            for (int count = read(from, buffer); count >= 0; count = read(from, buffer)) {
                tap.forwarded(toServer, buffer, count);
                to.getOutputStream().write(buffer, 0, count);
            }
            to.shutdownOutput();
        } catch (IOException | InterruptedException reset) {
            release(to);
        }
    }

    /** Neither returns nor throws while the relay holds. */
    private int read(Socket from, byte[] buffer) throws IOException, InterruptedException {
        try {
            return from.getInputStream().read(buffer);
        } finally {
            awaitResumed();
        }
    }

    private synchronized <T extends Closeable> T track(T socket) throws IOException {
        if (closed) {
            socket.close();
            throw new SocketException("the relay is closed");
        }
        open.add(socket);
        return socket;
    }

    private synchronized void release(Closeable socket) {
        try (socket) {
            open.remove(socket);
            clients.remove(socket);
        } catch (IOException e) {
            // Nothing more can be done with it.
        }
    }

    /** Closes every port and connection. Idempotent. */
    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(open).forEach(this::release);
        resume();
    }
}
