package io.schism.core.internal.recognition;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The history of a run under a setting that permits stale reads, which it has {@linkplain StaleReads#backdated
 * backdated}. Any checker can check it, and the setting explains exactly the violations that disappear.
 *
 * @param relaxed the whole history, changed in that way
 */
record RelaxedHistory(KnownBug bug, RunRecord run, History relaxed) {
    /**
     * Relaxes the history for the first entry that changes it. Returns empty if there is none, or if the history
     * does not fit in memory. Also returns empty if a setting lets every read be arbitrarily stale, since no check
     * could then detect a lost write.
     */
    static Optional<RelaxedHistory> of(RunRecord run, HistoryArchive archive, ApplicableBugs bugs) {
        for (KnownBug bug : bugs.list()) {
            var weakReads = bugs.system().weakReads(bug);
            if (weakReads.isPresent()) {
                return Excerpt.wholeHistory(run, archive)
                        .map(history ->
                                new StaleReads(run, history, weakReads.get().apply(run.withHistory(history))))
                        .filter(StaleReads::anyBounded)
                        .map(reads -> new RelaxedHistory(bug, run, reads.backdated()));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the failures of an invalid checker; empty if it cannot decide whether the guarantee of a setting holds.
     *
     * @param recorded the checker's result on the recorded history
     * @param classify attributes the violations that remain to the other known bugs
     */
    Optional<List<Failure>> attribute(
            CheckResult recorded, Checker checker, Budget budget, Function<RunRecord, List<Failure>> classify) {
        CheckResult weaker = CheckResult.compose("run", List.of(CombinedChecker.checkSafely(checker, relaxed, budget)));
        if (Judge.gap(Observed.of(weaker)).isPresent()) {
            return Optional.empty();
        }
        List<Failure> failures = new ArrayList<>();
        List<Failure> remaining = Failure.in(weaker);
        for (Failure all : Failure.of(recorded)) {
            long explained = all.count()
                    - remaining.stream()
                            .filter(failure -> failure.anomaly().equals(all.anomaly()))
                            .mapToLong(Failure::count)
                            .sum();
            if (explained > 0) {
                failures.add(all.causedBy(bug.id()).withCount(explained));
            }
        }
        // Their evidence has backdated operations, which no report may show as recorded.
        classify.apply(new RunRecord(run.info(), relaxed, run.faults(), weaker, List.of(), run.roles())
                        .withEvents(run.events()))
                .forEach(failure -> failures.add(failure.withEvidence(null)));
        return Optional.of(failures);
    }
}
