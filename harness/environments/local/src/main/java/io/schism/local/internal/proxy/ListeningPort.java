package io.schism.local.internal.proxy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A listening port that can be closed, so that the kernel refuses connections, and reopened. Confined to the event
 * loop.
 */
final class ListeningPort {
    private static final int BACKLOG = 1024;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EventLoop loop;
    private final InetSocketAddress address;
    private final Consumer<ProxySocket> onConnection;
    private @Nullable ServerSocketChannel channel;

    ListeningPort(EventLoop loop, InetSocketAddress address, Consumer<ProxySocket> onConnection) {
        this.loop = loop;
        this.address = address;
        this.onConnection = onConnection;
    }

    void open() throws IOException {
        if (channel != null) {
            return;
        }
        // Endpoint.mark has no effect on the IPv4 packets of a dual-stack socket.
        ServerSocketChannel opened = ServerSocketChannel.open(StandardProtocolFamily.INET);
        try {
            opened.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            opened.bind(address, BACKLOG);
            loop.register(opened, SelectionKey.OP_ACCEPT, this::accept);
        } catch (IOException e) {
            EventLoop.closeQuietly(opened);
            throw e;
        }
        channel = opened;
    }

    void shut() {
        if (channel != null) {
            loop.closeNow(channel);
            channel = null;
        }
    }

    private void accept(SelectionKey key) {
        ServerSocketChannel listening = channel;
        if (listening == null) {
            return;
        }
        try {
            for (SocketChannel accepted = listening.accept(); accepted != null; accepted = listening.accept()) {
                onConnection.accept(new ProxySocket(accepted, loop, _ -> {}));
            }
        } catch (IOException e) {
            // Usually the process is out of file descriptors. The connection stays in the kernel's backlog, so retrying
            // immediately would spin.
            key.interestOps(0);
            loop.at(System.nanoTime() + PAUSE_NANOS, () -> {
                if (key.isValid()) {
                    key.interestOps(SelectionKey.OP_ACCEPT);
                }
            });
        }
    }
}
