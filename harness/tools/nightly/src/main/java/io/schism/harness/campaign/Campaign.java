package io.schism.harness.campaign;

import io.schism.checkers.Formats;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.plugin.Plugins;
import io.schism.results.campaign.CampaignDirectory;
import io.schism.results.campaign.CampaignReport;
import io.schism.results.campaign.CampaignRun;
import io.schism.results.campaign.EarlierCampaigns;
import io.schism.results.store.RunStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final CampaignDirectory campaignDirectory;
    private final Matrix matrix;
    private final int shard;
    private final int shards;
    private final TimeBudget time;
    private final DiskBudget disk;
    private final Consumer<String> progress;
    private final RunProcess process;
    private final RunExecutor executor;
    private final FailureShrinker shrinker;
    private final List<CampaignTarget> targets;

    /** The number of runs that this process has completed, excluding canaries. */
    private int completedRuns;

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
        long startNanos = clock.getAsLong();
        this.matrix = matrix.map(file -> MatrixFile.read(plugins, file)).orElseGet(() -> Matrix.all(plugins));
        this.targets = findTargets.apply(this.matrix, progress);
        if (targets.stream().noneMatch(CampaignTarget::usable)) {
            throw new EnvironmentException("nothing can be tested on this machine; see the skipped targets above");
        }
        this.shard = shard;
        this.shards = shards;
        this.campaignDirectory = MatrixFile.directory(campaignDirectory, this.matrix);
        this.time = new TimeBudget(this.campaignDirectory, budget, clock, startNanos);
        this.disk = new DiskBudget(this.campaignDirectory, keep, progress);
        this.progress = progress;
        this.process = new RunProcess(schism, this.campaignDirectory.path());
        this.executor = new RunExecutor(this.matrix, this.campaignDirectory, process, time, disk, progress);
        this.shrinker = new FailureShrinker(plugins, schism, this.campaignDirectory, time, progress);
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
        long runs =
                time.hasTimeForRun(Duration.ZERO) ? Math.max(1, time.left().dividedBy(time.averageRunDuration())) : 0;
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
        disk.retryIfFull(time, () -> {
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
        executor.canary();
        CampaignReport report = report(plan, earlier, inProgressStatus());
        shrinker.shrinkNewFailures(report);
        // The plan is deterministic, so every shard and every resumed campaign recomputes it, and skips the runs that
        // belong to another shard or are already complete.
        while (time.hasTimeForRun(Duration.ZERO)) {
            PlannedRun planned = plan.next();
            if (plan.number() % shards != shard % shards || completedNumbers.contains(plan.number())) {
                continue;
            }
            if (executor.isBackingOff(planned.target())) {
                TimeBudget.pause(SECOND);
            } else {
                executor.executeAndRecord(plan.number(), planned);
                completedRuns++;
                report = report(plan, earlier, inProgressStatus());
                disk.enforce();
            }
            shrinker.shrinkNewFailures(report);
        }
        executor.removeLeakedContainers();
        return report(plan, earlier, missing());
    }

    /** Returns the status of an unfinished campaign, which remains in the report if the process is killed. */
    private String inProgressStatus() {
        return "this campaign has not finished: " + time.describeElapsed() + " elapsed";
    }

    /** Describes the requested work that was not done; empty if there is none. */
    private String missing() {
        if (time.stopped()) {
            return "the campaign was stopped after " + time.describeElapsed();
        }
        if (completedRuns == 0) {
            return "no run was executed: " + time.describeElapsed() + " elapsed, and a run takes about "
                    + Formats.duration(time.averageRunDuration().toNanos()) + "; increase --budget";
        }
        return shards > 1 ? "" : matrix.untested(targets, campaignDirectory.runs());
    }

    /** Writes the report and the shard's progress. */
    private CampaignReport report(CampaignPlan plan, EarlierCampaigns earlier, String missing) {
        CampaignReport report = new CampaignReport(
                campaignDirectory,
                earlier,
                plan.coverage(campaignDirectory.runs()),
                Optional.of(missing).filter(text -> !text.isEmpty()),
                matrix.accept());
        disk.retryIfFull(time, () -> {
            campaignDirectory.write(report);
            share(missing).write(campaignDirectory);
        });
        return report;
    }

    private CampaignShard share(String missing) {
        return new CampaignShard(shard, shards, time.spent().toMillis(), missing);
    }

    /** Stops the current run early and starts no further runs. */
    public void stop() {
        time.stop();
        shrinker.stop();
        process.stop();
    }

    /** Sets whether runs stop at their first violation, which is the default. Call this before {@link #run}. */
    public void failFast(boolean enabled) {
        shrinker.failFast(enabled);
        process.failFast(enabled);
    }
}
