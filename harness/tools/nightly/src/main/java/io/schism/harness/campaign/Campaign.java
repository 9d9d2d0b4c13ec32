package io.schism.harness.campaign;

import io.schism.checkers.Formats;
import io.schism.checkers.Verdict;
import io.schism.harness.bugs.KnownBugs;
import io.schism.harness.campaign.RunProcess.Outcome;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.provider.EnvironmentProvider;
import io.schism.harness.environment.provider.Placement;
import io.schism.harness.plugin.Plugins;
import io.schism.harness.recognition.Recognition;
import io.schism.nemesis.Polling;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.results.FaultWindow;
import io.schism.results.campaign.CampaignDirectory;
import io.schism.results.campaign.CampaignReport;
import io.schism.results.campaign.CampaignRun;
import io.schism.results.campaign.CampaignRun.Explanation;
import io.schism.results.campaign.EarlierCampaigns;
import io.schism.results.store.RunStore;
import io.schism.results.store.RunStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * A campaign: many runs under one time budget, with one verdict. The canary, a run with a known bug that must be
 * detected, comes first. Unresolved failures of earlier campaigns follow, then the combinations of system, workload and
 * faults that were tested least recently. Part of the budget is reserved for shrinking new failures.
 *
 * <p>Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class Campaign {

    private static final int MAX_CANARY_ATTEMPTS = 4;
    /** The estimated duration of a run, used until the campaign has a completed run to measure. */
    private static final Duration DEFAULT_RUN_DURATION = Duration.ofSeconds(45);
    /** Once there is a new kind of failure, {@code budget / SHRINK_BUDGET_DIVISOR} is reserved for shrinking. */
    private static final int SHRINK_BUDGET_DIVISOR = 4;
    /** The minimum time needed to reproduce a failure and try a smaller plan. */
    private static final Duration MIN_SHRINK_TIME = Duration.ofMinutes(3);
    /**
     * The number of consecutive harness errors after which a target (a system in one environment) is skipped for a
     * while; Docker may be down or the disk full.
     */
    private static final int MAX_CONSECUTIVE_ERRORS = 3;

    private static final Duration TARGET_BACKOFF = Duration.ofMinutes(10);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final List<String> schism;
    private final CampaignDirectory campaignDirectory;
    private final Duration budget;
    private final Matrix matrix;
    private final int shard;
    private final int shards;
    private final DiskBudget disk;
    private final Consumer<String> progress;
    private final RunProcess process;
    private boolean failFast = true;
    private final LongSupplier clock;
    private final long startNanos;
    private final Duration spentBefore;
    private final List<CampaignTarget> targets;
    /** The kinds of failure that this process has tried to shrink. */
    private final Set<String> shrunk = new HashSet<>();

    /** The number of runs that this process has completed, excluding canaries. */
    private int completedRuns;

    private volatile boolean stopped;
    private volatile Optional<Shrink> shrinking = Optional.empty();

    /**
     * Creates a campaign, or resumes the one in {@code campaignDirectory}. If that campaign used a different matrix,
     * the new one gets a sibling directory.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param campaignDirectory the directory of the day's first campaign
     * @param budget the time limit, including time spent before an interruption
     * @param matrix the {@code nightly.yaml}, or empty to test everything
     * @param shard the shard of the plan to run, starting at 1
     * @param shards the number of shards
     * @param keep the directory size in bytes above which valid runs are reduced to their summaries
     * @param progress receives a progress line for each run
     * @throws IllegalArgumentException if the matrix is invalid; the message names the line
     * @throws EnvironmentException if nothing can be tested on this machine
     */
    public Campaign(
            Plugins plugins,
            List<String> schism,
            CampaignDirectory campaignDirectory,
            Duration budget,
            Optional<Path> matrix,
            int shard,
            int shards,
            long keep,
            Consumer<String> progress) {
        this(plugins, schism, campaignDirectory, budget, matrix, shard, shards, keep, progress, System::nanoTime);
    }

    /** Creates a campaign with an injected nanosecond clock. */
    Campaign(
            Plugins plugins,
            List<String> schism,
            CampaignDirectory campaignDirectory,
            Duration budget,
            Optional<Path> matrix,
            int shard,
            int shards,
            long keep,
            Consumer<String> progress,
            LongSupplier clock) {
        this(
                plugins,
                schism,
                campaignDirectory,
                budget,
                matrix,
                shard,
                shards,
                keep,
                progress,
                clock,
                CampaignTarget::of);
    }

    private Campaign(
            Plugins plugins,
            List<String> schism,
            CampaignDirectory campaignDirectory,
            Duration budget,
            Optional<Path> matrix,
            int shard,
            int shards,
            long keep,
            Consumer<String> progress,
            LongSupplier clock,
            BiFunction<Matrix, Consumer<String>, List<CampaignTarget>> findTargets) {
        this.clock = clock;
        this.startNanos = clock.getAsLong();
        this.matrix = matrix.map(file -> MatrixFile.read(plugins, file)).orElseGet(() -> Matrix.all(plugins));
        this.targets = findTargets.apply(this.matrix, progress);
        if (targets.stream().noneMatch(CampaignTarget::usable)) {
            throw new EnvironmentException("nothing can be tested on this machine; see the skipped targets above");
        }
        this.schism = List.copyOf(schism);
        this.shard = shard;
        this.shards = shards;
        this.campaignDirectory = MatrixFile.directory(campaignDirectory, this.matrix);
        this.budget = budget;
        this.disk = new DiskBudget(this.campaignDirectory, keep, progress);
        this.progress = progress;
        this.process = new RunProcess(schism, this.campaignDirectory.path());
        Duration recorded = this.campaignDirectory.runs().stream()
                .map(CampaignRun::duration)
                .reduce(Duration.ZERO, Duration::plus);
        // The stored elapsed time may be out of date if the campaign was killed, so use at least the total duration of
        // its runs.
        this.spentBefore = CampaignShard.read(this.campaignDirectory.path())
                .map(CampaignShard::spent)
                .filter(spent -> spent.compareTo(recorded) > 0)
                .orElse(recorded);
    }

    /**
     * Runs until the budget is spent, and updates the report after each run.
     *
     * @throws RunStoreException if another process is running this campaign
     */
    public CampaignReport run() {
        try (CampaignDirectory.Lock lock = campaignDirectory.lock()) {
            return runLocked();
        }
    }

    /** Returns the campaign's directory. */
    public CampaignDirectory campaignDirectory() {
        return campaignDirectory;
    }

    /**
     * Describes what a campaign with these arguments would run. Writes nothing, executes no program that the matrix
     * names, and contacts none of its hosts.
     *
     * @throws IllegalArgumentException if the matrix is invalid
     */
    public static List<String> preview(
            Plugins plugins,
            CampaignDirectory campaignDirectory,
            Duration budget,
            Optional<Path> matrix,
            Consumer<String> progress) {
        return new Campaign(
                        plugins,
                        List.of(),
                        campaignDirectory,
                        budget,
                        matrix,
                        1,
                        1,
                        Long.MAX_VALUE,
                        progress,
                        System::nanoTime,
                        CampaignTarget::preview)
                .plan();
    }

    private List<String> plan() {
        long runs = hasTimeForRun(Duration.ZERO) ? Math.max(1, left().dividedBy(averageRunDuration())) : 0;
        return plan(EarlierCampaigns.before(campaignDirectory)).lines(runs);
    }

    private CampaignPlan plan(EarlierCampaigns earlier) {
        return new CampaignPlan(
                matrix.plugins(),
                targets.stream().filter(CampaignTarget::usable).toList(),
                earlier,
                campaignDirectory.day());
    }

    private CampaignReport runLocked() {
        retryIfDiskFull(() -> {
            matrix.file().write(campaignDirectory);
            CampaignTarget.write(targets, campaignDirectory);
            share(inProgressStatus()).write(campaignDirectory);
        });
        EarlierCampaigns earlier = EarlierCampaigns.before(campaignDirectory);
        CampaignPlan plan = plan(earlier);
        Set<Integer> completedNumbers =
                campaignDirectory.runs().stream().map(CampaignRun::number).collect(Collectors.toSet());
        if (!completedNumbers.isEmpty()) {
            progress.accept(
                    "resuming after " + Formats.count(campaignDirectory.runs().size(), "run") + " of this campaign");
        }
        canary();
        CampaignReport report = report(plan, earlier, inProgressStatus());
        shrinkNewFailures(report);
        // The plan is deterministic, so every shard and every resumed campaign recomputes it, and skips the runs that
        // belong to another shard or are already complete.
        while (hasTimeForRun(Duration.ZERO)) {
            PlannedRun planned = plan.next();
            if (plan.number() % shards != shard % shards || completedNumbers.contains(plan.number())) {
                continue;
            }
            if (isBackingOff(planned.target())) {
                pause(SECOND);
            } else {
                executeAndRecord(plan.number(), planned);
                completedRuns++;
                report = report(plan, earlier, inProgressStatus());
                disk.enforce();
            }
            shrinkNewFailures(report);
        }
        removeLeakedContainers();
        return report(plan, earlier, missing());
    }

    /** Returns the status of an unfinished campaign, which remains in the report if the process is killed. */
    private String inProgressStatus() {
        return "this campaign has not finished: " + describeElapsed() + " elapsed";
    }

    private String describeElapsed() {
        return Formats.duration(spent().toNanos()) + " of " + Formats.duration(budget.toNanos());
    }

    /** Describes the requested work that was not done; empty if there is none. */
    private String missing() {
        if (stopped) {
            return "the campaign was stopped after " + describeElapsed();
        }
        if (completedRuns == 0) {
            return "no run was executed: " + describeElapsed() + " elapsed, and a run takes about "
                    + Formats.duration(averageRunDuration().toNanos()) + "; increase --budget";
        }
        return shards > 1 ? "" : matrix.untested(targets, campaignDirectory.runs());
    }

    /** Removes the containers of runs that lost contact with their engine, if the engine is reachable again. */
    private void removeLeakedContainers() {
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
                        && run.arguments().contains(environment.name())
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

    /** Writes the report and the shard's progress. */
    private CampaignReport report(CampaignPlan plan, EarlierCampaigns earlier, String missing) {
        CampaignReport report = new CampaignReport(
                campaignDirectory,
                earlier,
                plan.coverage(campaignDirectory.runs()),
                Optional.of(missing).filter(text -> !text.isEmpty()),
                matrix.accept());
        retryIfDiskFull(() -> {
            campaignDirectory.write(report);
            share(missing).write(campaignDirectory);
        });
        return report;
    }

    private CampaignShard share(String missing) {
        return new CampaignShard(shard, shards, spent().toMillis(), missing);
    }

    /** Stops the current run early and starts no further runs. */
    public void stop() {
        stopped = true;
        shrinking.ifPresent(Shrink::stop);
        process.stop();
    }

    /** Verifies that the campaign can detect a bug, by retrying the canary until it is invalid. */
    private void canary() {
        Optional<KnownBugs.Canary> canary = BugCatalog.of(matrix.plugins()).canary();
        if (canary.isEmpty()) {
            progress.accept("no installed system has a canary, so the campaign cannot be valid");
            return;
        }
        List<String> arguments = new ArrayList<>(List.of("test"));
        arguments.addAll(canary.get().arguments());
        PlannedRun planned = new PlannedRun(
                "canary, " + canary.get().description(), canary.get().workload(), List.of(), arguments);
        long previousAttempts =
                campaignDirectory.runs().stream().filter(CampaignRun::canary).count();
        boolean detected =
                campaignDirectory.runs().stream().anyMatch(run -> run.canary() && run.verdict() == Verdict.INVALID);
        for (long i = previousAttempts; i < MAX_CANARY_ATTEMPTS && !detected && !stopped; i++) {
            detected = executeAndRecord(0, planned).verdict() == Verdict.INVALID;
        }
    }

    private CampaignRun executeAndRecord(int number, PlannedRun planned) {
        Instant started = Instant.now();
        CampaignRun run = execute(number, planned.withAdaptedRate(matrix.plugins(), campaignDirectory.runs()), started);
        retryIfDiskFull(() -> campaignDirectory.add(run));
        process.recorded();
        long left = left().toMinutes();
        progress.accept(String.format(
                "%-7s %4d s  %-22s %-18s %s%s",
                run.status(),
                run.duration().toSeconds(),
                run.target(),
                run.workload(),
                String.join(" ", run.faults()),
                "  (" + (left >= 60 ? left / 60 + " h " : "") + left % 60 + " min left)"));
        if (run.canary()) {
            progress.accept("        " + run.outcome());
        } else if (run.hasFailure() || run.verdict() != Verdict.VALID) {
            String bug = run.explanation().bug();
            progress.accept("        " + (bug.isEmpty() ? "" : "known bug " + bug + ": ") + run.reason());
        }
        return run;
    }

    /**
     * Executes the run. Unless the run is invalid, also checks it against the latency, outage and error limits of
     * {@code nightly.yaml}.
     */
    private CampaignRun execute(int number, PlannedRun planned, Instant started) {
        Outcome outcome;
        try {
            outcome = process.run(planned.arguments());
        } catch (EnvironmentException | RunStoreException e) {
            // A full disk or a lack of memory ends this run, but not the campaign.
            outcome = new Outcome(
                    null, String.valueOf(e.getMessage()), "", null, Duration.between(started, Instant.now()));
        }
        Path directory = outcome.directory();
        Map<String, Double> metrics = directory == null
                ? Map.of()
                : CampaignRun.metrics(RunStore.open(directory).readVerdict().orElse(null));
        Optional<Matrix.Limits.Exceeded> exceeded = outcome.verdict() == Verdict.INVALID
                ? Optional.empty()
                : matrix.limits().exceeded(metrics);
        return new CampaignRun(
                number,
                planned.target(),
                planned.workload(),
                planned.faults(),
                process.userArguments(planned.arguments()),
                started,
                outcome.took().toMillis(),
                outcome.verdict(),
                exceeded.map(Matrix.Limits.Exceeded::message).orElse(outcome.reason()),
                exceeded.map(limit -> "limit: " + limit.id()).orElse(outcome.anomaly()),
                directory == null
                        ? ""
                        : campaignDirectory.path().relativize(directory).toString(),
                metrics,
                directory == null ? List.of() : verifiedFaults(planned, directory),
                directory == null || number == 0 ? Explanation.NONE : Recognition.of(RunStore.open(directory)));
    }

    /** Returns the planned faults that were verified to have taken effect during the run. */
    private static List<String> verifiedFaults(PlannedRun planned, Path directory) {
        Set<String> verified = RunStore.open(directory).readFaults().stream()
                .filter(FaultWindow::verified)
                .map(fault -> FaultLabel.of(fault.fault(), fault.variant()))
                .collect(Collectors.toSet());
        return planned.faults().stream().filter(verified::contains).toList();
    }

    private boolean isBackingOff(String target) {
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

    /**
     * Shrinks each new kind of failure once, when only the time reserved for shrinking remains. Time that shrinking
     * does not use goes to more runs.
     */
    private void shrinkNewFailures(CampaignReport report) {
        if (hasTimeForRun(budget.dividedBy(SHRINK_BUDGET_DIVISOR))) {
            return;
        }
        List<CampaignRun> kinds = report.toShrink().stream()
                .filter(run -> !shrunk.contains(run.kind()))
                .toList();
        for (int i = 0; i < kinds.size() && !stopped; i++) {
            shrunk.add(kinds.get(i).kind());
            shrink(kinds.get(i), left().dividedBy(kinds.size() - i));
        }
    }

    /** Searches for the smallest run that fails in the same way. */
    private void shrink(CampaignRun run, Duration share) {
        if (share.compareTo(MIN_SHRINK_TIME) < 0) {
            progress.accept("not enough time left to shrink " + run.directory() + "; run schism shrink on it later");
            return;
        }
        try {
            Shrink shrink = new Shrink(
                    matrix.plugins(),
                    schism,
                    RunStore.open(campaignDirectory.path().resolve(run.directory())),
                    share,
                    line -> progress.accept("        " + line));
            shrink.failFast(failFast);
            shrinking = Optional.of(shrink);
            if (!stopped) {
                shrink.run();
            }
        } catch (EnvironmentException | RunStoreException | IllegalArgumentException e) {
            progress.accept("cannot shrink " + run.directory() + ": " + e.getMessage());
        } finally {
            shrinking = Optional.empty();
        }
    }

    private Duration spent() {
        return spentBefore.plusNanos(clock.getAsLong() - startNanos);
    }

    private Duration left() {
        Duration spent = spent();
        return spent.compareTo(budget) > 0 ? Duration.ZERO : budget.minus(spent);
    }

    /**
     * Returns whether the remaining budget covers a run of average duration and still leaves the time {@code after}.
     */
    private boolean hasTimeForRun(Duration after) {
        return !stopped && left().compareTo(averageRunDuration().plus(after)) >= 0;
    }

    private Duration averageRunDuration() {
        List<CampaignRun> runs = campaignDirectory.runs();
        return runs.isEmpty()
                ? DEFAULT_RUN_DURATION
                : runs.stream()
                        .map(CampaignRun::duration)
                        .reduce(Duration.ZERO, Duration::plus)
                        .dividedBy(runs.size());
    }

    /** Performs a write. If the disk is full, prunes old runs and retries until the budget is spent. */
    private void retryIfDiskFull(Runnable write) {
        for (boolean logged = false; true; logged = true) {
            try {
                write.run();
                return;
            } catch (RunStoreException e) {
                if (stopped || left().isZero()) {
                    throw e;
                }
                if (!logged) {
                    progress.accept(e.getMessage() + "; freeing disk space and retrying");
                }
                disk.enforce();
                pause(SECOND.multipliedBy(5));
            }
        }
    }

    private static void pause(Duration time) {
        if (!Polling.sleep(time)) {
            throw new EnvironmentException("interrupted");
        }
    }

    /** Sets whether runs stop at their first violation, which is the default. Call this before {@link #run}. */
    public void failFast(boolean enabled) {
        failFast = enabled;
        process.failFast(enabled);
    }
}
