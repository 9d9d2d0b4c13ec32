package io.schism.workloads.spi;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.workloads.WorkloadOptions;

/**
 * Draws the requests of the {@code store} workload for a caller that decides when and where to send each. Not
 * thread-safe.
 */
public interface RequestSource {
    /** A TTL that outlasts every test, in seconds. */
    long ENDLESS_TTL = 86_400;

    /** The families of requests. */
    enum Family {
        WRITE,
        READ,
        WATCH,
        COMPACTION,
        LEASE
    }

    /** A workload that has such a source. */
    interface Factory {
        /**
         * Returns a new source, which the seed of the options determines.
         *
         * @param first the number from which values and lease IDs count; positive
         * @param expiring whether leases may have less than the {@link #ENDLESS_TTL}
         */
        RequestSource requests(WorkloadOptions options, long first, boolean expiring);
    }

    /** Returns whether the store has such requests. */
    boolean supports(Family family);

    /** Draws a request of a supported family. */
    StoreRequest next(Family family);

    /** Learns the revisions, entries and leases that later requests refer to. */
    void succeeded(StoreRequest request, StoreResponse response);
}
