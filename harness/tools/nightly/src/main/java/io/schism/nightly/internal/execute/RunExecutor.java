package io.schism.nightly.internal.execute;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.nightly.internal.budget.DiskBudget;
import io.schism.nightly.internal.budget.RunSizer;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.execute.CampaignJob.Assignment;
import io.schism.nightly.internal.execute.CampaignJob.Attempt;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Matrix;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.plan.Regressions;
import io.schism.nightly.internal.plan.Rerun;
import io.schism.nightly.internal.process.Overloads;
import io.schism.nightly.internal.process.RunProcess.ProcessOutcome;
import io.schism.nightly.internal.process.Runner;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.nightly.internal.report.Gate;
import io.schism.nightly.internal.report.Purpose;
import io.schism.nightly.internal.triage.Triage;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunLines;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Decision;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Prepares the runs of a campaign, executes those that run alone, and records all of them. Not thread-safe. */
final class RunExecutor {
    private static final int MAX_CANARY_ATTEMPTS = 4;
    private static final int MAX_ATTEMPTS = 2;

    /** The attempts of a run that so far has been inconclusive only on the tested build. */
    private static final int MAX_COMPARED_ATTEMPTS = 4;
    /**
     * The number of consecutive harness errors after which a target (a system in one environment) is skipped for a
     * while; Docker may be down or the disk full.
     */
    private static final int MAX_CONSECUTIVE_ERRORS = 3;

    private static final Duration TARGET_BACKOFF = Duration.ofMinutes(10);

    private final Matrix matrix;
    private final List<CampaignTarget> targets;
    private final Triage triage;
    private final CampaignDirectory campaignDirectory;
    private final CampaignJob firstJob;
    private final Jobs jobs;
    private final TimeBudget time;
    private final RunSizer sizer;
    private final DiskBudget disk;
    private final Consumer<String> progress;

    /** Why {@code schism explore} has rejected a target, by its name in lock-step. */
    private final Map<String, String> unexplorable = new HashMap<>();

    private Optional<String> adapterFailure = Optional.empty();

    RunExecutor(
            Matrix matrix,
            List<CampaignTarget> targets,
            Triage triage,
            CampaignDirectory campaignDirectory,
            Runner process,
            Jobs jobs,
            TimeBudget time,
            RunSizer sizer,
            DiskBudget disk,
            Consumer<String> progress) {
        this.matrix = matrix;
        this.targets = targets;
        this.triage = triage;
        this.campaignDirectory = campaignDirectory;
        this.firstJob = new CampaignJob(process, campaignDirectory);
        this.jobs = jobs;
        this.time = time;
        this.sizer = sizer;
        this.disk = disk;
        this.progress = progress;
    }

    /** Returns the job of the runs that have the machine to themselves. */
    CampaignJob firstJob() {
        return firstJob;
    }

    /**
     * Verifies that the campaign can detect a bug, by retrying the canary until it is detected.
     *
     * @param mayRetry whether there is time for another attempt
     */
    void canary(Gate gate, BooleanSupplier mayRetry) {
        Optional<TestSpec> canary = BugCatalog.of(matrix.plugins()).canary(matrix);
        if (canary.isEmpty()) {
            progress.accept("no installed system has a canary, so the campaign cannot be valid");
            return;
        }
        PlannedRun planned = PlannedRun.canary(canary.get());
        long previousAttempts =
                campaignDirectory.runs().stream().filter(CampaignRun::canary).count();
        boolean detected = campaignDirectory.runs().stream().anyMatch(CampaignRun::detectedCanary);
        for (long i = previousAttempts; i < MAX_CANARY_ATTEMPTS && !detected && !time.stopped(); i++) {
            if (i > 0 ? !mayRetry.getAsBoolean() : time.left().isZero()) {
                return;
            }
            detected = executeAndRecord(new Purpose.Canary(), planned, gate)
                    .filter(CampaignRun::detectedCanary)
                    .isPresent();
        }
    }

    /**
     * Executes a planned run, and repeats it if the harness or the machine kept it from a conclusion. After each
     * inconclusive retry, the reference runs the same test.
     *
     * @return false if the run does not count, because the end of the campaign interrupted it or its target turned out
     *     to be {@linkplain #unexplorableReason unexplorable}
     */
    boolean executeWithRetry(Purpose purpose, PlannedRun planned, Gate gate) {
        if (executeAndRecord(purpose, planned, gate).isEmpty()) {
            return false;
        }
        retryIfNeeded(purpose, planned, gate, () -> {});
        return true;
    }

