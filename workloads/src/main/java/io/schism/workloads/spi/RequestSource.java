package io.schism.workloads.spi;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.workloads.WorkloadOptions;
import java.util.Optional;

/** Draws the requests of the {@code store} workload for a caller that decides when and where to send each. Not thread-safe. */
public interface RequestSource {
    /** A TTL that outlasts every test, in seconds. */
    long ENDLESS_TTL = 86_400;

    /** The families of requests. */
    enum Family {
        WRITE,
        READ,
        WATCH,
        COMPACTION,
        LEASE;

        /** Returns the family of a request; empty for those of locks and elections. */
        public static Optional<Family> of(StoreRequest request) {
            return switch (request.type()) {
                case PUT, APPEND, GET, DELETE, TXN -> Optional.of(request.readOnly() ? READ : WRITE);
                case CHANGES -> Optional.of(WATCH);
                case COMPACT -> Optional.of(COMPACTION);
                case GRANT, KEEP_ALIVE, REVOKE, LIST_LEASES -> Optional.of(LEASE);
                case LOCK, CAMPAIGN, UNLOCK, RESIGN, LEADER, PROCLAIM -> Optional.empty();
            };
        }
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
