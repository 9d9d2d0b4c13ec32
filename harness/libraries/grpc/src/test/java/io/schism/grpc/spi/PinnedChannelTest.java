package io.schism.grpc.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.api.Await;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.PutRequest;
import shaded.schism.io.etcd.jetcd.api.PutResponse;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.grpc.Attributes;
import shaded.schism.io.grpc.Server;
import shaded.schism.io.grpc.ServerTransportFilter;
import shaded.schism.io.grpc.Status;
import shaded.schism.io.grpc.netty.NettyServerBuilder;
import shaded.schism.io.grpc.stub.StreamObserver;

/** Uses real sockets to test whether failed calls are classified as sent or not sent. */
@Timeout(60)
class PinnedChannelTest {
    /** Runs tasks that block. On JDK 25, the common pool of a two-core machine runs only one at a time. */
    private static final Executor OWN_THREAD = task -> new Thread(task).start();

    /** Timeout for calls that are expected to time out. */
    private static final Duration SHORT = Duration.ofSeconds(1);

    private static final Duration LONG = Duration.ofSeconds(20);

    private final AtomicInteger received = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();

    private static Kind put(InetSocketAddress address, Duration deadline) {
        try (PinnedChannel channel = PinnedChannel.open(address, deadline, PinnedChannel::transportError)) {
            return put(channel);
        }
    }

    private static Kind put(PinnedChannel channel) {
        PutRequest request =
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        return catchThrowableOfType(StoreException.class, () -> channel.call(KVGrpc.getPutMethod(), request))
                .kind();
    }

    /** Repeats a call until a connection is established before its deadline. */
    private static Kind sent(Supplier<Kind> call) {
        return Await.until(
                "the call is sent",
                Duration.ofMinutes(1),
                () -> Optional.of(call.get()).filter(kind -> kind != Kind.NOT_SENT));
    }

    private Server serve(int port, Status status) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        connections.incrementAndGet();
                        return attributes;
                    }
                })
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
                        received.incrementAndGet();
                        if (!status.isOk()) {
                            observer.onError(status.asRuntimeException());
                        }
                    }
                })
                .build()
                .start();
    }

    @Test
    void reportsNotSentWhenPortIsClosed() throws IOException {
        ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        InetSocketAddress closedAddress = new InetSocketAddress(socket.getInetAddress(), socket.getLocalPort());
        socket.close();

        assertThat(put(closedAddress, LONG)).isEqualTo(Kind.NOT_SENT);
    }

    @Test
    void reportsNotSentWhenHandshakeHangs() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            assertThat(put(new InetSocketAddress(silent.getInetAddress(), silent.getLocalPort()), SHORT))
                    .isEqualTo(Kind.NOT_SENT);
        }
    }

    @Test
    void reportsNotSentWhenConnectionIsResetBeforeHandshake() throws Exception {
        try (ServerSocket resettingServer = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread acceptor = new Thread(() -> {
                while (!resettingServer.isClosed()) {
                    try (Socket caller = resettingServer.accept()) {
                        caller.setSoLinger(true, 0);
                    } catch (IOException closed) {
                        return;
                    }
                }
            });
            acceptor.start();
            assertThat(put(
                            new InetSocketAddress(resettingServer.getInetAddress(), resettingServer.getLocalPort()),
                            LONG))
                    .isEqualTo(Kind.NOT_SENT);
            resettingServer.close();
            acceptor.join();
        }
    }

    @Test
    void reportsTimeoutWhenServerNeverResponds() throws IOException {
        Server server = serve(0, Status.OK);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
        try (PinnedChannel channel = PinnedChannel.open(address, SHORT, PinnedChannel::transportError)) {
            assertThat(sent(() -> put(channel))).isEqualTo(Kind.TIMEOUT);
            Await.until(
                    "the call is at the server",
                    LONG,
                    () -> Optional.of(received).filter(n -> n.get() > 0));
            assertThat(received).hasValue(1);
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void doesNotRetryWhenServerIsUnavailable() throws IOException {
        Server server = serve(0, Status.UNAVAILABLE);
        try {
            assertThat(put(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()), LONG))
                    .isEqualTo(Kind.UNAVAILABLE);
            assertThat(received).hasValue(1);
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void reconnectsWhenServerRestarts() throws Exception {
        Server server = serve(0, Status.UNAVAILABLE);
        int port = server.getPort();
        try (PinnedChannel channel = PinnedChannel.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port), LONG, PinnedChannel::transportError)) {
            assertThat(put(channel)).isEqualTo(Kind.UNAVAILABLE);
            server.shutdownNow().awaitTermination();
            long limit = System.nanoTime() + Duration.ofSeconds(20).toNanos();
            while (put(channel) != Kind.NOT_SENT) {
                // Until the channel notices the closed connection, its calls are indeterminate.
                assertThat(System.nanoTime()).isLessThan(limit);
            }
            for (int i = 0; i < 5; i++) {
                assertThat(put(channel)).isEqualTo(Kind.NOT_SENT);
            }

            server = serve(port, Status.UNAVAILABLE);

            assertThat(sent(() -> put(channel))).isEqualTo(Kind.UNAVAILABLE);
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void sharesConnectionUntilCallTimesOut() throws Exception {
        Server server = serve(0, Status.OK);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
        try (PinnedChannel openChannel = PinnedChannel.open(address, LONG, PinnedChannel::transportError)) {
            PinnedChannel closedChannel = PinnedChannel.open(address, LONG, PinnedChannel::transportError);
            CompletableFuture<Kind> ended = CompletableFuture.supplyAsync(() -> put(closedChannel), OWN_THREAD);
            CompletableFuture<Kind> waiting = CompletableFuture.supplyAsync(() -> put(openChannel), OWN_THREAD);
            Await.until(
                    "both calls are at the server",
                    LONG,
                    () -> Optional.of(received).filter(n -> n.get() == 2));

            closedChannel.close();

            assertThat(ended.get()).isEqualTo(Kind.UNAVAILABLE);
            assertThat(waiting)
                    .as("another channel's call on the same connection")
                    .isNotDone();
            assertThat(put(closedChannel)).as("after close").isEqualTo(Kind.NOT_SENT);
            assertThat(put(address, SHORT)).isEqualTo(Kind.TIMEOUT);
            assertThat(connections).hasValue(1);
            assertThat(sent(() -> put(address, SHORT))).isEqualTo(Kind.TIMEOUT);
            Await.until(
                    "there is a new connection",
                    LONG,
                    () -> Optional.of(connections).filter(n -> n.get() > 1));
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void treatsUnimplementedMethodAsIndeterminate() throws IOException {
        Server server = NettyServerBuilder.forPort(0).build().start();
        try (PinnedChannel channel = PinnedChannel.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()),
                LONG,
                PinnedChannel::transportError)) {
            StoreException failure = catchThrowableOfType(
                    StoreException.class,
                    () -> channel.call(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance()));
            assertThat(failure.kind()).isEqualTo(Kind.OTHER);
            assertThat(failure.kind().definite()).isFalse();
        } finally {
            server.shutdownNow();
        }
    }
}
