package io.schism.core.spi.verdict;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryArchive;
import io.schism.core.internal.recognition.ApplicableBugs;
import io.schism.core.internal.recognition.Recognition;
import io.schism.core.spi.jvm.Heap;
import io.schism.results.BugLabel;
import io.schism.results.Classification;
import io.schism.results.Failure;
import io.schism.results.ReferenceComparison;
import io.schism.results.RunRecord;
import io.schism.results.logs.LogFormat;
import io.schism.results.spec.KnownBug;
import io.schism.results.spi.report.Report;
import io.schism.results.spi.store.RunDirectory;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A run whose checkers have a result: one that has just ended, one that is read from its directory, or the part so far
 * of one that is still going. It may have run in real time or in lock-step.
 *
 * @param record what was recorded, with the result
 * @param archive the whole history, of which the record may have only an excerpt
 * @param system the system under test; empty if it is not installed, in which case no bug is known
 * @param checkers the checkers of the history, which run again to tell known bugs from new ones
 * @param budget limits that search
 * @param failedFast whether {@code --fail-fast} ended the run
 */
public record CheckedRun(
        RunRecord record,
        HistoryArchive archive,
        Optional<DatabaseProvider> system,
        List<Checker> checkers,
        Budget budget,
        boolean failedFast) {
    /**
     * Returns the verdict: attributes each violation to a known bug or to none, and applies the baseline.
     *
     * @param onProblem receives the reason if the violations cannot be attributed; they then count as new
     */
    public RunVerdict verdict(Baseline baseline, Consumer<String> onProblem) {
        ApplicableBugs bugs = ApplicableBugs.NONE;
        Classification classification;
        try {
            // In lock-step, failures are compared with a reference build instead of the known bugs.
            if (system.isPresent()
                    && result().verdict() == Verdict.INVALID
                    && !record.info().inLockStep()) {
                bugs = ApplicableBugs.of(system.get(), record.info(), baseline.entries());
            }
            classification = Recognition.classify(record, archive, bugs, checkers, budget);
        } catch (RuntimeException | OutOfMemoryError e) {
            onProblem.accept("the run could not be compared with the known bugs: " + describe(e));
            classification = Classification.of(Failure.in(result()));
        }

        classification = ReferenceComparison.classify(result(), classification);
        List<Baseline.Decision> decisions = baseline.decide(
                target(),
                Baseline.verifiedLabels(record.faults()),
                Failure.chronological(classification.failures()),
                LocalDate.now(ZoneId.systemDefault()));
        return new RunVerdict(withHidden(bugs, classification.failures()), classification, decisions, failedFast);
    }

    /** Returns the result with a gap in each check that met a bug whose lasting damage can hide another. */
    private CheckResult withHidden(ApplicableBugs bugs, List<Failure> failures) {
        CheckResult result = result();
        List<CheckResult> parts = result.parts().stream()
                .map(part -> part.withUnchecked(failures.stream()
                        .filter(failure -> failure.checker().equals(part.checker()))
                        .flatMap(failure -> bugs.behind(failure).stream())
                        .filter(KnownBug::corrupts)
                        .map(bug -> bug.id() + " corrupted data, so the violations attributed to it may hide a new bug")
                        .distinct()
                        .toList()))
                .toList();
        return new CheckResult(
                result.checker(),
                result.verdict(),
                result.reason(),
                result.details(),
                result.evidence(),
                parts,
                result.guarantees(),
                result.unchecked());
    }

    /**
     * Reaches the {@link #verdict}, and writes it and the report. The stored verdict ignores the baseline. The
     * verdict remains even if the report cannot be written.
     *
     * @param progressLog receives one-line progress messages
     */
    public RunOutcome conclude(RunDirectory directory, Baseline baseline, Consumer<String> progressLog) {
        // The comparison reads a long history again, which can take minutes. Let the user start without it.
        if (record.isExcerpt()
                && result().verdict() == Verdict.INVALID
                && writeReport(record, List.of(), directory).isEmpty()) {
            progressLog.accept("invalid, see " + directory.reportFile() + "; comparing the violations with known bugs");
        }
        List<String> notes = new ArrayList<>(record.notes());
        RunVerdict verdict = verdict(baseline, notes::add);
        Classification classification = verdict.classification();
        classification.label().map(BugLabel::describe).ifPresent(notes::add);
        directory.writeVerdict(verdict.result(), notes, classification, failedFast);
        RunRecord explained = record.withCause(classification.cause());
        writeReport(explained.with(verdict.result(), notes), classification.failures(), directory)
                .ifPresent(problem -> {
                    notes.add("the report could not be written: " + problem);
                    directory.writeVerdict(verdict.result(), notes, classification, failedFast);
                });
        return new RunOutcome(directory.path(), verdict, explained.with(verdict.result(), notes));
    }

    private String target() {
        return Fingerprint.target(
                record.info(),
                system.map(provider -> TestDefaults.of(provider).selfCheckSettings())
                        .orElse(Map.of()));
    }

    /** Returns the cards of the failures: the earliest first, but known bugs last. */
    private List<Failure.Card> cards(RunRecord run, List<Failure> failures, RunDirectory directory) {
        return Fingerprint.group(target(), Failure.chronological(failures)).entrySet().stream()
                .sorted(Comparator.comparing(
                        group -> !group.getValue().get(0).bug().isEmpty()))
                .map(group -> Report.card(
                        run, group.getKey(), group.getValue(), directory.path().toString()))
                .toList();
    }

    /** Writes the cards of the failures and the report, and returns the reason if that failed. */
    private Optional<String> writeReport(RunRecord run, List<Failure> failures, RunDirectory directory) {
        try {
            if (!failures.isEmpty()) {
                directory.writeCards(cards(run, failures, directory));
            }
            directory.writeReport(
                    Report.html(run, directory, system.map(LogFormat::of).orElse(LogFormat.TEXT)));
            Report.picture(run).ifPresent(directory::writePicture);
            return Optional.empty();
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            // The report contains arbitrary responses of the system; a rendering error must not lose the verdict.
            return Optional.of(describe(e));
        }
    }

    private CheckResult result() {
        return Objects.requireNonNull(record.result(), "the run has not been checked");
    }

    private static String describe(Throwable failure) {
        return Heap.exhaustion(failure).orElseGet(failure::toString);
    }
}
