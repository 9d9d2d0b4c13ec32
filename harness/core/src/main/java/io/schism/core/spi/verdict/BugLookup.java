package io.schism.core.spi.verdict;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Evidence;
import io.schism.core.internal.recognition.ApplicableBugs;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import java.util.List;
import java.util.Optional;

/** Finds the known bug behind a single violation, for labeling it without changing any verdict. Thread-safe. */
public final class BugLookup {
    private BugLookup() {}

    /**
     * Returns the first of a system's bugs that applies to a run's version and settings, and matches the evidence.
     *
     * @param run a record with its whole history
     */
    public static Optional<KnownBug> explaining(DatabaseProvider system, RunRecord run, Evidence evidence) {
        return ApplicableBugs.of(system, run.info(), List.of()).behind(run, evidence);
    }
}
