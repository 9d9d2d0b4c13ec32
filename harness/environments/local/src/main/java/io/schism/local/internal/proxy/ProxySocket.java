package io.schism.local.internal.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One socket of a connection, with its selector registration. Confined to the event loop. */
final class ProxySocket {
    private final SocketChannel channel;
    private final SelectionKey key;
    private int typeOfService;
    private @Nullable TlsLayer tls;

    ProxySocket(SocketChannel channel, EventLoop loop, EventLoop.Handler handler) throws IOException {
        this.channel = channel;
        this.key = loop.register(channel, 0, handler);
        // Without this, Nagle's algorithm could delay small messages by up to 40 ms.
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    SocketChannel channel() {
        return channel;
    }

    /** Makes {@link #read} and {@link #write} use TLS, whose handshake is complete. */
    void secure(TlsLayer layer) {
        tls = layer;
    }

    int read(ByteBuffer bytes) throws IOException {
        return tls == null ? channel.read(bytes) : tls.read(bytes);
    }

    int write(ByteBuffer bytes) throws IOException {
        return tls == null ? channel.write(bytes) : tls.write(bytes);
    }

    /** Returns whether the other end has sent TLS's close_notify. */
    boolean notified() {
        return tls != null && tls.notified();
    }

    /** Sends a FIN, after close_notify if {@code notify}. Returns false if the socket is too full for that now. */
    boolean shutdownOutput(boolean notify) throws IOException {
        if (notify && tls != null && !tls.notifyClose()) {
            return false;
        }
        channel.shutdownOutput();
        return true;
    }

    /** Returns the remote port, or 0 if the connection is closed. */
    int remotePort() {
        try {
            return channel.getRemoteAddress() instanceof InetSocketAddress remote ? remote.getPort() : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    /** Returns the remote address, or empty if the connection is closed. */
    Optional<InetAddress> remoteAddress() {
        return Optional.ofNullable(channel.socket().getInetAddress());
    }

    /** Replaces the event handler. */
    void handler(EventLoop.Handler handler) {
        key.attach(handler);
    }

    void setInterest(int operation, boolean enabled) {
        if (!key.isValid()) {
            return;
        }
        int before = key.interestOps();
        int after = enabled ? before | operation : before & ~operation;
        if (after != before) {
            key.interestOps(after);
        }
    }

    /** Replaces all interests. */
    void awaitOnly(int operations) {
        if (key.isValid()) {
            key.interestOps(operations);
        }
    }

    /** Sets the type-of-service byte of the packets that this socket sends; see {@link PacketLoss}. */
    void mark(int marks) {
        if (marks == typeOfService) {
            return;
        }
        try {
            channel.setOption(StandardSocketOptions.IP_TOS, marks);
            typeOfService = marks;
        } catch (IOException e) {
            // The socket is closed, so it sends nothing that could be lost.
        }
    }

    /** Closes the socket gracefully. */
    void close() {
        EventLoop.closeQuietly(channel);
    }

    /** Closes the socket with a TCP reset. */
    void reset() {
        try {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // The socket is already closed or broken, so a plain close is enough.
        }
        close();
    }
}
