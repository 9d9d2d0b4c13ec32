package io.schism.workloads.internal.set;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.client.WatchableStore.WatchStream;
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
    private static final Duration WATCH_TIMEOUT = Duration.ofMillis(500);
    private static final String PREFIX = "cached/";
    private static final long EMPTY = -1;

    private final WatchableStore store;
    private final boolean reloadOnCompaction;
    private final Map<String, TreeSet<Long>> cache = new HashMap<>();
    /** The revision that the client believes its cache reflects. */
    private long revision = EMPTY;

    private @Nullable WatchStream watch;

    /**
     * Creates a client with an empty cache.
     *
     * @param reloadOnCompaction whether to reload the cache if the events that it needs have been compacted
     */
    CachingClient(WatchableStore store, boolean reloadOnCompaction) {
        this.store = store;
        this.reloadOnCompaction = reloadOnCompaction;
    }

    @Override
    public Outcome invoke(Operation invocation) {
        String set = String.valueOf(invocation.key());
        return switch (invocation.f()) {
            case SetWorkload.ADD -> {
                Object element = Objects.requireNonNull(invocation.value(), "element");
                var _ = store.execute(new Put(PREFIX + set + "/" + element, set + "." + element));
                yield Outcome.ok(element);
            }
            case SetWorkload.READ -> {
                follow(store.execute(new Get(PREFIX)).revision());
                yield Outcome.ok(List.copyOf(cache.getOrDefault(set, new TreeSet<>())));
            }
            default -> throw Client.unknownOperation(invocation);
        };
    }

    /** Applies events until the cache reaches the given revision. */
    private void follow(long targetRevision) {
        if (revision == EMPTY) {
            GetResult all = (GetResult) store.execute(new Get(KeyRange.prefix(PREFIX)));
            cache.clear();
            all.entries().forEach(this::apply);
            revision = all.revision();
        }
        while (revision < targetRevision) {
            WatchResponse response = next(targetRevision);
            response.changes().forEach(this::apply);
            revision = Math.max(revision, response.revision()); // an empty response may have revision 0
        }
    }

    private WatchResponse next(long targetRevision) {
        try {
            watch = watch == null ? store.watch(revision + 1) : watch;
            return watch.next(WATCH_TIMEOUT)
                    .orElseThrow(() -> new StoreException(
                            Kind.TIMEOUT,
                            "the cache is at revision " + revision + " but the store is at revision " + targetRevision,
                            null));
        } catch (StoreException e) {
            close();
            if (e.kind() == Kind.COMPACTED) {
                revision = reloadOnCompaction ? EMPTY : targetRevision;
            }
            throw e;
        }
    }

    private void apply(Entry entry) {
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
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
