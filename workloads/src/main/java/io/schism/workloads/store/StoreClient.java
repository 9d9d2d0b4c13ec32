package io.schism.workloads.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.PositionedStore;
import io.schism.workloads.client.PositionedStore.Feed;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Sends each request unchanged, and keeps a watch stream open between operations. */
final class StoreClient implements Client {
    /** How long a watch operation waits for its first event. */
    private static final Duration PATIENCE = Duration.ofMillis(300);
    /** How long a watch operation collects events. Kept short, because the checker dates events by their operation. */
    private static final long COLLECTING_NANOS = 20_000_000;

    private static final int MOST_CHANGES = 5_000;

    private final PositionedStore store;
    private volatile @Nullable Feed feed;
    /** The request that continues the open stream. */
    private @Nullable Changes next;

    StoreClient(PositionedStore store) {
        this.store = store;
    }

    @Override
    public Outcome invoke(Operation invocation) {
        StoreRequest request = StoreRequest.of(invocation.f(), invocation.value());
        return request instanceof Changes changes
                ? follow(changes)
                : Outcome.ok(store.answer(request).json());
    }

    private Outcome follow(Changes request) {
        List<Entry> changes = new ArrayList<>();
        List<Entry> previous = new ArrayList<>();
        long position = request.from() - 1;
        try {
            Feed open = open(request);
            long until = System.nanoTime() + COLLECTING_NANOS;
            Optional<Told> told = open.next(PATIENCE);
            while (told.isPresent()) {
                changes.addAll(told.get().changes());
                previous.addAll(told.get().previous());
                position = Math.max(position, told.get().position());
                long left = until - System.nanoTime();
                if (left <= 0 || changes.size() >= MOST_CHANGES) {
                    break;
                }
                told = open.next(Duration.ofNanos(left));
            }
        } catch (StoreException e) {
            closeFeed();
            if (changes.isEmpty()) {
                throw e;
            }
        }
        next = new Changes(position + 1, false, request.until(), request.node(), request.watched());
        if (request.anew()) {
            closeFeed();
        }
        return Outcome.ok(new Told(position, changes, previous).json());
    }

    private Feed open(Changes request) {
        Feed open = feed;
        if (open != null && !request.equals(next)) {
            closeFeed();
            open = null;
        }
        if (open == null) {
            open = request.watched() == null
                    ? store.changes(request.from())
                    : store.changes(request.from(), request.watched());
            feed = open;
        }
        return open;
    }

    private void closeFeed() {
        Feed open = feed;
        feed = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return StoreRequest.of(invocation.f(), invocation.value()).readOnly();
    }

    @Override
    public void close() {
        closeFeed();
    }
}
