package io.schism.etcd.spi.client;

import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.spi.client.WrongResponseException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;
import shaded.schism.io.etcd.jetcd.api.WatchCreateRequest;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;

/**
 * A watch with start_revision 0. Its first response is the confirmation, after whose revision it must deliver every
 * event. The member reads that revision after it has registered the watch, so earlier events may follow too; they are
 * dropped. An idle watch that precedes it on the stream bounds them, because the member has passed the revision of that
 * confirmation when it registers this one. A separate read would not do, as the member may restart after it.
 *
 * <p>Not thread-safe, except for {@link #close}.
 */
final class CurrentWatch implements WatchSource {
    private final GrpcWatchStream stream;
    private final WatchResponse confirmation;
    private final EarlyWatchEvents.Listener listener;
    private final long requestedNanos = System.nanoTime();
    private boolean confirmed;
    private boolean receivedEvent;

    /** The highest revision that precedes the watch, or that it has delivered. */
    private long passed;

    CurrentWatch(PinnedChannel channel, WatchCreateRequest watch, EarlyWatchEvents.Listener listener) {
        this.listener = listener;
        WatchCreateRequest idle =
                WatchCreateRequest.newBuilder().setKey(Bytes.of("idle0")).build();
        stream = GrpcWatchStream.open(
                channel, List.of(idle, watch.toBuilder().setStartRevision(0).build()));
        passed = stream.createdAt(0);
        confirmation = WatchResponse.newBuilder()
                .setCreated(true)
                .setHeader(ResponseHeader.newBuilder().setRevision(stream.createdAt(1)))
                .build();
    }

    @Override
    public Optional<WatchResponse> next(Duration timeout) {
        if (!confirmed) {
            confirmed = true;
            return Optional.of(confirmation);
        }
        return stream.next(timeout).map(this::withoutEarlierEvents);
    }

    private WatchResponse withoutEarlierEvents(WatchResponse response) {
        List<Event> later = response.getEventsList().stream()
                .dropWhile(event -> event.getKv().getModRevision() <= stream.createdAt(1))
                .toList();
        for (Event dropped : response.getEventsList().subList(0, response.getEventsCount() - later.size())) {
            long revision = dropped.getKv().getModRevision();
            if (revision <= passed) {
                throw new WrongResponseException("delivered revision " + revision
                        + ", although it had no start revision and its stream had already reached revision " + passed);
            }
        }
        if (!receivedEvent && response.getEventsCount() > 0) {
            receivedEvent = true;
            listener.firstEvent(
                    Duration.ofNanos(System.nanoTime() - requestedNanos), later.size() < response.getEventsCount());
        }
        for (Event event : response.getEventsList()) {
            passed = Math.max(passed, event.getKv().getModRevision());
        }
        if (later.size() == response.getEventsCount()) {
            return response;
        }
        // Without events, the response would pass for a progress notification.
        return later.isEmpty()
                ? confirmation
                : response.toBuilder().clearEvents().addAllEvents(later).build();
    }

    @Override
    public int available() {
        return stream.available();
    }

    @Override
    public void requestProgress() {
        stream.requestProgress();
    }

    @Override
    public void close() {
        stream.close();
    }
}
