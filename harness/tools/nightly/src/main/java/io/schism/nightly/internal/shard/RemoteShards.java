package io.schism.nightly.internal.shard;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.Owned;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.budget.DiskBudget;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Matrix;
import io.schism.nightly.internal.plan.MatrixFile;
import io.schism.nightly.internal.plan.MatrixOptions;
import io.schism.nightly.internal.plan.PlanFormats;
import io.schism.nightly.internal.plan.PlanOptions;
import io.schism.nightly.internal.plan.StoredPlan;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.triage.CampaignFindings;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.report.PathAliases;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.OwnedRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.core.JacksonException;

/**
 * The local copies of shards that run on other machines, in {@code RUNS/shards/NAME/}. They outlive this process, so
 * that a campaign can be resumed, and are removed once all shards have finished and were merged. Thread-safe, provided
 * that each shard has one writer.
 */
public final class RemoteShards implements AutoCloseable {

    private static final String DIRECTORY = "shards";
    private static final String SETTINGS_FILE = "settings.json";
    private static final String JOB_FILE = "job.json";
    private static final String PATHS_FILE = "paths.json";
    private static final String LOST_NODES_FILE = "lost-nodes.jsonl";

    /** The records of a state and of its copies of the shards. */
    private static final Pattern RECORDS = Pattern.compile("(\\d+/)?((settings|paths|job|caller|plan|shard)\\.json"
            + "|(campaign|targets|baseline|lost-nodes|losses)\\.jsonl|nightly\\.yaml|(jobs/[^/]+/)?baseline\\.yaml"
            + "|\\.lock|(.*/)?\\.[^/]+\\.part)");

    private static final Pattern IN_SHARD = Pattern.compile("(\\d{1,9})/(runs/.+)");

    private final Matrix matrix;
    private final PlanOptions options;
    private final Baseline baseline;
    private final CampaignDirectory campaign;
    private final CampaignDirectory state;
    private final CampaignDirectory.Lock lock;

    /** The findings of each shard, cached until its runs change. */
    private final Map<Integer, CampaignFindings> findings = new ConcurrentHashMap<>();

    /** The first copy of each shrunk schedule, by its path within a shard. */
    private final Map<String, Path> schedules = new ConcurrentHashMap<>();

    private volatile boolean scheduled;

    /** Identifies the Kubernetes Job that runs the shards. Its name is empty once it is deleted. */
    public record Job(String name, String context, String namespace) {}

    private RemoteShards(
            Matrix matrix,
            PlanOptions options,
            Baseline baseline,
            CampaignDirectory campaign,
            CampaignDirectory state) {
        this.matrix = matrix;
        this.options = options;
        this.baseline = baseline;
        this.campaign = campaign;
        this.state = state;
        this.lock = state.lock();
    }

    /**
     * Opens and locks the shards of an unfinished campaign, or of a new one. If the campaign in {@code first} has
     * finished, the new one gets a sibling directory.
     *
     * @param baseline the failures that do not fail the merged campaign
     * @param settings the command-line options, other than the matrix and the plan, that must not change on resume
     * @throws UsageException if the matrix or the plan is invalid, or the unfinished campaign differs
     */
    public static RemoteShards open(
            Plugins plugins,
            CampaignDirectory first,
            MatrixOptions matrixOptions,
            PlanOptions options,
            Baseline baseline,
            String settings) {
        Matrix matrix = matrixOptions.read(plugins);
        Optional<StoredPlan> given = options.file().map(StoredPlan::read);
        CampaignDirectory campaign = first;
        for (int i = 2;
                !Files.exists(stateOf(campaign).path().resolve(SETTINGS_FILE))
                        && !campaign.runs().isEmpty();
                i++) {
            campaign = first.another(i);
        }
        RemoteShards shards = new RemoteShards(matrix, options, baseline, campaign, stateOf(campaign));
        try {
            shards.requireSameSettings(settings
                    + options.seed().map(seed -> " --seed " + seed).orElse("")
                    + given.map(plan -> " --plan " + plan.digest()).orElse(""));
            if (!shards.hasPlan()) {
                given.ifPresent(shards::store);
            }
            return shards;
        } catch (RuntimeException e) {
            shards.close();
            throw e;
        }
    }

    private static CampaignDirectory stateOf(CampaignDirectory campaign) {
        return CampaignDirectory.at(
                campaign.path().resolve("../..").resolve(DIRECTORY).resolve(campaign.name()));
    }