    /**
     * Compares a recorded attempt with the reference, and repeats it as {@link #executeWithRetry} does.
     *
     * @param vacate returns once no other run is in progress
     */
    void retryIfNeeded(Purpose purpose, PlannedRun planned, Gate gate, Runnable vacate) {
        while (prepareRetry(purpose, gate)) {
            vacate.run();
            if (!sizer.allowsRetry(planned, campaignDirectory.runs())) {
                return;
            }
            progress.accept("        retrying");
            if (executeAndRecord(purpose, planned, gate).isEmpty()) {
                return;
            }
        }
    }

    /** Compares the last attempt with the reference, and returns whether another one is needed. */
    private boolean prepareRetry(Purpose purpose, Gate gate) {
        triage.comparePending(gate);
        List<CampaignRun> attempts = attempts().getOrDefault(purpose, List.of());
        return adapterFailure.isEmpty()
                && needsAttempt(attempts, gate)
                && (attempts.size() == 1 || !triage.isInconclusiveOnReference(attempts.get(attempts.size() - 1), gate));
    }

    /** Returns the test that was attempted for a purpose before an interruption. Steering would now choose another. */
    Optional<PlannedRun> retryOf(Purpose purpose) {
        return attempts().getOrDefault(purpose, List.of()).stream()
                .findFirst()
                .flatMap(attempt -> Rerun.of(attempt)
                        .flatMap(rerun -> rerun.plan(matrix.plugins(), targets))
                        .map(planned -> planned.withTimeLimit(attempt.request()
                                .test()
                                .find(TestKey.TIME_LIMIT)
                                .orElse(planned.timeLimit()))));
    }

    private Map<Purpose, List<CampaignRun>> attempts() {
        return campaignDirectory.runs().stream().collect(Collectors.groupingBy(CampaignRun::purpose));
    }

    private boolean needsAttempt(List<CampaignRun> attempts, Gate gate) {
        CampaignRun last = attempts.get(attempts.size() - 1);
        boolean onlyOnBuild = triage.isComparable(last) && !last.inconclusiveOnReference();
        return gate.retries(last) && attempts.size() < (onlyOnBuild ? MAX_COMPARED_ATTEMPTS : MAX_ATTEMPTS);
    }

    /** Returns why this machine or the settings of a target rule out lock-step, once a run has shown that they do. */
    Optional<String> unexplorableReason(String exploredAs) {
        return Optional.ofNullable(unexplorable.get(exploredAs));
    }

    /** Returns why the campaign must end: the user's adapter has failed at a workload that it has never completed. */
    Optional<String> adapterFailure() {
        return adapterFailure;
    }

