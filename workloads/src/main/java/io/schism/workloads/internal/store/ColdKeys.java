package io.schism.workloads.internal.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.internal.store.KnownState.LeasePool;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Builds the requests for keys that stay untouched across faults. The next write of a hot key covers whatever a
 * restart, a snapshot, a compaction or a defragmentation did to it. A cold key keeps the damage until every node has
 * read it.
 *
 * <p>The keys are written with log-uniform frequencies, from every second to once per run. Some are attached to leases
 * that never expire, and are revoked about 20 s later: each node must then delete exactly the same keys, although it
 * may have rebuilt its attachments from disk in the meantime.
 *
 * @param client the client that sends the requests; its {@link LeasePool} holds its leases, oldest first
 */
record ColdKeys(KnownState known, int client, RandomGenerator random, WorkloadOptions options, RandomReads reads) {
    private static final String PREFIX = "cold";
    private static final int KEYS = 300;
    private static final int LEASES_PER_NODE = 4;
    private static final long GRANT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Grant GRANT = new Grant(3_600);

    /** Only the first of these grants may succeed. A node that has lost the lease would grant it again. */
    private static final Grant FIXED_GRANT = new Grant(TimeUnit.DAYS.toSeconds(365), 7);

    private static final KeyRange ALL_KEYS = KeyRange.from("\0");

    /**
     * When a store without {@link Feature#BOUNDARY_READS} gets them anyway. A short run then stays valid, and a long
     * one has few enough violations to attribute each to its known bug.
     */
    private static final long BOUNDARIES_FROM_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long BOUNDARIES_UNTIL_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final List<String> BINARY_SUFFIXES = List.of("\\xff", "\\xff\\x00", "\\xff\\x80", "\\xff\\xff");

    /** Returns the client's next request. */
    StoreRequest next(long time) {
        long[] leases = known.leasePools[client].leases();
        if (leases.length > LEASES_PER_NODE) {
            return new Revoke(leases[0]);
        }
        if (leases.length == 0 || time - known.clients[client].granted() > GRANT_INTERVAL_NANOS) {
            return GRANT;
        }
        if (has(Feature.COMBINED_OPTIONS)
                && time > BOUNDARIES_FROM_NANOS
                && time < BOUNDARIES_UNTIL_NANOS
                && random.nextInt(10) == 0) {
            return reads.boundaryRead();
        }
        String key = has(Feature.BINARY_KEYS) && random.nextInt(20) == 0
                ? PREFIX + BINARY_SUFFIXES.get(random.nextInt(BINARY_SUFFIXES.size()))
                : PREFIX + ScaleParameters.logUniform(KEYS, random);
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> new Put(key, known.value(), 0, random.nextBoolean());
            case 3, 4 -> new Put(key, known.value(), leases[random.nextInt(leases.length)], false);
            case 5 -> new Delete(KeyRange.one(key), random.nextBoolean());
            // A node on which a revoked lease has come back applies this put, and the others reject it.
            case 6 -> random.nextBoolean() ? new Put(key, known.value(), known.revokedLease, false) : read();
            case 7 -> has(Feature.LEASE_LISTS) ? new ListLeases(leases[random.nextInt(leases.length)]) : read();
            case 8 -> has(Feature.INVALID_REQUESTS) && random.nextBoolean() ? invalid(key) : read();
            default -> read();
        };
    }

    private StoreRequest invalid(String key) {
        StoreRequest again = new Put(key, known.value());
        return random.nextBoolean()
                ? FIXED_GRANT
                : Txn.of(new Put(key, known.value()), random.nextBoolean() ? again : Txn.of(again));
    }

    private boolean has(Feature feature) {
        return options.extras().contains(feature);
    }

    /**
     * Returns a read of all cold keys, or sometimes of all keys: at the latest revision, at the compaction revision, or
     * just below that.
     */
    StoreRequest read() {
        boolean compacted = known.compacted > known.oldestWatchable() && random.nextBoolean();
        long at = compacted ? known.compacted - random.nextInt(2) : 0;
        KeyRange cold = KeyRange.prefix(PREFIX);
        if (has(Feature.COMBINED_OPTIONS) && random.nextBoolean()) {
            KeyRange keys = has(Feature.OPEN_RANGES) && random.nextInt(20) == 0 ? ALL_KEYS : cold;
            return reads.combinedGet(keys, KEYS, at);
        }
        long limit = random.nextInt(4) == 0 ? ScaleParameters.logUniform(KEYS, random) : 0;
        return new Get(cold, at, limit, null, Part.ENTRIES, random.nextInt(4) == 0);
    }

    /** Updates the client's leases after one of its requests has completed. */
    static void completed(KnownState after, int client, StoreRequest request, Operation.Type outcome) {
        LeasePool pool = after.leasePools[client];
        if (request.equals(GRANT) && outcome == Operation.Type.OK) {
            after.leasePools[client] =
                    pool.granted(after.clients[client].lease()).joined();
        } else if (request instanceof Revoke revoke) {
            after.leasePools[client] = pool.lost();
            // Keep most of these IDs for a while, so that faults fall between the revocation and the put.
            if (outcome == Operation.Type.OK && (after.revokedLease == 0 || revoke.lease() % 5 == 0)) {
                after.revokedLease = revoke.lease();
            }
        }
    }
}