    private void requireSameSettings(String settings) {
        Optional<String> stored = read(SETTINGS_FILE, CallerFormats.SETTINGS);
        if (stored.isEmpty()) {
            matrix.file().write(state);
            state.write(SETTINGS_FILE, CallerFormats.SETTINGS, List.of(settings));
            return;
        }
        boolean sameMatrix = MatrixFile.of(matrix.plugins(), state).definesSameCampaign(matrix);
        if (!sameMatrix || !stored.get().equals(settings)) {
            throw new UsageException("the unfinished campaign " + campaign.name() + " was started with "
                    + (sameMatrix ? stored.get() : "another --matrix")
                    + "; repeat that command to resume it, or choose a new --name");
        }
    }

    /** Returns the directory of the merged campaign. */
    public CampaignDirectory campaign() {
        return campaign;
    }

    /** Returns the number of shards. */
    public int count() {
        return options.shards();
    }

    /** Returns the local copy of a shard. Shards are numbered from 1. */
    public CampaignDirectory shard(int number) {
        return CampaignDirectory.at(state.path().resolve(Integer.toString(number)));
    }

    /** Returns the Job that {@link #rememberJob} has stored; empty if there is none, or it is deleted. */
    public Optional<Job> job() {
        return read(JOB_FILE, CallerFormats.JOB).filter(job -> !job.name().isEmpty());
    }

    /** Stores the Job. Call this before creating it, so that a killed caller can attach again. */
    public void rememberJob(Job job) {
        state.write(JOB_FILE, CallerFormats.JOB, List.of(job));
    }

    private <T> Optional<T> read(String name, StoredFormat<T> format) {
        return JsonLines.readFirst(state.path().resolve(name), format);
    }

    private boolean hasPlan() {
        return Files.exists(state.path().resolve(StoredPlan.FILE));
    }

    /**
     * Makes the plan, unless there is one, and puts it into the directory of every shard.
     *
     * @param remotePlan returns the content of a plan that was written where the shards run; only its targets are used
     * @param progress receives the description of a new plan
     */
    public synchronized void plan(Supplier<String> remotePlan, Consumer<String> progress) {
        if (!hasPlan()) {
            List<CampaignTarget> targets = targetsOf(remotePlan.get());
            StoredPlan plan = StoredPlan.of(
                    campaign, EarlierCampaigns.before(campaign), targets, options.seed(), matrix.gate(baseline));
            store(plan);
            progress.accept(plan.describe());
        }
    }

    private static List<CampaignTarget> targetsOf(String remotePlan) {
        try {
            return PlanFormats.PLAN.read(remotePlan).targets();
        } catch (JacksonException e) {
            throw new EnvironmentException(
                    "a shard has written a plan that cannot be read; --image must have this build of Schism", e);
        }
    }

    private void store(StoredPlan plan) {
        for (int number = 1; number <= count(); number++) {
            CampaignDirectory shard = shard(number);
            matrix.file().write(shard);
            CampaignTarget.write(plan.targets(), shard);
            shard.write(StoredPlan.FILE, plan.json());
            new CampaignShard(number, count(), 0, "it has not started", true, plan.digest(), false).write(shard);
        }
        state.write(StoredPlan.FILE, plan.json());
    }

    /** Returns whether a shard has reached the end of its budget or plan, and all of its results are here. */
    public boolean finished(int number) {
        return CampaignShard.read(shard(number).path())
                .filter(shard -> !shard.resumable())
                .isPresent();
    }

    /** Returns whether any shard has delivered a run. */
    public boolean hasRuns() {
        return numbers().anyMatch(number -> !shard(number).runs().isEmpty());
    }

    /** Returns the evidence of all other shards, which a shard need not gather again. */
    public String findingsFor(int number) {
        return numbers()
                .filter(other -> other != number)
                .mapToObj(other -> findings.computeIfAbsent(
                        other, _ -> CampaignFindings.of(shard(other).runs(), matrix.gate(baseline))))
                .reduce(CampaignFindings.NONE, CampaignFindings::plus)
                .json();
    }

    /** Stores the user's paths of the files that the shards get, for the commands in the report. */
    public void rememberPaths(PathAliases paths) {
        state.write(PATHS_FILE, CallerFormats.PATHS, List.of(paths));
    }

    /** Takes note that a node has stopped responding, for the report. */
    public synchronized void nodeLost(String node) {
        JsonLines.add(state.path().resolve(LOST_NODES_FILE), CallerFormats.LOST_NODE.write(node));
    }

    /**
     * Records that the caller of a scheduled campaign is alive. If it stops doing so before it has reported, the next
     * scheduled campaign is unknown, and says why.
     *
     * @param node the node of the caller
     * @param reported whether the caller is about to exit with a verdict or an error
     */
    public void checkIn(String node, boolean reported) {
        scheduled = true;
        if (Files.exists(state.path().resolve(SETTINGS_FILE))) {
            LostNights.checkIn(state, node, Instant.now(), reported);
        }
    }

