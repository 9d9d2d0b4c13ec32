package io.schism.workloads.memory;

import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.workloads.client.WatchableStore.WatchStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/** A watch that delivers all pending events whenever it is polled, unless a {@link Bug} of the stream strikes. */
final class MemoryWatch implements WatchStream {
    private final MemoryCluster cluster;
    private final LongFunction<WatchResponse> eventsFrom;
    private final Deque<WatchResponse> buffered = new ArrayDeque<>();
    private long next;

    MemoryWatch(MemoryCluster cluster, long from, LongFunction<WatchResponse> eventsFrom) {
        this.cluster = cluster;
        this.eventsFrom = eventsFrom;
        this.next = cluster.store.bug() == Bug.WATCHES_START_EARLY ? from - 1 : from;
    }

    @Override
    public Optional<WatchResponse> next(Duration timeout) {
        if (buffered.isEmpty()) {
            WatchResponse pending = cluster.call(() -> eventsFrom.apply(next));
            if (pending.revision() >= next) {
                next = pending.revision() + 1;
                buffered.addAll(send(pending));
            }
        }
        return Optional.ofNullable(buffered.poll());
    }

    private List<WatchResponse> send(WatchResponse pending) {
        return switch (cluster.store.bug()) {
            case PROGRESS_TOO_EARLY -> List.of(new WatchResponse(pending.revision(), List.of()), pending);
            case PROGRESS_GOES_BACK -> List.of(pending, new WatchResponse(pending.revision() - 1, List.of()));
            case REVISIONS_SPLIT ->
                pending.changes().stream()
                        .map(event -> new WatchResponse(event.modRevision(), List.of(event)))
                        .toList();
            default -> List.of(pending);
        };
    }

    @Override
    public long nanoTime() {
        return cluster.now();
    }

    @Override
    public void close() {}
}
