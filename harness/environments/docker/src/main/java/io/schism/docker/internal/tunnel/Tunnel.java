package io.schism.docker.internal.tunnel;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * One end of a tunnel that carries many TCP connections over one pair of streams, like {@code kubectl port-forward}.
 * Each connection has its own flow-control window, so a paused node delays no other. Thread-safe.
 *
 * <p>This class also runs in the helper image, so it may use only {@code java.base}.
 */
public final class Tunnel {
    private static final int CHUNK_BYTES = 16 * 1024;

    /** The number of chunks of one connection that may be in transit. */
    private static final int WINDOW = 64;

    private static final byte[] EMPTY = new byte[0];

    private enum Kind {
        /** Connects to the {@code host:port} in the payload. */
        OPEN,
        DATA,
        /** Reports that half a window was delivered. */
        CREDIT,
        /** Ends one direction. */
        END,
        /** Aborts the connection after the data before it. */
        RESET
    }

    private final DataInputStream in;
    private final OutputStream out;
    private final Map<Integer, Connection> connections = new ConcurrentHashMap<>();
    private final AtomicInteger nextId = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "schism-tunnel");
        thread.setDaemon(true);
        return thread;
    });

    /** Creates an end that reads from and writes to the other end. */
    public Tunnel(InputStream in, OutputStream out) {
        this.in = new DataInputStream(new BufferedInputStream(in));
        this.out = out;
    }

    /**
     * Runs the far end on standard input and output. It forwards the given ports to the other end's loopback interface.
     */
    public static void main(String[] ports) throws IOException {
        Tunnel tunnel = new Tunnel(System.in, new FileOutputStream(FileDescriptor.out));
        for (String port : ports) {
            ServerSocket listener = new ServerSocket(Integer.parseInt(port));
            tunnel.threads.execute(() -> tunnel.forwardAll(listener));
        }
        tunnel.send(0, Kind.CREDIT, EMPTY); // shows that this end has started
        tunnel.run(address -> ports.length == 0); // only one end can number the connections
    }

    private void forwardAll(ServerSocket listener) {
        try (listener) {
            while (true) {
                forward(listener.accept(), "127.0.0.1", listener.getLocalPort());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Connects a socket to an address on the other end's network. Resets the socket if that fails. */
    public void forward(Socket socket, String host, int port) {
        Connection connection = new Connection(nextId.incrementAndGet(), socket, host, port);
        connections.put(connection.id, connection);
        send(connection.id, Kind.OPEN, (host + ":" + port).getBytes(StandardCharsets.UTF_8));
        threads.execute(connection::deliver);
    }

    /** Resets the connections to a host, including those that are still being established. */
    public void disconnect(String host) {
        connections.values().stream()
                .filter(connection -> connection.host.equals(host))
                .forEach(Connection::abort);
    }

    /**
     * Serves the other end until its stream ends, and then resets all connections.
     *
     * @param mayConnect whether the other end may connect to a {@code host:port} on this end's network
     */
    public void run(Predicate<String> mayConnect) {
        try {
            while (true) {
                int id = in.readInt();
                Kind kind = Kind.values()[in.readByte()];
                byte[] payload = new byte[in.readUnsignedShort()];
                in.readFully(payload);
                Connection connection = connections.get(id);
                if (connection != null) {
                    connection.receive(new Segment(kind, payload));
                } else if (kind == Kind.OPEN && mayConnect.test(new String(payload, StandardCharsets.UTF_8))) {
                    open(id, new String(payload, StandardCharsets.UTF_8));
                } else if (kind == Kind.OPEN) {
                    send(id, Kind.RESET, EMPTY);
                }
            }
        } catch (IOException ended) {
            connections.values().forEach(Connection::abort);
        }
    }

    private void open(int id, String address) {
        String[] parts = address.split(":", 2);
        Connection connection = new Connection(id, new Socket(), parts[0], Integer.parseInt(parts[1]));
        connections.put(id, connection);
        threads.execute(connection::deliver);
    }

    @SuppressWarnings("EnumOrdinal") // both ends run the same class
    private synchronized void send(int id, Kind kind, byte[] payload) {
        try {
            out.write(ByteBuffer.allocate(Integer.BYTES + 1 + Short.BYTES + payload.length)
                    .putInt(id)
                    .put((byte) kind.ordinal())
                    .putShort((short) payload.length)
                    .put(payload)
                    .array());
        } catch (IOException ended) {
            // run() sees the end too, and resets the connections.
        }
    }

    private record Segment(Kind kind, byte[] payload) {}

    private final class Connection {
        private final int id;
        private final Socket socket;
        private final String host;
        private final int port;
        private final BlockingQueue<Segment> received = new LinkedBlockingQueue<>();
        private final Semaphore window = new Semaphore(WINDOW);
        private final AtomicInteger openDirections = new AtomicInteger(2);

        Connection(int id, Socket socket, String host, int port) {
            this.id = id;
            this.socket = socket;
            this.host = host;
            this.port = port;
        }

        void receive(Segment segment) {
            if (segment.kind == Kind.CREDIT) {
                window.release(WINDOW / 2);
            } else if (segment.kind == Kind.RESET && !socket.isConnected()) {
                abort();
            } else {
                received.add(segment);
            }
        }

        /** Copies from the tunnel to the socket. */
        void deliver() {
            try {
                socket.setTcpNoDelay(true);
                if (!socket.isConnected()) {
                    socket.connect(new InetSocketAddress(host, port));
                }
                threads.execute(this::collect);
                long chunks = 0;
                for (Segment next = received.take(); next.kind != Kind.RESET; next = received.take()) {
                    if (next.kind == Kind.END) {
                        socket.shutdownOutput();
                        endDirection();
                    } else {
                        socket.getOutputStream().write(next.payload);
                        if (++chunks % (WINDOW / 2) == 0) {
                            send(id, Kind.CREDIT, EMPTY);
                        }
                    }
                }
                abort();
            } catch (IOException | InterruptedException e) {
                abort();
            }
        }

        /** Copies from the socket to the tunnel. */
        private void collect() {
            byte[] buffer = new byte[CHUNK_BYTES];
            try {
                InputStream source = socket.getInputStream();
                for (int count = source.read(buffer); count >= 0; count = source.read(buffer)) {
                    window.acquire();
                    send(id, Kind.DATA, Arrays.copyOf(buffer, count));
                }
                send(id, Kind.END, EMPTY);
                endDirection();
            } catch (IOException | InterruptedException e) {
                abort();
            }
        }

        private void endDirection() throws IOException {
            if (openDirections.decrementAndGet() == 0 && release()) {
                socket.close();
            }
        }

        void abort() {
            if (release()) {
                try (socket) {
                    socket.setSoLinger(true, 0);
                } catch (IOException alreadyClosed) {
                    // The other end must still learn of it.
                }
                send(id, Kind.RESET, EMPTY);
            }
        }

        /** Wakes both threads so that they end. Returns whether the connection was open. */
        private boolean release() {
            boolean open = connections.remove(id, this);
            received.add(new Segment(Kind.RESET, EMPTY));
            window.release(WINDOW);
            return open;
        }
    }
}