    /** Returns the files of the schedules that any shard has shrunk, by their paths within a shard. */
    public Map<String, Path> sharedSchedules() {
        return Map.copyOf(schedules);
    }

    /** Returns the directory that holds the files of a shard after the merge. */
    public Path merged(int number) {
        return MergedCampaign.partOf(campaign, number - 1);
    }

    /**
     * Takes note that the runs of a shard have changed, and reduces its oldest ones to their summaries, until it
     * takes at most {@code keep} bytes.
     */
    public void runsChanged(int number, long keep, Consumer<String> progress) throws IOException {
        findings.remove(number);
        ShardFiles.shrunkSchedules(shard(number))
                .forEach(
                        file -> schedules.putIfAbsent(file, shard(number).path().resolve(file)));
        new DiskBudget(shard(number), keep, matrix.gate(baseline), progress).enforce();
    }

    /**
     * Merges the shards and writes the report. Removes the copies if all shards have finished.
     *
     * @param problems the reason why a shard has not finished, by shard number
     */
    public CampaignReport merge(Map<Integer, String> problems) {
        problems.forEach((number, problem) -> CampaignShard.read(shard(number).path())
                .filter(CampaignShard::resumable)
                .ifPresent(shard -> shard.interrupted(problem).write(shard(number))));
        // A resumed campaign may have other rules for passing than those with which the shards started.
        matrix.file().write(state);
        if (scheduled) {
            LostNights.close(state, Instant.now(), this::merge);
        }
        CampaignReport report = merge(state);
        if (numbers().allMatch(this::finished)) {
            discard();
        }
        return report;
    }

    private CampaignReport merge(CampaignDirectory copies) {
        List<Path> directories = Stream.iterate(1, number -> number + 1)
                .map(number -> copies.path().resolve(Integer.toString(number)))
                .takeWhile(Files::isDirectory)
                .toList();
        if (directories.isEmpty()) {
            throw new EnvironmentException("no shard had started");
        }
        MergedCampaign.Circumstances known = new MergedCampaign.Circumstances(
                JsonLines.readFirst(copies.path().resolve(PATHS_FILE), CallerFormats.PATHS)
                        .orElse(PathAliases.NONE),
                JsonLines.read(copies.path().resolve(LOST_NODES_FILE), CallerFormats.LOST_NODE).stream()
                        .distinct()
                        .toList(),
                LostNights.losses(copies),
                Optional.of(MatrixFile.of(matrix.plugins(), copies)));
        CampaignDirectory merged = CampaignDirectory.at(campaign.path().resolveSibling(copies.name()));
        return MergedCampaign.of(matrix.plugins(), directories, merged, baseline, known);
    }

    /** Reduces the runs of this and of earlier campaigns, until all of them take at most {@code keep} bytes. */
    public void keepWithin(long keep, Consumer<String> progress) {
        DiskBudget.withEarlier(campaign, keep, matrix.gate(baseline), progress).enforce();
    }

    /** Removes the copies, after which the campaign cannot be resumed. */
    public void discard() {
        try {
            discard(state);
        } catch (IOException e) {
            throw new EnvironmentException("cannot remove " + state.path() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Removes the records of a state whose settings or caller have been read, and those files of its runs that the
     * merged campaign has too.
     */
    static void discard(CampaignDirectory state) throws IOException {
        Owned.listed(state.path(), file -> RECORDS.matcher(file.toString()).matches() || isMerged(state, file))
                .delete();
        Owned.deleteIfEmpty(state.path().resolve("..").normalize());
    }

    private static boolean isMerged(CampaignDirectory state, Path file) {
        Matcher inShard = IN_SHARD.matcher(file.toString());
        if (!inShard.matches()) {
            return false;
        }
        CampaignDirectory merged =
                CampaignDirectory.at(state.path().resolve("../../campaigns").resolve(state.name()));
        Path copy = MergedCampaign.partOf(merged, Integer.parseInt(inShard.group(1)) - 1)
                .resolve(inShard.group(2));
        try {
            // The merge may have revised a run's verdict, report and test.
            return Files.mismatch(state.path().resolve(file), copy) < 0
                    || OwnedRun.of(copy.resolveSibling(""))
                            .filter(run -> run.defines(run.directory().path().relativize(copy)))
                            .isPresent();
        } catch (IOException notMerged) {
            return false;
        }
    }

    private IntStream numbers() {
        return IntStream.rangeClosed(1, count());
    }

    @Override
    public void close() {
        lock.close();
    }
}
