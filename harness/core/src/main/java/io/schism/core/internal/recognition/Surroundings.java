package io.schism.core.internal.recognition;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.core.internal.cause.Causes;
import io.schism.results.spi.cluster.LeaseRenewal;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Pairs each violation with the operations that led to it. The record of a long run holds little of what precedes any
 * violation but the first, so those operations are read from the archive. One window is in memory at a time, and nearby
 * violations share it. Not thread-safe.
 */
final class Surroundings {
    /** How far ahead a window serves. Violations come in order, and reading a window costs more than searching it. */
    private static final int REACH = Excerpt.LEAD;

    private final RunRecord run;
    private final HistoryArchive archive;
    private final KnownBugs system;
    private RunRecord window;
    private boolean hasRenewals;

    /** The index of the violation for which the window was read, or -1. */
    private long anchor = -1;

    Surroundings(RunRecord run, HistoryArchive archive, KnownBugs system) {
        this.system = system;
        this.run = run;
        this.archive = archive;
        this.window = run;
    }

    Violation of(Evidence evidence) {
        if (!run.isExcerpt()) {
            return violation(run, evidence);
        }
        long size = run.activity().size();
        long index = Excerpt.index(evidence, size).orElse(-1L);
        if (index < 0) {
            return violation(run, evidence);
        }
        // Whether a lease had expired at a former leader depends on keep-alives from long before the violation.
        boolean needsRenewals = evidence.anomaly().equals(Anomaly.LEASE_EXPIRED_EARLY);
        if (anchor < 0
                || index < anchor - Excerpt.MARGIN / 2
                || index > anchor + REACH
                || needsRenewals != hasRenewals) {
            anchor = index;
            hasRenewals = needsRenewals;
            List<Operation> nemesis = run.activity().nemesis();
            window = run.withHistory(
                    needsRenewals
                            ? Excerpt.withBackground(archive, size, nemesis, index, index + REACH, LeaseRenewal::renews)
                            : Excerpt.around(archive, size, nemesis, index, index + REACH));
        }
        return violation(window, evidence);
    }

    /** Pairs a violation with a record as it is. */
    Violation violation(RunRecord record, Evidence evidence) {
        // Several bugs ask for the cause, which takes a pass over the history.
        List<Optional<Cause>> found = new ArrayList<>();
        return new Violation(record, evidence, () -> {
            if (found.isEmpty()) {
                found.add(Causes.of(record, evidence, system));
            }
            return found.get(0);
        });
    }
}
