package io.schism.etcd.spi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Guarantee;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.spi.client.WrongResponseException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;
import shaded.schism.io.etcd.jetcd.api.WatchGrpc;
import shaded.schism.io.etcd.jetcd.api.WatchRequest;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;
import shaded.schism.io.grpc.Server;
import shaded.schism.io.grpc.netty.NettyServerBuilder;
import shaded.schism.io.grpc.stub.StreamObserver;

/** Tests a stream that reports watch 1 among others, against a server with scripted responses. */
class GrpcWatchStreamTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final EarlyWatchEvents earlyEvents = new EarlyWatchEvents();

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

    @Test
    void aWatchWithoutAStartRevisionDropsOnlyEventsThatRacedWithItsCreation() throws IOException {
        assertThat(currentWatch(6, 7, 8)).containsExactly(8L);
        assertThatThrownBy(() -> currentWatch(5, 8)).isInstanceOf(WrongResponseException.class);
        assertThatThrownBy(() -> currentWatch(6, 6)).isInstanceOf(WrongResponseException.class);
        assertThatThrownBy(() -> currentWatch(8, 7)).isInstanceOf(WrongResponseException.class);
    }

    @Test
    void countsEachWatchThatBeginsBeforeItsConfirmedRevision() throws IOException {
        assertThat(currentWatch(6, 7, 8)).containsExactly(8L);
        assertThat(currentWatch(8, 9)).containsExactly(8L, 9L);

        assertThat(earlyEvents.finish().guarantees())
                .extracting(Guarantee::describe)
                .containsExactly("watch-starts-after-confirmation: 1 checked, 1 excused by early-watch-event");
    }

    /** Returns which events a watch passes on that was registered between revisions 5 and 7. */
    private List<Long> currentWatch(long... revisions) throws IOException {
        List<WatchResponse> script = new ArrayList<>(List.of(created(0, 5), created(1, 7)));
        for (long revision : revisions) {
            WatchResponse.Builder response = event(1).toBuilder();
            response.getEventsBuilder(0).getKvBuilder().setModRevision(revision);
            script.add(response.build());
        }
        return withServer(2, script, channel -> {
            EarlyWatchEvents.Listener listener = (age, early) ->
                    earlyEvents.accept(new EarlyWatchEvents.FirstWatchEvent(age.toNanos(), 0, new Node("n1"), early));
            try (CurrentWatch watch = new CurrentWatch(channel, WatchCreateRequest.getDefaultInstance(), listener)) {
                return Stream.generate(() -> watch.next(TIMEOUT).orElseThrow())
                        .limit(1 + revisions.length)
                        .flatMap(response -> response.getEventsList().stream())
                        .map(event -> event.getKv().getModRevision())
                        .toList();
            }
        });
    }

    private static WatchResponse created(long id, long revision) {
        return WatchResponse.newBuilder()
                .setWatchId(id)
                .setCreated(true)
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .build();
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
        return withServer(1, List.of(script), channel -> {
            try (GrpcWatchStream stream = GrpcWatchStream.openPaused(channel, 1, reused)) {
                stream.resume();
                stream.cancel(2);
                return stream.next(TIMEOUT).orElseThrow();
            }
        });
    }

    /** Runs a client against a server that sends its script after a number of requests. */
    private static <T> T withServer(int requests, List<WatchResponse> script, Function<PinnedChannel, T> client)
            throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new ScriptedWatch(requests, script))
                .build()
                .start();
        try (PinnedChannel channel =
                PinnedChannel.open(new InetSocketAddress("127.0.0.1", server.getPort()), TIMEOUT, EtcdErrors::kindOf)) {
            return client.apply(channel);
        } finally {
            server.shutdownNow();
        }
    }

    private static final class ScriptedWatch extends WatchGrpc.WatchImplBase {
        private final List<WatchResponse> script;
        private int awaitedRequests;

        ScriptedWatch(int requests, List<WatchResponse> script) {
            this.awaitedRequests = requests;
            this.script = script;
        }

        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    if (--awaitedRequests == 0) {
                        script.forEach(responses::onNext);
                    }
                }

                @Override
                public void onError(Throwable cancellation) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
