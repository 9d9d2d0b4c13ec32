package io.schism.core.spi.verdict;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.verdict.Judge;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.checkers.spi.replica.ReplicaConsistency;
import io.schism.core.internal.cause.Causes;
import io.schism.core.internal.coverage.CoverageChecker;
import io.schism.core.internal.logs.NodeLogScan;
import io.schism.core.internal.recognition.ApplicableBugs;
import io.schism.core.internal.recognition.Excerpt;
import io.schism.core.internal.supervisor.IncidentLog;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.Activity;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.FirstLoss;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.verdict.Announcement;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * A run that is checked from its directory, whether it finished or its harness was killed. What was recorded is checked
 * again: the history, the replicas and the Raft trace. Any other result, such as an unverified fault, stands as stored.
 *
 * @param info the parameters of the run
 * @param system the system under test; empty if it is not installed
 */
public record StoredRun(RunDirectory directory, RunInfo info, Optional<DatabaseProvider> system) {
    /**
     * Returns the checker of the whole run.
     *
     * @param ofHistory the checkers to run on the history
     * @param replaced selects further stored results that these checkers replace, apart from those of the same name
     * @throws IOException if the states of the replicas cannot be read
     */
    public CombinedChecker checker(List<Checker> ofHistory, Predicate<CheckResult> replaced) throws IOException {
        List<Checker> checkers = new ArrayList<>(ofHistory);
        if (Files.isReadable(directory.replicasFile())) {
            checkers.add(new ReplicaConsistency(directory.readObservations()));
        }
        checkers.add(
                new CoverageChecker(info, directory.readFaults(), directory.readRoles(), directory.readSnapshots()));
        List<CheckResult> findings = directory
                .readChecks()
                .map(stored -> stored.parts().stream()
                        .filter(replaced.negate())
                        .map(this::recheck)
                        .toList())
                .orElseGet(this::withoutVerdict);
        return new CombinedChecker("run", checkers, findings);
    }

    /**
     * Checks the trace again if the result is that of the protocol. The run may have checked more than it stored, so
     * the original result stands unless the trace is complete or newly fails.
     */
    private CheckResult recheck(CheckResult original) {
        return original.details(ProtocolReport.class)
                .flatMap(before -> checkTrace().map(now -> {
                    CheckResult result = now.result(ProtocolReport.modeOf(original), info.timeFormat());
                    boolean newlyFails = result.verdict() == Verdict.INVALID && original.verdict() != Verdict.INVALID;
                    return now.messages() >= before.messages() || newlyFails ? result : original;
                }))
                .orElse(original);
    }

    /** In lock-step, a reference build or a control run explains a failure, and the known bugs do not. */
    private Optional<DatabaseProvider> suspect() {
        return system.filter(provider -> !info.inLockStep());
    }

    private Optional<ProtocolReport> checkTrace() {
        ApplicableBugs excusable = suspect()
                .map(provider -> ApplicableBugs.excusable(provider, info.versions()))
                .orElse(ApplicableBugs.NONE);
        return RaftTraceReader.checkRun(directory.path(), info.timeFormat())
                .map(report -> report.findings().isEmpty()
                        ? report
                        : excusable.until(firstLoss()).excuse(report));
    }

    /** If the run has blamed a loss, and parts of its history are gone, then the first loss may have been at any time. */
    private FirstLoss firstLoss() {
        if (directory.history().describeMissing().isPresent()
                && directory.readFailures().stream().anyMatch(failure -> failure.cause() == Cause.Rule.DATA_NOT_KEPT)) {
            return new FirstLoss(OptionalLong.of(0));
        }
        FirstLoss[] first = {FirstLoss.NONE};
        directory.history().read(0, Long.MAX_VALUE, operation -> first[0] = first[0].with(operation));
        return first[0];
    }

    /** Returns what the run observed, with a result of its {@link #checker} in place of the stored one. */
    public Observed observed(CheckResult checks) {
        return directory
                .readObserved()
                .map(stored -> stored.withChecks(checks))
                .orElseGet(() -> Observed.of(checks, List.of(unfinished()), false));
    }

