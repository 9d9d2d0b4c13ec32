package io.schism.workloads.set;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.Keys;
import io.schism.checkers.replay.StoreAnswer.Found;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.PositionedStore;
import io.schism.workloads.client.PositionedStore.Feed;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes each element as its own key and serves reads from a local cache, which is loaded once and then updated by a
 * watch. Not thread-safe.
 */
final class CachingClient implements Client {
    private static final Duration PATIENCE = Duration.ofMillis(500);
    private static final String PREFIX = "cached/";
    private static final long EMPTY = -1;

    private final PositionedStore store;
    private final boolean careful;
    private final Map<String, TreeSet<Long>> cache = new HashMap<>();
    /** The revision that the client believes its cache reflects. */
    private long position = EMPTY;

    private @Nullable Feed feed;

    /**
     * Creates a client with an empty cache.
     *
     * @param careful whether to reload the cache after missing events to compaction
     */
    CachingClient(PositionedStore store, boolean careful) {
        this.store = store;
        this.careful = careful;
    }

    @Override
    public Outcome invoke(Operation invocation) {
        String set = String.valueOf(invocation.key());
        return switch (invocation.f()) {
            case SetWorkload.ADD -> {
                Object element = Objects.requireNonNull(invocation.value(), "element");
                var unused = store.answer(new Put(PREFIX + set + "/" + element, set + "." + element));
                yield Outcome.ok(element);
            }
            case SetWorkload.READ -> {
                follow(store.answer(new Get(PREFIX)).position());
                yield Outcome.ok(List.copyOf(cache.getOrDefault(set, new TreeSet<>())));
            }
            default -> throw Client.unknown(invocation);
        };
    }

    /** Applies events until the cache reaches the given revision. */
    private void follow(long now) {
        if (position == EMPTY) {
            Found all = (Found) store.answer(new Get(Keys.prefix(PREFIX)));
            cache.clear();
            all.entries().forEach(this::take);
            position = all.position();
        }
        while (position < now) {
            Told told = next(now);
            told.changes().forEach(this::take);
            position = Math.max(position, told.position()); // an empty response may have revision 0
        }
    }

    private Told next(long now) {
        try {
            feed = feed == null ? store.changes(position + 1) : feed;
            return feed.next(PATIENCE)
                    .orElseThrow(() -> new StoreException(
                            Kind.TIMEOUT,
                            "the cache is at revision " + position + " but the store is at revision " + now,
                            null));
        } catch (StoreException e) {
            close();
            if (e.kind() == Kind.COMPACTED) {
                position = careful ? EMPTY : now;
            }
            throw e;
        }
    }

    private void take(Entry entry) {
        if (!entry.key().startsWith(PREFIX)) {
            return; // not a key of this workload
        }
        String[] names = entry.key().substring(PREFIX.length()).split("/");
        cache.computeIfAbsent(names[0], set -> new TreeSet<>()).add(Long.parseLong(names[1]));
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return invocation.f().equals(SetWorkload.READ);
    }

    @Override
    public void close() {
        if (feed != null) {
            feed.close();
            feed = null;
        }
    }
}
