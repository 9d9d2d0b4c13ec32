package io.schism.nightly.internal.triage;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Anomaly;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.Harm;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.process.RunProcess;
import io.schism.nightly.internal.process.Runner;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What one replay on one build has shown. Immutable.
 *
 * @param failures its failures
 * @param excused the broken rules of Raft that were excused as known bugs of a release
 * @param incomplete why the absence of a failure proves nothing; empty if the whole run was checked
 * @param obstacles the {@linkplain Observed#obstacles ids} of what kept its checkers from deciding
 * @param unmeasured whether it is incomplete only because a limit has no measurement
 */
record ReplayedRun(
        Optional<Path> directory,
        List<Failure> failures,
        List<Failure> excused,
        Optional<String> incomplete,
        List<String> obstacles,
        boolean unmeasured) {
    /**
     * Runs a test to its end, so that it counts for every failure.
     *
     * @throws UsageException if the build rejects the test
     * @throws PinnedBuilds.ReplacedException if the run has used another build
     */
    static ReplayedRun play(Runner runner, List<String> command, TestSpec test, PinnedBuilds.Build build) {
        RunProcess.ProcessOutcome outcome =
                runner.run(command, test.with(TestKey.FAIL_FAST, false).with(TestKey.KEEP_DATA, false));
        runner.recorded();
        if (runner.rejectedArguments()) {
            throw new UsageException(outcome.reason());
        }
        Optional<RunDirectory> stored = Optional.ofNullable(outcome.directory()).map(RunStore::open);
        stored.ifPresent(build::requireUsedBy);
        return stored.flatMap(run -> run.readObserved().map(result -> of(run, result)))
                .orElseGet(() -> withoutVerdict(outcome));
    }

    /** Keeps a violation that the replay announced before it died, because no other replay may repeat it. */
    private static ReplayedRun withoutVerdict(RunProcess.ProcessOutcome outcome) {
        List<Failure> announced = outcome.verdict() == Verdict.INVALID
                ? List.of(CampaignRun.unidentifiedFailure(outcome.reason()))
                : List.of();
        return new ReplayedRun(
                Optional.ofNullable(outcome.directory()),
                announced,
                List.of(),
                Optional.of(outcome.reason()),
                outcome.lost() || outcome.directory() != null ? List.of(CampaignRun.LOST) : List.of(),
                false);
    }

    private static ReplayedRun of(RunDirectory run, Observed result) {
        List<Failure> excused =
                result.checks().find(ProtocolReport.NAME).flatMap(part -> part.details(ProtocolReport.class)).stream()
                        .flatMap(report -> report.findings().stream())
                        .flatMap(finding -> finding
                                .knownBug()
                                .map(bug -> new Failure(
                                        ProtocolReport.NAME,
                                        Anomaly.of(finding.rule()),
                                        bug,
                                        finding.count(),
                                        finding.message()))
                                .stream())
                        .toList();
        return new ReplayedRun(
                Optional.of(run.path()),
                Failure.chronological(run.readFailures()),
                excused,
                Judge.gap(result),
                result.obstacles(),
                result.lacksOnlyMeasurements());
    }

    /** Returns whether it has checked enough to show such a failure. */
    boolean couldShow(Failure failure) {
        return incomplete.isEmpty() || (unmeasured && !failure.exceedsLimit());
    }

    /**
     * Like {@link #couldShow}, but a rule of Raft must also have been applied, which other settings can prevent. Without
     * faults, a whole trace in which it was suffices, even if a busy machine has kept the clients waiting.
     */
    boolean hasChecked(Failure failure, boolean needsFaults) {
        Optional<ProtocolReport> trace = directory
                .filter(_ -> Harm.of(failure.anomaly()) == Harm.BROKEN_RULE)
                .flatMap(run -> RunStore.open(run).readChecks())
                .flatMap(checks -> checks.find(ProtocolReport.NAME))
                .flatMap(part -> part.details(ProtocolReport.class));
        if (trace.isEmpty()) {
            return couldShow(failure);
        }
        boolean whole =
                trace.get().notChecked().isEmpty() && trace.get().syncsNotSeen().isEmpty();
        return trace.get().cases().getOrDefault(failure.anomaly().id(), 0L) > 0
                && (couldShow(failure) || (whole && !needsFaults));
    }

    /** Returns whether it has a matching failure, excused or not. */
    boolean has(Predicate<Failure> sought) {
        return failures.stream().anyMatch(sought) || excused.stream().anyMatch(sought);
    }
}
