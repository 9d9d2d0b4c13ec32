package io.schism.core.spi.verdict;

import io.schism.api.spi.application.ApplicationChecker;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.spi.application.UnsyncedFiles;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.verdict.Judge;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.internal.cause.Causes;
import io.schism.core.internal.recognition.ApplicableBugs;
import io.schism.core.internal.recognition.Recognition;
import io.schism.core.spi.jvm.Heap;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.report.Report;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.DataLoss;
import io.schism.results.spi.run.FirstLoss;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A run whose checkers have a result: one that has just ended, one that is read from its directory, or the part so far
 * of one that is still going. It may have run in real time or in lock-step.
 *
 * @param record what was recorded, with the result
 * @param archive the whole history, of which the record may have only an excerpt
 * @param system the system under test; empty if it is not installed
 * @param suspect the system whose known bugs, and whose library, may explain the violations; empty if none may
 * @param checkers the checkers of the history, which run again to tell known bugs from new ones
 * @param budget limits that search
 * @param observed the result of the checkers, as in the record, and what else the run has shown
 * @param comparisons returns the evidence on whether the reference build has a failure too
 */
public record CheckedRun(
        RunRecord record,
        HistoryArchive archive,
        Optional<DatabaseProvider> system,
        Optional<DatabaseProvider> suspect,
        List<Checker> checkers,
        Budget budget,
        Observed observed,
        Function<Failure, ReferenceEvidence> comparisons) {
    /** Creates a run that has only the result of its checkers, and is not compared with a reference build. */
    public CheckedRun(
            RunRecord record,
            HistoryArchive archive,
            Optional<DatabaseProvider> system,
            List<Checker> checkers,
            Budget budget) {
        this(
                record,
                archive,
                system,
                system,
                checkers,
                budget,
                Observed.of(Objects.requireNonNull(record.result(), "the run has not been checked")),
                Failure::comparison);
    }

    /**
     * Returns the result: attributes each violation to a known bug or to none, and applies the baseline.
     *
     * @param onProblem receives the reason if the violations cannot be attributed; they then count as new
     */
    public Result decide(Baseline baseline, Consumer<String> onProblem) {
        ApplicableBugs bugs = ApplicableBugs.NONE;
        Recognition.Recognized recognized;
        try {
            if (suspect.isPresent() && checks().verdict() == Verdict.INVALID) {
                bugs = ApplicableBugs.of(suspect.get(), record.info(), baseline.entries());
            }
            recognized = Recognition.classify(record, archive, bugs, checkers, budget);
        } catch (RuntimeException | OutOfMemoryError e) {
            onProblem.accept("the run could not be compared with the known bugs: " + describe(e));
            recognized = new Recognition.Recognized(checks(), Attribution.of(Failure.in(checks())));
        }

        List<Failure> failures = Stream.concat(
                        withDataLoss(recognized.attribution().failures()).stream(), observed.exceededLimits().stream())
                .map(failure -> failure.withComparison(
                        attributionToLibrary(failure).orElseGet(() -> comparisons.apply(failure))))
                .toList();
        List<Finding> findings = baseline.decide(
                target(record.info(), system),
                KnownBugs.isRelease(record.info().versions()),
                Baseline.verifiedLabels(record.faults()),
                Failure.chronological(failures),
                LocalDate.now(ZoneId.systemDefault()));
        CheckResult result = withHidden(recognized.checks(), bugs, failures);
        List<Finding> ordered = WorstFirst.order(withCaveats(findings, bugs), result);
        CheckResult led =
                ordered.isEmpty() ? result : WorstFirst.leadWith(ordered.get(0).lead(), result);
        Optional<Cause> cause = led.equals(result)
                ? recognized.attribution().cause()
                : Causes.ofFirst(record.with(led, record.notes()), bugs.system());
        return Judge.run(
                observed.withChecks(led).withAvoided(withoutDetected(observed.avoided(), failures)),
                new Attribution(failures, recognized.attribution().label(), cause),
                ordered);
    }

    /** Gives a cause to the failures that follow the loss of a data directory, and so ids that no other failure has. */
    private List<Failure> withDataLoss(List<Failure> failures) {
        FirstLoss loss = FirstLoss.of(record);
        return failures.stream()
                .map(failure -> failure.bug().isEmpty() && loss.mayPrecede(failure.time())
                        ? failure.withCause(Cause.Rule.DATA_NOT_KEPT)
                        : failure)
                .toList();
    }

    /** Returns the target of a run, whose name enters the ids of its failures. */
    public static TestTarget target(RunInfo info, Optional<DatabaseProvider> system) {
        return TestTarget.of(Fingerprint.target(info, system), info);
    }

    /** Says of each accepted bug if it has not been seen in a version as new as the run's. */
    private List<Finding> withCaveats(List<Finding> findings, ApplicableBugs bugs) {
        String version = record.info().softwareVersion();
        return findings.stream()
                .map(finding -> bugs.behind(finding.failure())
                        .filter(bug -> finding.passes())
                        .map(bug -> finding.withReason(bug.withCaveat(finding.reason(), version)))
                        .orElse(finding))
                .toList();
    }

    /** Returns a note for each bug that excuses a rule of Raft in a release newer than those in which it was seen. */
    private List<String> caveatsOfExcusedRules() {
        List<String> excusing = checks().parts().stream()
                .flatMap(part -> part.details(ProtocolReport.class).stream())
                .flatMap(report -> report.findings().stream())
                .flatMap(finding -> finding.knownBug().stream())
                .toList();
        if (excusing.isEmpty()) {
            return List.of();
        }
        return suspect.stream()
                .flatMap(provider -> KnownBugs.listedBy(provider).stream())
                .filter(bug -> excusing.contains(bug.id()))
                .flatMap(bug -> bug
                        .caveat(record.info().softwareVersion())
                        .map(caveat -> bug.id() + " is " + caveat + ", and matches a rule of Raft that "
                                + record.info().software() + " broke")
                        .stream())
                .toList();
    }

    /** Returns what speaks for blaming an application's library. */
    private Optional<ReferenceEvidence> attributionToLibrary(Failure failure) {
        if (suspect.filter(ApplicationProvider.class::isInstance).isEmpty()
                || failure.cause() == Cause.Rule.DATA_NOT_KEPT
                || ApplicationChecker.blamesApplication(failure.anomaly())) {
            return Optional.empty();
        }
        boolean known = KnownBugs.listedBy(suspect.orElseThrow()).stream()
                .anyMatch(bug -> bug.id().equals(failure.bug()));
        // A known crash or stall is recognized by its circumstances, which the application's own can share.
        if ((known && failure.systemFailure().isEmpty()) || failure.anomaly().equals(Anomaly.STALE_READ)) {
            // A modified library is under test too. One that does not state its build excuses no known bug.
            Map<String, String> library = record.info().versions();
            boolean excused =
                    known ? KnownBugs.isRelease(library) : !KnownBugs.CUSTOM.equals(library.get(KnownBugs.BUILD));
            return Optional.of(excused ? new ReferenceEvidence.OfLibrary() : new ReferenceEvidence.Unattributed());
        }
        return known || List.of(ApplicationChecker.NAME, ProtocolReport.NAME).contains(failure.checker())
                ? Optional.of(new ReferenceEvidence.Unattributed())
                : Optional.empty();
    }

    /** Returns guarantees that do not list a known bug as not tested if the run has detected it. */
    private static List<Guarantee> withoutDetected(List<Guarantee> guarantees, List<Failure> failures) {
        return guarantees.stream()
                .map(guarantee -> guarantee.skippedThroughout()
                                && failures.stream()
                                        .anyMatch(failure -> failure.bug().equals(guarantee.id()))
                        ? Guarantee.of(guarantee.id(), 1)
                        : guarantee)
                .toList();
    }

    /** Returns the result with a gap in each check that met a bug whose lasting damage can hide another. */
    private static CheckResult withHidden(CheckResult result, ApplicableBugs bugs, List<Failure> failures) {
        List<CheckResult> parts = result.parts().stream()
                .map(part -> part.withUnchecked(failures.stream()
                        .filter(failure -> failure.checker().equals(part.checker()))
                        .flatMap(failure -> bugs.behind(failure).stream())
                        .filter(KnownBug::corrupts)
                        .map(bug -> bug.id() + " corrupted data, so the violations attributed to it may hide a new bug")
                        .distinct()
                        .toList()))
                .toList();
        return result.withParts(parts);
    }

    /**
     * {@linkplain #decide Decides} the result, and writes the verdict and the report. A violation stands even if no
     * file can be written; a valid run then becomes unknown.
     *
     * @param progressLog receives one-line progress messages
     */
    public RunOutcome conclude(RunDirectory directory, Baseline baseline, Consumer<String> progressLog) {
        // The comparison reads a long history again, which can take minutes. Let the user start without it.
        if (record.isExcerpt() && checks().verdict() == Verdict.INVALID && writeEarlyReport(directory)) {
            progressLog.accept("invalid, see " + directory.reportFile() + "; comparing the violations with known bugs");
        }
        List<String> notes = new ArrayList<>(record.notes());
        Result result = decide(baseline, notes::add);

        result.attribution().label().map(BugLabel::describe).ifPresent(notes::add);
        if (system.orElse(null) instanceof ApplicationProvider user
                && !result.rejected().isEmpty()) {
            UnsyncedFiles.hint(user, record.faults(), result.rejected().get(0).failure())
                    .ifPresent(hint -> notes.add(0, hint));
        }
        notes.addAll(caveatsOfExcusedRules());
        DataLoss.before(record, OptionalLong.empty())
                .filter(loss -> result.attribution().cause().stream().noneMatch(cause -> cause.rule() == loss.rule()))
                .map(Cause::description)
                .filter(loss -> !notes.contains(loss))
                .ifPresent(notes::add);
        return store(directory, result, notes);
    }

    /** Writes a verdict and its report. Adds a note if the report cannot be rendered. */
    RunOutcome store(RunDirectory directory, Result result, List<String> notes) {
        RunRecord explained = record.withCause(result.attribution().cause());
        Result stored = result;
        try {
            directory.writeVerdict(result, notes);
            writeReport(explained.with(result.checks(), notes), result, directory)
                    .ifPresent(problem -> {
                        notes.add("the report could not be written: " + problem);
                        directory.writeVerdict(result, notes);
                    });
        } catch (RunStoreException e) {
            stored = Judge.run(
                    result.observed().withUnwritten(String.valueOf(e.getMessage())),
                    result.attribution(),
                    result.findings());
            try {
                directory.writeVerdict(stored, notes);
            } catch (RunStoreException again) {
                // The outcome names the first file that failed.
            }
        }
        return new RunOutcome(directory.path(), stored, explained.with(stored.checks(), notes));
    }

    /** Writes the report before the failures are decided, and returns whether that worked. */
    private boolean writeEarlyReport(RunDirectory directory) {
        try {
            return writeReport(record, Judge.run(observed, target(record.info(), system)), directory)
                    .isEmpty();
        } catch (RunStoreException e) {
            return false; // storing the final report says why
        }
    }

    private static List<Failure.Card> cards(RunRecord run, Result result, RunDirectory directory) {
        List<String> steps = directory.readSteps();
        return result.decided().stream()
                .map(finding -> Report.card(
                        run,
                        finding.id(),
                        finding.failures(),
                        steps,
                        directory.path().toString()))
                .toList();
    }

    /**
     * Writes the cards of the failures and the report, and returns the reason if they cannot be rendered.
     *
     * @throws RunStoreException if a file cannot be written
     */
    private Optional<String> writeReport(RunRecord run, Result result, RunDirectory directory) {
        try {
            if (!result.decided().isEmpty()) {
                directory.writeCards(cards(run, result, directory));
            }
            directory.writeReport(Report.html(
                    run, result, directory, system.map(LogFormat::of).orElse(LogFormat.TEXT)));
            Report.picture(run).ifPresent(directory::writePicture);
            Report.markdown(run, result, directory.path()).ifPresent(directory::writeSummary);
            return Optional.empty();
        } catch (RunStoreException e) {
            throw e;
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            // The report contains arbitrary responses of the system; a rendering error must not lose the verdict.
            return Optional.of(describe(e));
        }
    }

    private CheckResult checks() {
        return observed.checks();
    }

    private static String describe(Throwable failure) {
        return Heap.exhaustion(failure).orElseGet(failure::toString);
    }
}
