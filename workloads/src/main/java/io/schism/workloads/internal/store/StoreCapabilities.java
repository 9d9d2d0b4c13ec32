package io.schism.workloads.internal.store;

import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.RevisionedStore.LockStore;
import io.schism.workloads.client.RevisionedStore.MultiVersionStore;
import io.schism.workloads.client.RevisionedStore.RangeStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.util.ArrayList;
import java.util.List;

/** What a run may send: its mix and the optional capabilities of the store. Resolved once, for all requests. */
record StoreCapabilities(
        RequestMix mix,
        boolean ranges,
        boolean transactions,
        boolean history,
        boolean watches,
        boolean filteredWatches,
        boolean leases,
        boolean locks) {
    static StoreCapabilities of(WorkloadOptions options) {
        return of(options, RequestMix.EVERYTHING);
    }

    static StoreCapabilities of(WorkloadOptions options, RequestMix mix) {
        return new StoreCapabilities(
                mix,
                options.supports(RangeStore.class),
                options.supports(TransactionalStore.class),
                options.supports(MultiVersionStore.class),
                options.supports(WatchableStore.class),
                options.supports(FilteredWatchStore.class),
                options.supports(LeaseStore.class),
                options.supports(LockStore.class));
    }

    /** Returns the names of the capabilities that the store lacks. */
    List<String> missing() {
        List<String> missing = new ArrayList<>();
        addUnless(ranges, "key ranges", missing);
        addUnless(transactions, "transactions", missing);
        addUnless(history, "historical reads", missing);
        addUnless(filteredWatches, watches ? "single-key watches" : "watches", missing);
        addUnless(leases, "leases", missing);
        addUnless(locks, "locks", missing);
        return missing;
    }

    private static void addUnless(boolean supported, String name, List<String> missing) {
        if (!supported) {
            missing.add(name);
        }
    }
}