    /** Returns the purposes of the runs that need no further attempt. */
    Set<Purpose> completed(Gate gate) {
        return attempts().entrySet().stream()
                .filter(run -> !needsAttempt(run.getValue(), gate))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private Optional<CampaignRun> executeAndRecord(Purpose purpose, PlannedRun planned, Gate gate) {
        Supplier<Attempt> execution = prepare(firstJob, assignment(purpose, planned), jobs.lockStep(), gate);
        return record(execution.get(), Overloads.NONE, gate);
    }

    /** Returns an attempt that starts now. */
    Assignment assignment(Purpose purpose, PlannedRun planned) {
        return new Assignment(
                purpose, planned.withAdaptedRate(matrix.plugins(), campaignDirectory.runs()), Instant.now());
    }

    /**
     * Records an attempt, and releases its job. Returns empty if it does not count.
     *
     * @param overloads when its neighbors may have starved it
     */
    Optional<CampaignRun> record(Attempt attempt, Overloads overloads, Gate gate) {
        CampaignJob job = attempt.job();
        Runner process = job.runner();
        PlannedRun planned = attempt.assignment().planned();
        CampaignRun run;
        try {
            run = recordOf(attempt, gate);
        } catch (PinnedBuilds.ReplacedException e) {
            job.release();
            throw e;
        }
        if (planned.exploration() && process.rejectedArguments() && !rejectsOnlyReference(job, planned)) {
            job.release();
            // The rest of a usage error is advice for those who typed the command.
            String reason = run.findings().reason().replaceFirst("; .*", "");
            unexplorable.put(planned.target(), reason);
            progress.accept("skipped explore on " + planned.target() + ": " + reason);
            return Optional.empty();
        }
        if (adapterFailure.isEmpty() && !hasWorked(planned)) {
            adapterFailure =
                    process.adapterError().map(file -> attempt.outcome().reason() + " (see " + file + ")");
        }
        if (time.stopped() && run.inconclusive() && run.failures().isEmpty()) {
            // The interruption must not leave an inconclusive run in a campaign that is resumed later.
            discard(job, run);
            progress.accept("the interrupted run was inconclusive, and is repeated when the campaign resumes");
            return Optional.empty();
        }
        if (process.cutShort()
                && !run.canary()
                && run.inconclusive()
                && !gate.rejects(run)
                && run.trustedDirectory()
                        .map(campaignDirectory.path()::resolve)
                        .filter(RunExecutor::hasUndecidedIncident)
                        .isEmpty()) {
            discard(job, run);
            progress.accept("the budget ended during " + run.workload() + " on " + run.target()
                    + ", which had found nothing new and does not count");
            return Optional.empty();
        }
        Path directory = attempt.outcome().directory();
        CampaignRun counted =
                directory == null ? run : run.withStarved(failure -> overloads.mayExplain(failure, directory));
        return Optional.of(store(job, triage.decide(counted, gate), gate));
    }

    private boolean hasWorked(PlannedRun planned) {
        return campaignDirectory.runs().stream()
                .anyMatch(run -> run.verdict() != null
                        && run.target().equals(planned.target())
                        && run.workload().equals(planned.workload()));
    }

    private CampaignRun store(CampaignJob job, CampaignRun run, Gate gate) {
        disk.retryIfFull(time, () -> campaignDirectory.add(run));
        job.release();
        triage.reviseReport(run, gate);
        disk.releaseData();
        long left = time.left().toMinutes();
        progress.accept(String.format(
                "%-8s %4d s  %-22s %-18s %s%s",
                gate.status(run),
                run.duration().toSeconds(),
                run.target(),
                run.workload(),
                String.join(" ", run.request().faults()),
                "  (" + (left >= 60 ? left / 60 + " h " : "") + left % 60 + " min left)"));
        if (run.canary() && !run.hasFailure()) {
            progress.accept("        " + run.outcome());
            return run;
        }
        for (Decision decision : gate.decide(run)) {
            progress.accept("        " + decision.status().id() + " " + gate.label(decision, run) + ": "
                    + decision.failure().message());
        }
        if (run.inconclusive()) {
            progress.accept("        " + (run.hasFailure() ? "also inconclusive: " : "")
                    + run.findings().incomplete());
        }
        return run;
    }

    private void discard(CampaignJob job, CampaignRun run) {
        job.release();
        disk.releaseData(run);
    }

    /**
     * Returns whether a rejected search works without its reference, which must then keep the campaign from passing.
     */
    private boolean rejectsOnlyReference(CampaignJob job, PlannedRun planned) {
        if (CampaignTarget.named(planned.target(), targets)
                .filter(target -> target.builds().hasReference() && !target.unchanged())
                .isEmpty()) {
            return false;
        }
        job.release();
        Runner process = job.runner();
        var unused = process.run(
                planned.command(),
                planned.test().without(TestKey.AGAINST).with(TestKey.TIME_LIMIT, Duration.ofSeconds(1)));
        return !process.rejectedArguments();
    }

    /** Returns whether a run saw a stall or an exit that it could not rule out as a failure of the system. */
    static boolean hasUndecidedIncident(Path directory) {
        return RunLines.INCIDENTS.read(RunStore.open(directory).incidentsFile()).stream()
                .anyMatch(Incident.Inconclusive.class::isInstance);
    }

    /**
     * Returns the execution of an attempt, which may happen on another thread.
     *
     * @param episodes how many episodes it runs at once, if it is a search
     */
    Supplier<Attempt> prepare(CampaignJob job, Assignment assignment, int episodes, Gate gate) {
        Purpose purpose = assignment.purpose();
        PlannedRun planned = assignment.planned();
        job.runner().stopAfter(time.untilDeadline());

        Optional<CampaignTarget> target = CampaignTarget.named(planned.target(), targets);
        Optional<CampaignTarget> inRealTime =
                target.filter(found -> found.name().equals(planned.target()));
        try {
            if (purpose instanceof Purpose.Planned) {
                job.assign(assignment);
            }
            List<String> command = new ArrayList<>(planned.command(episodes));
            if (planned.exploration()) {
                command.add("--ordinal-step=" + triage.nextSearchOrdinalStep());
            }
            TestSpec inCampaign = planned.test()
                    .withOptional(TestKey.CRASH_POINTS, planned.crashPointsFile(campaignDirectory.path()));
            if (!(purpose instanceof Purpose.Canary)) {
                // A run ends at its first new failure, so it must reach the same ids and decisions as the campaign.
                inCampaign = inCampaign.with(TestKey.TARGET_NAME, planned.target());
                Baseline tolerated = inRealTime
                        .map(found -> triage.tolerated(found, gate.baseline()))
                        .orElse(gate.baseline());
                command.addAll(BaselineFile.export(tolerated, job.directory()));
            }
            if (purpose instanceof Purpose.Planned && inRealTime.isPresent()) {
                inCampaign = withFailureHandling(inCampaign, inRealTime.get());
            }
            TestSpec test = inCampaign;
            return () -> job.execute(assignment, command, test);
        } catch (EnvironmentException | RunStoreException e) {
            return () -> job.failed(assignment, e);
        }
    }

    /** A survey continues past every failure. Other local runs keep their data, in case their failure is new. */
    private TestSpec withFailureHandling(TestSpec test, CampaignTarget target) {
        if (target.unchanged()) {
            return test.withDefault(TestKey.FAIL_FAST, false);
        }
        boolean hasLocalData =
                matrix.plugins().environment(test.get(TestKey.ENV)).placement() == Placement.PROCESSES
                        && !(matrix.plugins().system(test.get(TestKey.SYSTEM)) instanceof OwnEnvironment);
        return hasLocalData ? test.withDefault(TestKey.KEEP_DATA, true) : test;
    }

    /** Returns the record of a run, with what is known about its failures without trials. */
    private CampaignRun recordOf(Attempt attempt, Gate gate) {
        Purpose purpose = attempt.assignment().purpose();
        PlannedRun planned = attempt.assignment().planned();
        ProcessOutcome outcome = attempt.outcome();
        Runner process = attempt.job().runner();
        Optional<CampaignTarget> target = CampaignTarget.named(planned.target(), targets);
        Optional<FinishedRun.ReplayCounts> replay = purpose instanceof Purpose.Regression && outcome.directory() != null
                ? process.printed(FinishedRun.ReplayCounts.class)
                : Optional.empty();
        Optional<FinishedRun.SearchCounts> searched = planned.exploration() && outcome.directory() != null
                ? process.printed(FinishedRun.SearchCounts.class)
                : Optional.empty();
        FinishedRun finished = new FinishedRun(
                purpose,
                planned,
                target.map(CampaignTarget::options).orElse(TestSpec.EMPTY),
                attempt.assignment().started(),
                outcome,
                replay,
                searched);
        CampaignRun run = finished.read(
                campaignDirectory,
                matrix.plugins(),
                target.map(CampaignTarget::builds).orElse(PinnedBuilds.UNKNOWN));
        if (planned.exploration()) {
            return run; // a search has compared its own failures
        }
        // The crash of a canary is old if it is a known bug of the reference, or if no target is changed.
        CampaignRun presumed = target.or(() -> targets.stream().min(Comparator.comparing(CampaignTarget::unchanged)))
                .map(found -> triage.presume(run, found, gate))
                .orElse(run);
        return run.regression()
                ? Regressions.compare(
                        presumed,
                        finished.playedTest(),
                        replay.map(counts -> counts.failed() > 0).orElse(true))
                : presumed;
    }

    boolean isBackingOff(String target) {
        List<CampaignRun> targetRuns = campaignDirectory.runs().stream()
                .filter(run -> run.target().equals(target))
                .toList();
        List<CampaignRun> last =
                targetRuns.subList(Math.max(0, targetRuns.size() - MAX_CONSECUTIVE_ERRORS), targetRuns.size());
        return last.size() == MAX_CONSECUTIVE_ERRORS
                && last.stream().allMatch(run -> run.verdict() == null)
                && last.get(MAX_CONSECUTIVE_ERRORS - 1)
                        .started()
                        .plus(TARGET_BACKOFF)
                        .isAfter(Instant.now());
    }

    /** Removes the containers of runs that lost contact with their engine, if the engine is reachable again. */
    void removeLeakedContainers() {
        for (EnvironmentProvider environment : matrix.plugins().environments()) {
            if (environment.placement() == Placement.CONTAINERS) {
                removeLeakedContainers(environment);
            }
        }
    }

    private void removeLeakedContainers(EnvironmentProvider environment) {
        try {
            for (CampaignRun run : campaignDirectory.runs()) {
                String name = String.valueOf(Path.of(run.directory()).getFileName());
                if (run.verdict() == Verdict.UNKNOWN
                        && run.request().test().find(TestKey.ENV).equals(Optional.of(environment.name()))
                        && environment
                                .clean(
                                        Optional.of(name),
                                        List.of(),
                                        line -> progress.accept(line + ", leaked by " + name))
                                .isPresent()) {
                    return;
                }
            }
        } catch (EnvironmentException e) {
            progress.accept(String.valueOf(e.getMessage()));
        }
    }
}
