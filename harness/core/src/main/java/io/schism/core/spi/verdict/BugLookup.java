package io.schism.core.spi.verdict;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.HistoryArchive;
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

    /**
     * Returns those of some bugs that explain a violation in every respect, including its cause and the preceding
     * faults, except that they are recognized only in a release.
     *
     * @param archive the whole history, of which the record may hold an excerpt
     */
    public static List<KnownBug> onlyInRelease(
            List<KnownBug> bugs, DatabaseProvider system, RunRecord run, HistoryArchive archive, Evidence evidence) {
        ApplicableBugs ofBuild = ApplicableBugs.of(system, run.info(), List.of());
        return new ApplicableBugs(bugs, ofBuild.system(), ofBuild.settings()).onlyInRelease(run, archive, evidence);
    }
}
