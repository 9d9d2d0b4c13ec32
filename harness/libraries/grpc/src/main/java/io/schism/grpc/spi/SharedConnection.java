package io.schism.grpc.spi;

import io.schism.base.spi.text.InputLimit;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import shaded.schism.io.grpc.ManagedChannel;
import shaded.schism.io.grpc.netty.NettyChannelBuilder;
import shaded.schism.io.netty.channel.EventLoopGroup;
import shaded.schism.io.netty.channel.nio.NioEventLoopGroup;
import shaded.schism.io.netty.channel.socket.nio.NioSocketChannel;
import shaded.schism.io.netty.handler.ssl.SslContext;
import shaded.schism.io.netty.util.concurrent.DefaultThreadFactory;

/**
 * A reference-counted connection shared by all clients of one node. With one connection per client, connection handling
 * would use more CPU than the requests. Thread-safe.
 */
final class SharedConnection {
    /** The current connection to each node, which {@link #acquire} hands out. Guarded by the map's own monitor. */
    private static final Map<Peer, SharedConnection> CURRENT = new HashMap<>();

    /**
     * The I/O threads of all connections. gRPC's default of two per core would give every node its own thread, whereas
     * one that is shared serves several connections each time that it wakes.
     */
    @SuppressWarnings("deprecation") // Netty 4.1, which the tests of a user may have, lacks the replacement.
    private static final EventLoopGroup IO_THREADS = new NioEventLoopGroup(
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2), new DefaultThreadFactory("schism-grpc", true));

    private final Peer peer;
    private final ManagedChannel channel;
    private int users;

    private record Peer(InetSocketAddress address, Optional<SslContext> tls, int windowBytes) {
        ManagedChannel channel() {
            // Given a name, gRPC resolves it again whenever the connection fails.
            NettyChannelBuilder builder = address.isUnresolved()
                    ? NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
                    : NettyChannelBuilder.forAddress(address);
            builder.eventLoopGroup(IO_THREADS).channelType(NioSocketChannel.class);
            builder.disableRetry().proxyDetector(target -> null).maxInboundMessageSize(InputLimit.FRAME_SIZE.value());
            if (windowBytes > 0) {
                builder.flowControlWindow(windowBytes);
            }
            tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
            return builder.build();
        }
    }

    private SharedConnection(Peer peer) {
        this.peer = peer;
        this.channel = peer.channel();
    }

    /** Acquires the connection to a node. The caller must release it with {@link #release}. */
    static SharedConnection acquire(InetSocketAddress address, Optional<SslContext> tls) {
        synchronized (CURRENT) {
            SharedConnection connection = CURRENT.computeIfAbsent(new Peer(address, tls, 0), SharedConnection::new);
            connection.users++;
            return connection;
        }
    }

    /** Opens a connection to the same node that is not shared and has a fixed flow-control window. Release it too. */
    SharedConnection withWindow(int bytes) {
        SharedConnection connection = new SharedConnection(new Peer(peer.address, peer.tls, bytes));
        synchronized (CURRENT) {
            connection.users++;
        }
        return connection;
    }

    ManagedChannel channel() {
        return channel;
    }

    /**
     * Stops handing this connection to new users. Called when a call times out, because TCP retransmission backoff can
     * stall an existing connection for seconds after a partition heals.
     */
    void retire() {
        synchronized (CURRENT) {
            CURRENT.remove(peer, this);
        }
    }

    /** Releases the connection, and closes it if this was the last user. */
    void release() {
        synchronized (CURRENT) {
            users--;
            if (users > 0) {
                return;
            }
            CURRENT.remove(peer, this);
        }
        channel.shutdownNow();
    }
}
