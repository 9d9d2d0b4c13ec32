package io.schism.workloads.client;

import io.schism.checkers.spi.Records;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Leases, whose keys are deleted when they expire. All methods throw {@link StoreException} on failure, with
 * {@link StoreException.Kind#NOT_FOUND} for an expired or revoked lease.
 */
public interface Leases {
    /** Grants a lease. Systems count in whole seconds and may grant a longer TTL than requested. */
    Lease grant(Duration timeToLive);

    /** Sends one keep-alive, without retries, and returns the new TTL. */
    Duration keepAlive(long lease);

    /** Revokes the lease and deletes its keys. */
    void revoke(long lease);

    /** Writes a key that is attached to the lease. */
    void put(String key, String value, long lease);

    /**
     * Grants leases with the given IDs concurrently.
     *
     * @throws StoreException if any grant fails; the others may have succeeded
     */
    void grantAll(List<Long> leases, Duration timeToLive);

    /** Sends one keep-alive for each lease concurrently. */
    KeepAliveResult keepAliveAll(List<Long> leases);

    /** Revokes the leases concurrently, ignoring those that no longer exist. */
    Header revokeAll(List<Long> leases);

    /**
     * The result of a batch of keep-alives.
     *
     * @param gone the leases that had already expired or been revoked
     */
    record KeepAliveResult(Set<Long> gone, Header header) {
        public KeepAliveResult {
            gone = Set.copyOf(gone);
        }
    }

    /**
     * The response header of a batch of lease requests: the store's term and revision when it responded.
     *
     * @param term the leader's term, or 0 if it is unknown or changed during the batch
     * @param revision the store's revision
     */
    record Header(long term, long revision) {
        /** Returns the outcome that the lease checker reads, given the positions of the leases that no longer exist. */
        public Outcome acknowledge(List<Long> gone) {
            record Response(long at, Optional<List<Long>> gone, long term) {}
            Optional<List<Long>> listed = gone.isEmpty() ? Optional.empty() : Optional.of(gone);
            return Outcome.ok(Records.toJson(new Response(revision, listed, term)));
        }
    }

    /**
     * A granted lease.
     *
     * @param id the lease ID
     * @param timeToLive the granted TTL
     */
    record Lease(long id, Duration timeToLive) {}
}
