package io.schism.workloads.internal.application;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.workloads.spi.LibraryAnomalies;
import java.time.Duration;

/**
 * Checks the writes and reads of single keys, and the watches that a library resumes by itself. A change is known once
 * its write was acknowledged or any watch delivered it, so an indeterminate write may take effect at any time or never.
 * Each revision must change at most one watched key, and every put must have a unique value.
 *
 * <ul>
 *   <li>{@value LibraryAnomalies#MISSED_EVENT}: a watch went past a known change without delivering it.
 *   <li>{@value #REPEATED_EVENT}: a watch delivered a revision that it had already delivered or reported as progress.
 *   <li>{@value LibraryAnomalies#EARLY_EVENT}: a watch delivered a revision before its start. If it has no start
 *       revision, that requires a resumption, and a write that both the client and the confirming node had seen before.
 *   <li>{@code wrong-event}: an event is outside the watch's range or filter, or differs from the known change.
 *   <li>{@code stalled-watch}: a watch has neither delivered a known change nor ended for {@link #STALL_TIME},
 *       although no fault has been active since a successful write of the same process.
 *   <li>{@code duplicate-write}: a put took effect at two revisions.
 *   <li>{@code stale-read}: a get missed a change that had been acknowledged before it was invoked.
 * </ul>
 *
 * <p>Incremental; retains the latest 20,000 changes, and uses the budget only to limit evidence.
 */
public final class Deliveries implements IncrementalChecker {
    /** How long a watch may take to deliver a change in a healthy cluster. */
    public static final Duration STALL_TIME = Duration.ofSeconds(10);

    public static final Anomaly REPEATED_EVENT = Anomaly.of("repeated-event");

    static final String NAME = "deliveries";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new DeliveryCheck(budget);
    }
}
