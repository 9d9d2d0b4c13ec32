package io.schism.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.WrongResponseException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a stream that reports watch 1 among others, against a server with scripted responses. */
class GrpcWatchStreamTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void rejectsAnEventAfterItsWatchWasCancelled() throws IOException {
        assertThat(firstResponse(false, event(2), cancelled(2), event(1))).isEqualTo(event(1));
        assertThatThrownBy(() -> firstResponse(false, cancelled(2), event(2), event(1)))
                .isInstanceOf(WrongResponseException.class)
                .hasMessageContaining("watch_id 2");
    }

    @Test
    void expectsOneCancellationOfAReusedId() throws IOException {
        assertThat(firstResponse(true, cancelled(1), event(1))).isEqualTo(event(1));
        assertThatThrownBy(() -> firstResponse(true, cancelled(1), cancelled(1)))
                .isInstanceOf(StoreException.class);
        assertThatThrownBy(() -> firstResponse(false, cancelled(1))).isInstanceOf(StoreException.class);
    }

    @Test
    void rejectsAnEventThatProgressBeforeTheConfirmationHasCovered() throws IOException {
        WatchResponse progress = WatchResponse.newBuilder()
                .setWatchId(-1)
                .setHeader(ResponseHeader.newBuilder().setRevision(5))
                .build();
        WatchResponse created =
                WatchResponse.newBuilder().setWatchId(1).setCreated(true).build();
        WatchResponse.Builder later = event(1).toBuilder();
        later.getEventsBuilder(0).getKvBuilder().setModRevision(6);

        assertThat(firstResponse(false, progress, created, later.build())).isEqualTo(later.build());
        assertThatThrownBy(() -> firstResponse(false, progress, created, event(1)))
                .isInstanceOf(WrongResponseException.class)
                .hasMessageContaining("before it confirmed the watch");
    }

    private static WatchResponse event(long id) {
        return WatchResponse.newBuilder()
                .setWatchId(id)
                .addEvents(Event.getDefaultInstance())
                .build();
    }

    private static WatchResponse cancelled(long id) {
        return WatchResponse.newBuilder().setWatchId(id).setCanceled(true).build();
    }

    private static WatchResponse firstResponse(boolean reused, WatchResponse... script) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new ScriptedWatch(List.of(script)))
                .build()
                .start();
        try (PinnedChannel channel = PinnedChannel.open(
                        new InetSocketAddress("127.0.0.1", server.getPort()), TIMEOUT, EtcdErrors::kindOf);
                GrpcWatchStream stream = GrpcWatchStream.openPaused(channel, 1, reused)) {
            stream.resume();
            stream.cancel(2);
            return stream.next(TIMEOUT).orElseThrow();
        } finally {
            server.shutdownNow();
        }
    }

    private static final class ScriptedWatch extends WatchGrpc.WatchImplBase {
        private final List<WatchResponse> script;

        ScriptedWatch(List<WatchResponse> script) {
            this.script = script;
        }

        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    script.forEach(responses::onNext);
                }

                @Override
                public void onError(Throwable cancellation) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
