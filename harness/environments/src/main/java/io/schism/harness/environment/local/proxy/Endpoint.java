package io.schism.harness.environment.local.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;

/** One socket of a connection, and which events the loop waits for on it. Used on the loop only. */
final class Endpoint {
    private final SocketChannel channel;
    private final SelectionKey key;

    Endpoint(SocketChannel channel, EventLoop loop, EventLoop.Handler handler) throws IOException {
        this.channel = channel;
        this.key = loop.register(channel, 0, handler);
        // Otherwise small messages could wait up to 40 ms for more data.
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    SocketChannel channel() {
        return channel;
    }

    /** The port of the other side; 0 when the connection is gone. */
    int remotePort() {
        try {
            return channel.getRemoteAddress() instanceof InetSocketAddress remote ? remote.getPort() : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    /** Replaces the handler of its events. */
    void handler(EventLoop.Handler handler) {
        key.attach(handler);
    }

    void want(int operation, boolean wanted) {
        if (!key.isValid()) {
            return;
        }
        int before = key.interestOps();
        int after = wanted ? before | operation : before & ~operation;
        if (after != before) {
            key.interestOps(after);
        }
    }

    /** Closes it in order. */
    void close() {
        EventLoop.closeQuietly(channel);
    }

    /** Closes it with a reset. */
    void reset() {
        try {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // The socket is already closed or gone; closing it is all that is left.
        }
        close();
    }
}
