package io.schism.etcddriver.internal;

import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Unix sockets that never block, and do nothing between calls. Not thread-safe. */
final class UnixSockets implements AutoCloseable {
    /** A sender cannot have been blocked by fewer unread bytes. */
    private static final int SMALL_READ = 16 << 10;

    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(256 << 10);
    private boolean mayHaveWoken;

    /** Receives the input of one connection. */
    interface Receiver {
        /** Takes the next bytes. The buffer is reused afterwards. */
        void received(Connection connection, ByteBuffer bytes) throws IOException;

        /** Reports that the other side has closed the connection. */
        default void ended() throws IOException {}
    }

    private record Listener(ServerSocketChannel channel, Supplier<Receiver> receivers) {}

    UnixSockets() throws IOException {}

    void listen(Path socket, Supplier<Receiver> receivers) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        channel.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT, new Listener(channel, receivers));
        channel.bind(UnixDomainSocketAddress.of(socket));
    }

    /** Connects to a node and sends a request. If the connection is refused, calls {@link Receiver#ended} at once. */
    Optional<Connection> connect(Node node, Path socket, byte[] request, Receiver receiver) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
        } catch (IOException refused) {
            channel.close();
            receiver.ended();
            return Optional.empty();
        }
        Connection connection = new Connection(channel, receiver);
        connection.node = node;
        connection.write(request);
        return Optional.of(connection);
    }

    /** Handles all pending input, and returns whether that may have woken a node. */
    boolean poll() throws IOException {
        mayHaveWoken = false;
        while (selector.selectNow() > 0) {
            List<SelectionKey> ready = List.copyOf(selector.selectedKeys());
            selector.selectedKeys().clear();
            for (SelectionKey key : ready) {
                if (key.attachment() instanceof Listener listener) {
                    accept(listener);
                } else if (key.attachment() instanceof Connection connection && key.isValid()) {
                    connection.flush();
                    connection.read();
                }
            }
        }
        return mayHaveWoken;
    }

    private void accept(Listener listener) throws IOException {
        SocketChannel channel = listener.channel().accept();
        if (channel != null) {
            new Connection(channel, listener.receivers().get()).read();
        }
    }

    /** Closes the connections of a node without notifying their receivers. */
    void disconnect(Node node) throws IOException {
        for (SelectionKey key : List.copyOf(selector.keys())) {
            if (key.attachment() instanceof Connection connection && node.equals(connection.node)) {
                connection.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (selector) {
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        }
    }

    /** A connection to or from a node. */
    final class Connection {
        private final SocketChannel channel;
        private final SelectionKey key;
        private final Receiver receiver;
        private final Queue<ByteBuffer> unsent = new ArrayDeque<>();
        private @Nullable Node node;

        private Connection(SocketChannel channel, Receiver receiver) throws IOException {
            this.channel = channel;
            this.receiver = receiver;
            key = channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
        }

        /** Names the node that has opened an accepted connection. */
        void openedBy(Node client) {
            node = client;
        }

        boolean isOpen() {
            return channel.isOpen();
        }

        /** Sends what the socket takes now, and the rest in later polls. */
        void write(byte[] bytes) throws IOException {
            unsent.add(ByteBuffer.wrap(bytes));
            flush();
        }

        private void flush() throws IOException {
            try {
                while (!unsent.isEmpty() && channel.write(unsent.element()) > 0) {
                    mayHaveWoken = true;
                    if (!unsent.element().hasRemaining()) {
                        unsent.remove();
                    }
                }
            } catch (IOException closedByNode) {
                unsent.clear(); // read() gets the rest of the input, and the end
            }
            if (key.isValid()) {
                key.interestOps(unsent.isEmpty() ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE);
            }
        }

        private void read() throws IOException {
            int length;
            try {
                length = channel.read(buffer.clear());
            } catch (IOException reset) {
                length = -1;
            }
            if (length < 0) {
                end();
            } else if (length > 0) {
                mayHaveWoken |= length > SMALL_READ;
                receiver.received(this, buffer.flip());
            }
        }

        private void end() throws IOException {
            channel.close();
            receiver.ended();
        }

        void close() throws IOException {
            mayHaveWoken |= channel.isOpen();
            channel.close();
        }
    }
}
