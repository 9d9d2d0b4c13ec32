package io.schism.workloads.client;

import java.time.Duration;

/**
 * Leases, whose keys are deleted when they expire. All methods throw {@link StoreException} on failure, with
 * {@link StoreException.Kind#NOT_FOUND} for an expired or revoked lease.
 */
public interface Leases {
    /** Grants a lease. Systems count in whole seconds and may grant a longer TTL than requested. */
    Lease grant(Duration timeToLive);

    /** Sends one keep-alive, without retries, and returns the new TTL. */
    Duration keepAlive(long lease);

    /** Writes a key that is attached to the lease. */
    void put(String key, String value, long lease);

    /**
     * A granted lease.
     *
     * @param id the lease ID
     * @param timeToLive the granted TTL
     */
    record Lease(long id, Duration timeToLive) {}
}
