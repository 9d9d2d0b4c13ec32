package io.schism.nightly.internal.execute;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.CampaignScope;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.TargetNames;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.budget.DiskBudget;
import io.schism.nightly.internal.budget.RunSizer;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.plan.CampaignPlan;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Matrix;
import io.schism.nightly.internal.plan.MatrixOptions;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.plan.PlanOptions;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.plan.Regressions;
import io.schism.nightly.internal.plan.Rehearsals;
import io.schism.nightly.internal.plan.ScopeAssembler;
import io.schism.nightly.internal.plan.Steering;
import io.schism.nightly.internal.plan.StoredPlan;
import io.schism.nightly.internal.plan.TargetResolver;
import io.schism.nightly.internal.process.RunProcess;
import io.schism.nightly.internal.process.Runner;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purpose;
import io.schism.nightly.internal.triage.Triage;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RunStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A campaign: many runs under one time budget, with one verdict. The regression files, the rehearsals of upgrades
 * and the ordinary incidents come first, and then the unresolved failures of earlier campaigns. Each target then
 * gets a search in lock-step, and the combinations of workload and faults that were tested least recently, as adjusted
 * by {@link Steering} and {@link RunSizer}. Part of the budget is reserved for shrinking new failures.
 *
 * <p>Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class Campaign {

    private static final Duration SECOND = Duration.ofSeconds(1);

    /** The campaign ends when this many consecutive runs of the plan are too long for the remaining time. */
    private static final int MAX_OVERSIZED_RUNS = 8;

    private final CampaignDirectory campaignDirectory;
    private final Matrix matrix;
    private final PlanOptions planOptions;
    private final Baseline baseline;
    private final Gate gate;
    private final StoredPlan storedPlan;
    private final EarlierCampaigns earlier;
    private final ScopeAssembler scopes;
    private final TimeBudget time;
    private final RunSizer sizer;
    private final DiskBudget disk;
    private final Consumer<String> progress;
    private final Runner process;
    private final RunRecorder recorder;
    private final RunExecutor executor;
    private final JobScheduler scheduler;
    private final Triage triage;
    private final CampaignShrinker shrinker;
    private final RunningPage page;

    /** The targets of the plan, without the explorations that have turned out to be impossible. */
    private List<CampaignTarget> targets;

    /** Whether this process continues a campaign that was interrupted. */
    private final boolean resumed;

    private Map<Purpose, PlannedRun> regressions = Map.of();

    /** Why some regression files cannot be played, which prevents a valid verdict. */
    private Optional<String> unplayable = Optional.empty();

    /** The number of runs that this process has completed. */
    private int completedRuns;
    /** The planned runs that were skipped because their target kept failing without a verdict. */
    private int skippedRuns;
    /** The consecutive planned runs that were not started because they could not finish. */
    private int oversizedRuns;

    /**
     * Creates a campaign, or resumes the one in {@code campaignDirectory}. If that campaign had another matrix or
     * build, the new one gets a sibling directory.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param campaignDirectory the directory of the first campaign with this name
     * @param budget the time limit, including time spent before an interruption
     * @param matrix what to test
     * @param planOptions the source of the plan, and the runs of it to execute
     * @param baseline the failures that do not fail the campaign
     * @param keep the directory size in bytes above which runs are reduced to their summaries
     * @param progress receives a progress line for each run
     * @param clock a monotonic clock in nanoseconds
     * @throws UsageException if the matrix or the plan is invalid, or the campaign was started with another
     *     plan
     * @throws EnvironmentException if nothing can be tested on this machine
     */
    public Campaign(
            Plugins plugins,
            List<String> schism,
            CampaignDirectory campaignDirectory,
            Duration budget,
            MatrixOptions matrix,
            PlanOptions planOptions,
            Baseline baseline,
            long keep,
            Consumer<String> progress,
            LongSupplier clock) {
        this(
                plugins,
                schism,
                campaignDirectory,
                budget,
                matrix,
                planOptions,
                baseline,
                keep,
                progress,
                clock,
                (read, lines) -> TargetResolver.resolve(read, lines).stream()
                        .map(target -> target.pinned(plugins))
                        .toList(),
                directory -> new RunProcess(schism, directory));
    }

    /**
     * Like the public constructor, with the parts that execute programs.
     *
     * @param runners returns a runner that stores its runs below a directory
     */
    Campaign(
            Plugins plugins,
            List<String> schism,
            CampaignDirectory campaignDirectory,
            Duration budget,
            MatrixOptions matrix,
            PlanOptions planOptions,
            Baseline baseline,
            long keep,
            Consumer<String> output,
            LongSupplier clock,
            BiFunction<Matrix, Consumer<String>, List<CampaignTarget>> findTargets,
            Function<Path, Runner> runners) {
        long startNanos = clock.getAsLong();
        CampaignSetup setup = CampaignSetup.of(
                plugins,
                campaignDirectory,
                matrix,
                planOptions,
                baseline,
                findTargets,
                EarlierCampaigns::before,
                output);
        TargetNames names = CampaignTarget.namesOf(setup.plan().targets());
        Consumer<String> progress = line -> output.accept(names.shorten(line));
        this.matrix = setup.matrix();
        this.planOptions = planOptions;
        this.baseline = baseline;
        this.gate = this.matrix.gate(baseline);
        this.campaignDirectory = setup.directory();
        this.storedPlan = setup.plan();
        this.earlier = setup.earlier();
        this.targets = storedPlan.targets();
        this.scopes = new ScopeAssembler(this.matrix, gate, this.campaignDirectory, storedPlan.incidents());
        this.resumed = CampaignShard.read(this.campaignDirectory.path())
                .filter(CampaignShard::resumable)
                .isPresent();
        this.time = setup.timeBudget(budget, clock, startNanos);
        this.sizer = new RunSizer(time, targets);
        this.disk = DiskBudget.withEarlier(this.campaignDirectory, keep, gate, progress);
        this.page = new RunningPage(this.campaignDirectory);
        this.progress = progress;
        this.process = runners.apply(this.campaignDirectory.path());
        this.triage = new Triage(
                plugins, schism, runners, targets, this.campaignDirectory, planOptions, time, disk, progress);
        this.shrinker = new CampaignShrinker(plugins, schism, targets, this.campaignDirectory, time, progress);
        RunPreparer preparer = new RunPreparer(plugins, targets, triage, this.campaignDirectory, time);
        this.recorder = new RunRecorder(plugins, targets, triage, this.campaignDirectory, time, disk, progress);
        this.executor = new RunExecutor(
                this.matrix,
                targets,
                triage,
                this.campaignDirectory,
                process,
                planOptions.capacity().jobs(),
                sizer,
                preparer,
                recorder,
                progress);
        this.scheduler = new JobScheduler(
                plugins, this.campaignDirectory, executor, preparer, recorder, time, gate, planOptions.capacity());
        triage.beforeTrial(scheduler::vacate);
        shrinker.useMachine(planOptions.capacity(), scheduler::vacate);
    }

    /** Writes the plan to a file, for shards on other machines, and returns its description. */
    public String writePlan(Path file) {
        matrix.requireFaultsOn(targets);
        AtomicFile.write(file, storedPlan.json());
        return storedPlan.describe();
    }

    /**
     * Runs until the budget is spent, and updates the report after each run.
     *
     * @throws UsageException if the matrix lists a fault that no target has
     * @throws RunStoreException if another process is running this campaign
     */
    public CampaignReport run() {
        matrix.requireFaultsOn(targets);
        try (CampaignDirectory.Lock lock = campaignDirectory.lock();
                page) {
            try {
                return runLocked();
            } catch (PinnedBuilds.ReplacedException e) {
                scheduler.finishAfterReplacement(progress);
                return report(String.valueOf(e.getMessage()), true);
            } finally {
                scheduler.stop(); // after an error, runs may still be in progress
            }
        }
    }

    /** Returns the campaign's directory. */
    public CampaignDirectory campaignDirectory() {
        return campaignDirectory;
    }

    private CampaignReport runLocked() {
        disk.retryIfFull(time, () -> {
            // First, because the records of a finished campaign must not change.
            share(inProgressStatus(), true).write(campaignDirectory);
            matrix.file().write(campaignDirectory);
            CampaignTarget.write(targets, campaignDirectory);
            BaselineFile.store(baseline, campaignDirectory);
            campaignDirectory.write(StoredPlan.FILE, storedPlan.json());
        });
        progress.accept(storedPlan.describe());
        CampaignScope scope = scope("");
        scope.references().forEach(progress);
        if (planOptions.shard() == 1) {
            scope.describeRuledOut().forEach(progress);
        }
        scope.upgrades().forEach(answer -> answer.obstacles().forEach(reason -> progress.accept("no-go: " + reason)));
        earlier.warnings().forEach(progress);
        report(inProgressStatus(), true); // so that its page says "running" from the start
        triage.beforeComparison(() -> report(inProgressStatus(), true));
        scheduler.adoptOrphans(progress);
        triage.comparePending(gate);

        CampaignPlan plan = new CampaignPlan(matrix.plugins(), storedPlan);
        Steering steering = new Steering(matrix, storedPlan.targets(), recorder::unexplorableReason);
        Set<Purpose> completed = executor.completed(gate);
        if (!campaignDirectory.runs().isEmpty()) {
            progress.accept(
                    "resuming after " + Formats.count(campaignDirectory.runs().size(), "run") + " of this campaign");
        }
        int pending = pendingIncidents(plan).size();
        if (pending > 0 && !time.stopped() && !sizer.allowsIncidents(pending)) {
            cleanUp();
            return report(sizer.adviceForIncidents(pending, campaignDirectory.runs()), false);
        }
        regressions.forEach((purpose, replay) -> {
            if (!completed.contains(purpose) && time.hasTimeForRun(Duration.ZERO)) {
                executor.executeWithRetry(purpose, replay, gate);
            }
        });
        CampaignReport report = report(inProgressStatus(), true);
        shrinker.shrinkNewFailures(report);
        // Every shard and every resumed campaign walks through the whole plan, and skips the runs that belong to
        // another shard or are already complete.
        int lastRun = CampaignSetup.lastRun(matrix, storedPlan, plan, planOptions, time);
        while (plan.number() < lastRun && oversizedRuns < MAX_OVERSIZED_RUNS && !time.stopped()) {
            PlannedRun planned = plan.next();
            Purpose purpose = new Purpose.Planned(plan.number());
            if (!planOptions.includes(plan.number())
                    || completed.contains(purpose)
                    || Rehearsals.isPointless(planned, campaignDirectory.runs(), gate)) {
                continue;
            }
            planned = plan.isOpening()
                    ? steering.replaceIfImpossible(planned)
                    : steering.adjust(planned, campaignDirectory.runs());
            boolean shares = scheduler.awaitTurn(purpose, planned);
            if (recorder.adapterFailure().isPresent()) {
                break;
            }
            Optional<PlannedRun> sized = nextAttempt(purpose, planned);
            if (sized.isEmpty()) {
                oversizedRuns++;
                continue;
            }
            oversizedRuns = 0;
            planned = sized.get();
            if (executor.isBackingOff(planned.target())) {
                skippedRuns++;
                TimeBudget.pause(SECOND);
            } else {
                if (shares) {
                    scheduler.start(purpose, planned);
                } else if (execute(purpose, planned, steering)) {
                    completedRuns++;
                }
                report = report(inProgressStatus(), true);
                disk.enforce();
                if (plan.number() == plan.openingRuns() && plan.number() < lastRun) {
                    announcePassedRehearsals(report);
                }
            }
            if (shrinker.onlyReserveIsLeft() && triage.continueUndecided(gate)) {
                report = report(inProgressStatus(), true);
            }
            shrinker.shrinkNewFailures(report);
        }
        scheduler.finish();
        completedRuns += scheduler.completedRuns();
        var _ = triage.continueUndecided(gate);
        shrinker.shrinkRemainingFailures(report(inProgressStatus(), true));
        cleanUp();
        return report(lastRun == 0 ? "" : missing(plan), time.stopped());
    }

    /** Also removes what was left when this campaign was killed. */
    private void cleanUp() {
        CampaignCleaner cleaner = new CampaignCleaner(matrix.plugins(), campaignDirectory, progress);
        cleaner.cleanKilledRuns();
        cleaner.removeLeakedContainers();
        disk.releaseData();
        disk.enforce();
    }

    /** The verdict may be hours away. */
    private void announcePassedRehearsals(CampaignReport report) {
        report.assessed().scope().upgrades().stream()
                .filter(answer -> answer.verdict(true) == Verdict.VALID)
                .forEach(answer -> progress.accept("go so far: " + answer.describePass()));
    }

    /** Returns the sized run, or the retry that an interruption has left due; empty if it could not finish. */
    private Optional<PlannedRun> nextAttempt(Purpose purpose, PlannedRun planned) {
        List<CampaignRun> runs = campaignDirectory.runs();
        Optional<PlannedRun> retry = executor.retryOf(purpose);
        return retry.isPresent() ? retry.filter(run -> sizer.allowsRetry(run, runs)) : sizer.fit(planned, runs);
    }

    /** Executes a run, or its replacement if it cannot be explored. Returns whether it counts. */
    private boolean execute(Purpose purpose, PlannedRun planned, Steering steering) {
        planned.announcement().ifPresent(progress);
        boolean counts = executor.executeWithRetry(purpose, planned, gate);
        Optional<String> reason = recorder.unexplorableReason(planned.target());
        if (reason.isEmpty()) {
            return counts;
        }
        targets = targets.stream()
                .map(target -> target.exploredAs().equals(planned.target()) ? target.unexplored(reason.get()) : target)
                .toList();
        disk.retryIfFull(time, () -> CampaignTarget.write(targets, campaignDirectory));
        List<CampaignRun> runs = campaignDirectory.runs();
        Optional<PlannedRun> replacement = sizer.fit(steering.replaceIfImpossible(planned), runs);
        return replacement.isPresent() && executor.executeWithRetry(purpose, replacement.get(), gate);
    }

    /** Returns the status of an unfinished campaign, which remains in the report if the process is killed. */
    private String inProgressStatus() {
        return "this campaign has not finished: " + time.describeElapsed() + " elapsed";
    }

    /** Says why the campaign has not done its work; empty if it has. Its scope decides whether that was enough. */
    private String missing(CampaignPlan plan) {
        if (time.stopped()) {
            return "the campaign was stopped after " + time.describeElapsed();
        }
        Optional<String> unproven = recorder.adapterFailure()
                .or(() -> unplayable)
                .or(() -> Regressions.unproven(regressions, campaignDirectory.runs(), gate));
        if (unproven.isPresent()) {
            return unproven.get();
        }
        int pending = pendingIncidents(plan).size();
        if (pending > 0) {
            return sizer.adviceForIncidents(pending, campaignDirectory.runs());
        }
        // A campaign that was interrupted just before its end has nothing left to run, but has done its work.
        if (completedRuns == 0 && (!resumed || campaignDirectory.runs().isEmpty())) {
            if (oversizedRuns == 0) {
                return "no run was executed: no planned run is left; increase --max-runs or choose a new --name";
            }
            return "no run was executed: " + time.describeElapsed()
                    + " elapsed, and no planned run could finish in the rest; increase --budget";
        }
        if (skippedRuns * 100.0 > gate.maxUnknown() * (completedRuns + skippedRuns)) {
            return "repeated harness errors made the campaign skip " + Formats.count(skippedRuns, "planned run");
        }
        return "";
    }

    /** Returns the runs of incidents that this shard is to make and has not. The scope names those past the last run. */
    private List<Integer> pendingIncidents(CampaignPlan plan) {
        List<Purpose> attempted =
                campaignDirectory.runs().stream().map(CampaignRun::purpose).toList();
        return plan.requiredIncidents(isShort()).stream()
                .filter(number -> number <= planOptions.maxRuns() && planOptions.includes(number))
                .filter(number -> !attempted.contains(new Purpose.Planned(number)))
                .toList();
    }

    private CampaignScope scope(String missing) {
        return scopes.of(targets, campaignDirectory.runs(), missing, isShort(), planOptions.shards() > 1);
    }

    private boolean isShort() {
        return time.isShort(planOptions.shards());
    }

    /** Writes the report and the shard's progress. */
    private CampaignReport report(String missing, boolean resumable) {
        CampaignReport report = new CampaignReport(campaignDirectory, earlier, scope(missing), gate);
        disk.retryIfFull(time, () -> {
            report.write(page::write);
            share(missing, resumable).write(campaignDirectory);
        });
        return report;
    }

    private CampaignShard share(String missing, boolean resumable) {
        return new CampaignShard(
                planOptions.shard(),
                planOptions.shards(),
                time.spent().toMillis(),
                missing,
                resumable,
                storedPlan.digest(),
                isShort());
    }

    /**
     * Replays the reproducers in a directory before the planned runs. Call this before {@link #run}.
     *
     * @throws UsageException if the directory or one of its files is unreadable or damaged
     */
    public void replayFirst(Path directory) {
        // They are not part of the plan that shards divide.
        if (planOptions.shard() == 1) {
            regressions = Regressions.plan(directory, matrix.plugins(), targets, progress);
            unplayable = Regressions.unplayable(directory);
            unplayable.ifPresent(progress);
        }
    }

    /** Stops the current runs early and starts no further runs. */
    public void stop() {
        time.stop();
        triage.stop();
        shrinker.stop();
        scheduler.stop();
    }

    /**
     * Sets whether runs stop at their first violation that the baseline does not accept, which is the default. Call
     * this before {@link #run}.
     */
    public void failFast(boolean enabled) {
        process.failFast(enabled);
    }
}
