package io.schism.workloads.internal.store;

import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;

/** What a client of the {@link StoreGenerator} does throughout a run. */
enum ClientRole {
    FULL_WATCHER,
    FILTERED_WATCHER,
    READER_WRITER,
    READER,
    WRITER,
    API_SERVER,
    LEASE_CHURNER,
    LEASE_KEEPER,
    /** Maintains the {@link SharedLeases}. */
    LEASE_HOLDER,
    /** Lists the keys of the {@link SharedLeases}. */
    LISTER,
    LOCKER,
    FUTURE_WATCHER,
    PAST_WATCHER,
    SLOW_WATCHER,
    /** Writes and reads the {@link ColdKeys}, and sends the requests of a {@link QuietPhase}. */
    AUDITOR;

    static final int AUDITOR_RANK = 14;

    /** Returns whether a client waits for the end of a {@link QuietPhase}. A quarter of the writers read instead. */
    boolean pausesWhenQuiet(int rank) {
        return this == READER_WRITER ? rank % 4 != 1 : this == LEASE_CHURNER || this == LOCKER || this == PAST_WATCHER;
    }

    /** Returns the role of a client. With fewer than two clients per node, the first watches and all others write. */
    static ClientRole of(int client, KnownState known, WorkloadOptions options) {
        int rank = known.clients.length < 2 * options.nodes() ? Math.min(client, 1) : client / options.nodes();
        ClientRole role = switch (known.store.mix()) {
            case EVERYTHING -> ofAllRequests(rank, known.store, options);
            case WATCH -> watcherOr(WRITER, rank);
            case KUBERNETES -> watcherOr(API_SERVER, rank);
            case LEASE -> rank == 0 ? FULL_WATCHER : rank == 2 ? LISTER : LEASE_HOLDER;
            case SERVICE_DISCOVERY -> watcherOr(rank % 4 == 3 ? LISTER : LEASE_HOLDER, rank);
        };
        boolean watches = role == FULL_WATCHER || role == PAST_WATCHER || role == FUTURE_WATCHER;
        return watches && !known.store.watches() ? READER_WRITER : role;
    }

    private static ClientRole watcherOr(ClientRole writer, int rank) {
        return rank == 0 ? FULL_WATCHER : rank % 4 == 2 ? FILTERED_WATCHER : writer;
    }

    private static ClientRole ofAllRequests(int rank, StoreCapabilities store, WorkloadOptions options) {
        return switch (rank) {
            case 0 -> FULL_WATCHER;
            case 2 -> store.leases() ? LEASE_CHURNER : PAST_WATCHER;
            case 4 -> store.locks() ? LOCKER : READER;
            case 5, 11, 12, 13 -> store.leases() ? LEASE_KEEPER : READER_WRITER;
            case 6 -> options.extras().contains(Feature.FUTURE_WATCHES) ? FUTURE_WATCHER : READER_WRITER;
            case 7 -> store.leases() ? PAST_WATCHER : READER_WRITER;
            case 8 -> store.leases() ? READER : READER_WRITER;
            case 9, 10 -> store.filteredWatches() ? FILTERED_WATCHER : READER_WRITER;
            case AUDITOR_RANK ->
                options.extras().contains(Feature.COLD_KEYS) && store.leases() && store.history()
                        ? AUDITOR
                        : READER_WRITER;
            case 16 ->
                options.extras().contains(Feature.SLOW_WATCHES) && store.filteredWatches()
                        ? SLOW_WATCHER
                        : READER_WRITER;
            default -> READER_WRITER;
        };
    }
}
