package io.schism.etcd.internal.client;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.schism.grpc.spi.PinnedChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A watch with start_revision 0. Its first response is the confirmation, after whose revision it must deliver every
 * event. The member reads that revision after it has registered the watch, so earlier events may follow too; they are
 * dropped. Not thread-safe, except for {@link #close}.
 */
final class CurrentWatch implements WatchSource {
    private final GrpcWatchStream stream;
    private final WatchResponse confirmation;
    private boolean confirmed;

    CurrentWatch(PinnedChannel channel, WatchCreateRequest watch) {
        stream = GrpcWatchStream.open(
                channel, List.of(watch.toBuilder().setStartRevision(0).build()));
        confirmation = WatchResponse.newBuilder()
                .setCreated(true)
                .setHeader(ResponseHeader.newBuilder().setRevision(stream.createdAt()))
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
                .dropWhile(event -> event.getKv().getModRevision() <= stream.createdAt())
                .toList();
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
