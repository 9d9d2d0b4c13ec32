package io.schism.workloads.spi;

import java.util.Optional;

/**
 * The anomalies that the {@code application} and {@code pipeline} workloads report, and the details of their evidence.
 * A system recognizes the known bugs of its client library by them.
 */
public final class LibraryAnomalies {
    public static final String TWO_HOLDERS = "two-holders";
    public static final String LOST_LOCK = "lost-lock";
    public static final String ORPHANED_LOCK_KEY = "orphaned-lock-key";
    public static final String ORPHANED_CANDIDATE_KEY = "orphaned-candidate-key";
    public static final String MISSED_EVENT = "missed-event";
    public static final String EARLY_EVENT = "early-event";
    public static final String UNANNOUNCED_EXPIRY = "unannounced-expiry";
    public static final String DUPLICATE_WRITE = "duplicate-write";
    public static final String REORDERED_WRITES = "reordered-writes";

    private LibraryAnomalies() {}

    /** The details of a lock's violation: whether the key of a holder had been deleted. */
    public record HolderKey(boolean keyDeleted) {}

    /**
     * The details of a watch's violation.
     *
     * @param resumedAt the notification, {@code created} or {@code progress}, at whose revision the watch evidently
     *     resumed after an error; empty if that does not explain the violation
     */
    public record Resumption(long failing, Optional<String> resumedAt) {}

    /** When the appends of a violation were in flight, in nanoseconds since the start of the run. */
    public record InFlight(long fromNanos, long toNanos) {}
}