    /** An unfinished run may lack the final reads that would expose the effects of its last faults. */
    private Problem unfinished() {
        String openFault = directory.readFaults().stream()
                .filter(fault -> !fault.verified() || fault.healed() == null)
                .findFirst()
                .map(open -> ", and whether " + open.name() + " was injected and healed is unknown")
                .orElse("");
        return new Problem(
                Problem.Kind.HARNESS,
                "the run did not finish" + openFault + "; the recorded history has no violations");
    }

    /** Returns what the files of an unfinished run show. */
    private List<CheckResult> withoutVerdict() {
        List<CheckResult> results = new ArrayList<>();
        ProtocolMode mode =
                info.configuration().get("protocol") instanceof String id ? ProtocolMode.parse(id) : ProtocolMode.AUTO;
        checkTrace().ifPresent(report -> results.add(report.result(mode, info.timeFormat())));
        results.add(new IncidentLog(directory.incidentsFile()).result());
        return results;
    }

    /**
     * Returns the run with what it has {@link #observed}. Loads the history or, if that is long, an excerpt.
     *
     * @param checkers those that the result is from
     * @param budget see {@link CheckedRun}
     */
    public CheckedRun with(Observed observed, List<Checker> checkers, Budget budget) throws IOException {
        CheckResult result = observed.checks();
        HistoryArchive archive;
        History history;
        Activity activity;
        if (directory.history().segmented()) {
            archive = directory.history();
            Aggregates.Builder totals = Aggregates.builder(info);
            archive.read(0, Long.MAX_VALUE, totals);
            activity = totals.build();
            history = Excerpt.of(archive, activity.size(), activity.nemesis(), result);
        } else {
            HistoryOptions options = HistoryOptions.ofDefaults()
                    .withOrder(HistoryOptions.Order.LINES)
                    .forOwnRun();
            history = HistoryReader.read(directory.historyFile(), options).history();
            archive = HistoryArchive.of(history);
            activity = Aggregates.of(history, info);
        }
        RunRecord record = directory.readRecord(
                info,
                history,
                activity,
                result,
                directory.readNotes(),
                system.map(LogFormat::of).orElse(LogFormat.TEXT));
        List<Failure> stored = directory.readFailures();
        return new CheckedRun(
                record,
                archive,
                system,
                suspect(),
                checkers,
                budget,
                observed,
                failure -> comparisonOf(failure, stored));
    }

    /**
     * Writes the verdict and the report again, after the failures have been compared with a reference. Checks nothing
     * again, and does nothing if the run has no verdict or was in lock-step, which compares its own failures.
     *
     * @throws IOException if the history cannot be read
     */
    public void revise(List<Failure> failures, List<Finding> findings) throws IOException {
        Optional<Observed> observed = directory.readObserved();
        if (observed.isPresent() && !info.inLockStep()) {
            CheckedRun run = with(observed.get(), List.of(), Budget.ofDefaults());
            Optional<Cause> cause = system.flatMap(provider -> Causes.ofFirst(run.record(), KnownBugs.of(provider)));
            List<Finding> shown = findings.stream()
                    .map(it -> Finding.of(
                            it.id(),
                            it.target(),
                            it.status(),
                            it.reason(),
                            directory.withEvidence(it.failures()),
                            it.hasConsequences()))
                    .toList();
            Result result =
                    Judge.run(observed.get(), new Attribution(failures, directory.readBugLabel(), cause), shown);
            var _ = run.store(directory, result, new ArrayList<>(run.record().notes()));
        }
    }

    /** Returns the stored comparison of a failure. It does not cover violations that only the new check has found. */
    private static ReferenceEvidence comparisonOf(Failure failure, List<Failure> stored) {
        return stored.stream()
                .filter(before -> before.name().equals(failure.name())
                        && before.bug().equals(failure.bug())
                        && before.count() >= failure.count())
                .map(Failure::comparison)
                .findFirst()
                .orElseGet(failure::comparison);
    }

    /** Describes each violation that was reported during a run that has no verdict, as a clause. */
    public static List<String> announcements(RunDirectory directory) {
        return directory.readAnnouncements().stream()
                .map(Announcement::describe)
                .toList();
    }

    /** Returns the notes about the uncaught exceptions and panics in the node logs of a run. */
    public static List<String> crashNotes(RunDirectory run) {
        return NodeLogScan.notes(run.path());
    }
}
