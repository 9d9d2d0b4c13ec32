package io.schism.etcd.internal.external;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.util.List;

/**
 * Watches a store that other clients compact. etcd omits prev_kv if it has been compacted, which a checker excuses only
 * after a compaction in its own history. A watch that lacks a prev_kv for this reason therefore ends as compacted, as
 * if the compaction had come a little earlier.
 */
public final class SharedHistory implements FilteredWatchStore {
    private final FilteredWatchStore store;

    private final boolean plainWatches;

    /** Leaves out the idle watches, pauses and scripts, which only add load. */
    public SharedHistory(FilteredWatchStore store) {
        this(store, true);
    }

    private SharedHistory(FilteredWatchStore store, boolean plainWatches) {
        this.store = store;
        this.plainWatches = plainWatches;
    }

    /** Opens every watch as it is requested. */
    public static SharedHistory withAllOptions(FilteredWatchStore store) {
        return new SharedHistory(store, false);
    }

    @Override
    public StoreResponse execute(StoreRequest request) {
        return store.execute(request);
    }

    @Override
    public WatchStream watch(long from) {
        return store.watch(from);
    }

    @Override
    public WatchStream watch(long from, WatchOptions watched) {
        WatchStream stream = store.watch(
                from,
                plainWatches
                        ? new WatchOptions(
                                watched.keys(), watched.previous(), 0, watched.events(), watched.requireLeader())
                        : watched);
        return watched.previous() ? stream.map(this::requirePrevious) : stream;
    }

    private WatchResponse requirePrevious(WatchResponse response) {
        List<Entry> replacing = response.changes().stream()
                .filter(change -> change.deleted() || change.version() > 1)
                .toList();
        if (replacing.size() > response.previous().size()) {
            requireStateBefore(replacing.get(0).modRevision());
        }
        return response;
    }

    /** Throws the member's error if it has compacted the state before a revision. */
    private void requireStateBefore(long revision) {
        var _ = store.execute(new Get(KeyRange.one("compacted"), revision - 1, 0, null, Part.COUNT, true));
    }
}
