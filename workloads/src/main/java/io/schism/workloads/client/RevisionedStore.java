package io.schism.workloads.client;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.spi.client.FilteredWatchStore;

/**
 * A key-value store that reports a revision, such as a Raft log index, in every response. Revisions start at 1 and
 * increase with every write; they may have gaps. Each key has a version, a create_revision and a mod_revision.
 *
 * <p>This interface requires only {@link StoreRequest.Get}, {@link StoreRequest.Put} and {@link StoreRequest.Delete}
 * of a single key at the latest revision. A store accepts more by also implementing {@link RangeStore},
 * {@link TransactionalStore}, {@link MultiVersionStore}, {@link WatchableStore}, {@link FilteredWatchStore},
 * {@link LeaseStore} or {@link LockStore}. The {@code store} workload uses those that exist.
 *
 * <p>All methods throw {@link StoreException} on failure, with {@link StoreException.Kind#UNSUPPORTED} for an
 * unsupported request.
 */
public interface RevisionedStore {
    /** Features that some releases of a system implement incorrectly. Clients use only the enabled ones. */
    enum Feature {
        /** {@link StoreRequest.Compact}, and watches that start exactly at the compaction revision. */
        COMPACTION,
        /** Watch progress requests. */
        PROGRESS,
        /** Watches that start at a future revision. */
        FUTURE_WATCHES,
        /** Historical reads inside transactions, at revisions that may have been compacted. */
        HISTORICAL_READS_IN_TRANSACTIONS,
        /** Transaction comparisons over a key range. */
        RANGE_COMPARISONS,
        /** Transaction comparisons of a key's lease. */
        LEASE_COMPARISONS,
        /** Range reads with a {@link io.schism.checkers.store.RevisionFilter}. */
        REVISION_FILTERS,
        /** Watches with an {@link io.schism.checkers.store.EventFilter}. */
        EVENT_FILTERS,
        /** Puts that {@linkplain io.schism.checkers.store.Keep keep} the key's value or lease. */
        PARTIAL_PUTS,
        /** {@link StoreRequest.Leader}, {@link StoreRequest.Proclaim}, and locking a lock again while holding it. */
        LEADER_REQUESTS,
        /**
         * Physical compactions, and compactions at the latest revision while writes are paused. Without {@link
         * #COMPACTION}, clients send only the latter, and only while a fault waits for one.
         */
        QUIET_COMPACTION,
        /** Keys that are seldom written, some of them attached to leases with a TTL of an hour. */
        COLD_KEYS,
        /** Values of the form {@code NAME*BYTES}, which the adapter expands to that size and contracts again. */
        LARGE_VALUES,
        /** Watches with a {@linkplain WatchOptions#pauseMillis pause}. */
        SLOW_WATCHES,
        /** Watches from revision 0. Their first response has no events, and names the revision that they follow. */
        CURRENT_WATCHES,
        /** Reads and deletes of a range {@linkplain KeyRange#from without an end}. */
        OPEN_RANGES,
        /**
         * Range reads with any combination of options, and transactions with range deletes, serializable reads and puts
         * that keep a lease or a value.
         */
        COMBINED_OPTIONS,
        /** Keys that end in escaped bytes, such as {@code \xff\x00}, which the adapter converts. */
        BINARY_KEYS,
        /** {@link StoreRequest.ListLeases}. */
        LEASE_LISTS,
        /** {@link StoreRequest.Leader} requests that are observed. */
        OBSERVED_LEADERS,
        /**
         * Requests that must have no effect: a transaction that puts one key twice, a grant of an ID that is in use,
         * and a resign with an outdated key.
         */
        INVALID_REQUESTS,
        /**
         * Reads with {@link #COMBINED_OPTIONS} that etcd gets wrong: a negative revision in a stream or a transaction,
         * and an ascending stream without a limit. Without this feature, clients send only a few of them, from the
         * second to the fifth minute of a run.
         */
        BOUNDARY_READS,
        /**
         * Transactions without any step, which only compare. Without this feature but with {@link #COMBINED_OPTIONS},
         * clients send only a few of them, from 40 s to 3 minutes into a run.
         */
        EMPTY_TRANSACTIONS,
        /** Watches with a {@linkplain WatchOptions#script script}. They also need {@link #PROGRESS}. */
        STREAM_SCRIPTS,
        /**
         * Scripts that request progress before their watch is confirmed. Without this feature, only the final phase of
         * a run of more than 40 s has them.
         */
        EARLY_PROGRESS,
        /** Lock requests that time out in the queue, in the final phase of a run of more than 40 s. */
        TIMED_OUT_LOCKS
    }

    /** Executes any supported request except {@link StoreRequest.Changes}, without retries. */
    StoreResponse execute(StoreRequest request);

    /** Returns whether requests are known to go straight to a member, without a proxy that may repeat them. */
    default boolean direct() {
        return false;
    }

    /** Returns whether the store supports {@link StoreRequest.Append}. */
    default boolean supportsAppend() {
        return false;
    }

    /**
     * A store whose {@link #execute} reads and deletes key ranges. A {@link StoreRequest.Get} of a range may have a
     * limit and a sort order, and may ask for only the keys or their count.
     */
    interface RangeStore extends RevisionedStore {
        /** Returns all entries whose key has the prefix, in key order. */
        default GetResult prefix(String prefix) {
            return (GetResult) execute(new Get(KeyRange.prefix(prefix)));
        }
    }

    /** A store whose {@link #execute} accepts {@link StoreRequest.Txn}, including nested transactions. */
    interface TransactionalStore extends RevisionedStore {}

    /**
     * A store whose {@link #execute} reads at a past revision ({@link StoreRequest.Get#at}). It reports a revision that
     * it no longer retains as {@link StoreException.Kind#COMPACTED}.
     */
    interface MultiVersionStore extends RevisionedStore {}

    /**
     * A store whose {@link #execute} accepts {@link StoreRequest.Grant}, {@link StoreRequest.KeepAlive},
     * {@link StoreRequest.Revoke} and puts with a lease. Checking when leased keys disappear needs range reads,
     * transactions and watches.
     */
    interface LeaseStore extends RangeStore, TransactionalStore, WatchableStore {}

    /**
     * A store whose {@link #execute} accepts {@link StoreRequest.Acquire} and {@link StoreRequest.Release}, for locks
     * and elections that are tied to a lease.
     */
    interface LockStore extends LeaseStore {}

    /**
     * A store that can stream a range in chunks, all at one revision, while other clients write. With {@link
     * Feature#COMBINED_OPTIONS}, {@link #execute} also accepts a {@linkplain Get#streamed streamed} read.
     */
    interface StreamingStore extends RangeStore {
        /** Returns all entries of the range in key order, assembled from all chunks. */
        GetResult stream(KeyRange keys);
    }
}
