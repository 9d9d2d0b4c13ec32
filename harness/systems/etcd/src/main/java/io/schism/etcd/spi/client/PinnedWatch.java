package io.schism.etcd.spi.client;

import io.schism.checkers.store.Entry;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.ClientLibrary;
import io.schism.workloads.client.ClientLibrary.Listener;
import io.schism.workloads.client.StoreException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import shaded.schism.io.etcd.jetcd.api.WatchGrpc;
import shaded.schism.io.etcd.jetcd.api.WatchProgressRequest;
import shaded.schism.io.etcd.jetcd.api.WatchRequest;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;
import shaded.schism.io.grpc.stub.ClientCallStreamObserver;

/**
 * A watch at one member that resumes after every error, at the revision after the last event or progress notification.
 * A confirmation moves that revision only if the watch has none yet. Thread-safe.
 */
final class PinnedWatch implements ClientLibrary.Subscription {
    private static final Executor AFTER_BACKOFF =
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

    private final PinnedChannel channel;
    private final ClientLibrary.WatchRequest request;
    private final Listener listener;
    private @Nullable ClientCallStreamObserver<WatchRequest> stream;
    private long next;
    private boolean closed;

    private PinnedWatch(PinnedChannel channel, ClientLibrary.WatchRequest request, Listener listener) {
        this.channel = channel;
        this.request = request;
        this.listener = listener;
        this.next = request.from();
    }

    static PinnedWatch start(PinnedChannel channel, ClientLibrary.WatchRequest request, Listener listener) {
        PinnedWatch watch = new PinnedWatch(channel, request, listener);
        watch.open();
        return watch;
    }

    private synchronized void open() {
        if (closed) {
            return;
        }
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
                .setKey(Bytes.of(request.keys().first()))
                .setRangeEnd(StoreRpcs.end(request.keys()))
                .setStartRevision(next);
        if (!request.puts()) {
            create.addFilters(FilterType.NOPUT);
        }
        if (!request.deletes()) {
            create.addFilters(FilterType.NODELETE);
        }
        stream = channel.stream(
                WatchGrpc.getWatchMethod(),
                request.requireLeader() ? Map.of("hasleader", "true") : Map.of(),
                this::received,
                this::failed);
        stream.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    private synchronized void received(WatchResponse response) {
        long revision = response.getHeader().getRevision();
        if (closed) {
            return;
        }
        if (response.getCanceled()) {
            listener.ended(
                    response.getCompactRevision() > 0
                            ? "compacted at revision " + response.getCompactRevision()
                            : response.getCancelReason());
            close();
        } else if (response.getCreated()) {
            next = next == 0 ? revision + 1 : next;
            listener.created(revision);
        } else if (response.getEventsCount() == 0) {
            next = Math.max(next, revision + 1);
            listener.progress(revision);
        } else {
            List<Entry> events =
                    response.getEventsList().stream().map(StoreRpcs::change).toList();
            next = Math.max(next, events.get(events.size() - 1).modRevision() + 1);
            listener.events(events);
        }
    }

    private synchronized void failed(StoreException error) {
        if (!closed) {
            listener.error(String.valueOf(error.getMessage()));
            AFTER_BACKOFF.execute(this::open);
        }
    }

    @Override
    public synchronized void requestProgress() {
        if (!closed && stream != null) {
            stream.onNext(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (stream != null) {
            stream.cancel("closed by the client", null);
        }
    }
}
