package io.schism.workloads.spi.client;

import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.client.WatchableStore;

/** A store that can watch a key or a range, with prev_kv and with other watches on the same connection. */
public interface FilteredWatchStore extends WatchableStore {
    /** Watches the given keys, starting at the given revision. */
    WatchStream watch(long from, WatchOptions watched);
}
