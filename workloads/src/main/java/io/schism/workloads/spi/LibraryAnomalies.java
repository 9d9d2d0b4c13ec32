package io.schism.workloads.spi;

import io.schism.checkers.Anomaly;
import java.util.Optional;

/**
 * The anomalies that the {@code application} and {@code pipeline} workloads report, and the details of their evidence.
 * A system recognizes the known bugs of its client library by them.
 */
public final class LibraryAnomalies {
    public static final Anomaly TWO_HOLDERS = Anomaly.of("two-holders");
    public static final Anomaly LOST_LOCK = Anomaly.of("lost-lock");
    public static final Anomaly ORPHANED_LOCK_KEY = Anomaly.of("orphaned-lock-key");
    public static final Anomaly ORPHANED_CANDIDATE_KEY = Anomaly.of("orphaned-candidate-key");
    public static final Anomaly MISSED_EVENT = Anomaly.of("missed-event");
    public static final Anomaly EARLY_EVENT = Anomaly.of("early-event");
    public static final Anomaly UNANNOUNCED_EXPIRY = Anomaly.of("unannounced-expiry");
    public static final Anomaly DUPLICATE_WRITE = Anomaly.of("duplicate-write");
    public static final Anomaly REORDERED_WRITES = Anomaly.of("reordered-writes");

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
}
