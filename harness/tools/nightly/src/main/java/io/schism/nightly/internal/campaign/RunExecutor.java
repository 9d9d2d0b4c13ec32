package io.schism.nightly.internal.campaign;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentProvider;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.environment.provider.Placement;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.campaign.RunProcess.Outcome;
import io.schism.nightly.internal.report.Attribution;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.nightly.internal.report.CampaignRun.Explanation;
import io.schism.nightly.internal.report.Gate;
import io.schism.results.Assessment;
import io.schism.results.Decision;
import io.schism.results.Failure;
import io.schism.results.Incident;
import io.schism.results.ReferenceComparison;
import io.schism.results.Status;
import io.schism.results.spec.TestFile;
import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Executes the runs of a campaign one at a time, and records them in its directory. Not thread-safe. */
final class RunExecutor {
    private static final int MAX_CANARY_ATTEMPTS = 4;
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
    private final RunProcess process;
    private final TimeBudget time;
    private final DiskBudget disk;
    private final Consumer<String> progress;

    /** Why {@code schism explore} has rejected a target, by its name in lock-step. */
    private final Map<String, String> unexplorable = new HashMap<>();

    RunExecutor(
            Matrix matrix,
            List<CampaignTarget> targets,
            Triage triage,
            CampaignDirectory campaignDirectory,
            RunProcess process,
            TimeBudget time,
            DiskBudget disk,
            Consumer<String> progress) {
        this.matrix = matrix;
        this.targets = targets;
        this.triage = triage;
        this.campaignDirectory = campaignDirectory;
        this.process = process;
        this.time = time;
        this.disk = disk;
        this.progress = progress;
    }

    /** Verifies that the campaign can detect a bug, by retrying the canary until it is detected. */
    void canary(Gate gate) {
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
            // Without any time left, it would be stopped as it starts.
            if (i > 0 ? !time.hasTimeForRun(Duration.ZERO) : time.left().isZero()) {
                return;
            }
            detected = executeAndRecord(0, planned, gate)
                    .filter(CampaignRun::detectedCanary)
                    .isPresent();
        }
    }

    /**
     * Executes a planned run, and repeats it once if the harness or the machine kept it from a conclusion.
     *
     * @return false if the run does not count, because the end of the campaign interrupted it or its target turned out
     *     to be {@linkplain #unexplorableReason unexplorable}
     */
    boolean executeWithRetry(int number, PlannedRun planned, Gate gate) {
        if (executeAndRecord(number, planned, gate).isEmpty()) {
            return false;
        }
        triage.comparePending(gate);
        if (time.hasTimeForRun(Duration.ZERO) && !completedNumbers(gate).contains(number)) {
            progress.accept("        retrying once");
            executeAndRecord(number, planned, gate);
            triage.comparePending(gate);
        }
        return true;
    }

    /** Returns why this machine or the settings of a target rule out lock-step, once a run has shown that they do. */
    Optional<String> unexplorableReason(String exploredAs) {
        return Optional.ofNullable(unexplorable.get(exploredAs));
    }

    /** Returns the numbers of the planned runs that need no further attempt. */
    Set<Integer> completedNumbers(Gate gate) {
        Set<Integer> attempted = new HashSet<>();
        return campaignDirectory.runs().stream()
                .filter(run -> !attempted.add(run.number()) || !gate.retries(run))
                .map(CampaignRun::number)
                .collect(Collectors.toSet());
    }

    private Optional<CampaignRun> executeAndRecord(int number, PlannedRun planned, Gate gate) {
        process.stopAfter(number == 0 ? time.left() : time.untilDeadline());
        Instant started = Instant.now();
        CampaignRun run = execute(
                number,
                planned.lengthenedFor(time.perTarget()).withAdaptedRate(matrix.plugins(), campaignDirectory.runs()),
                started,
                gate);
        if (planned.exploration() && process.rejectedArguments() && !rejectsOnlyReference(planned)) {
            process.recorded();
            // The rest of a usage error is advice for those who typed the command.
            String reason = run.reason().replaceFirst("; .*", "");
            unexplorable.put(planned.target(), reason);
            progress.accept("skipped explore on " + planned.target() + ": " + reason);
            return Optional.empty();
        }
        if (time.stopped() && run.inconclusive() && run.failures().isEmpty()) {
            // The interruption must not leave an inconclusive run in a campaign that is resumed later.
            discard(run);
            progress.accept("the interrupted run was inconclusive, and is repeated when the campaign resumes");
            return Optional.empty();
        }
        if (process.cutShort()
                && !run.canary()
                && run.inconclusive()
                && !gate.rejects(run)
                && run.attributions().stream().noneMatch(Attribution::undecided)
                && run.trustedDirectory()
                        .map(campaignDirectory.path()::resolve)
                        .filter(RunExecutor::hasUndecidedIncident)
                        .isEmpty()) {
            discard(run);
            progress.accept("the budget ended during " + run.workload() + " on " + run.target()
                    + ", which had found nothing new and does not count");
            return Optional.empty();
        }
        disk.retryIfFull(time, () -> campaignDirectory.add(run));
        process.recorded();
        disk.releaseData(gate);
        long left = time.left().toMinutes();
        progress.accept(String.format(
                "%-8s %4d s  %-22s %-18s %s%s",
                gate.status(run),
                run.duration().toSeconds(),
                run.target(),
                run.workload(),
                String.join(" ", run.faults()),
                "  (" + (left >= 60 ? left / 60 + " h " : "") + left % 60 + " min left)"));
        if (run.canary() && !run.hasFailure()) {
            progress.accept("        " + run.outcome());
            return Optional.of(run);
        }
        for (Decision decision : gate.decide(run)) {
            progress.accept("        " + (decision.passes() ? "accepted " : "") + decision.id() + ": "
                    + decision.failure().message());
        }
        if (run.inconclusive()) {
            progress.accept("        " + (run.hasFailure() ? "also inconclusive: " : "") + run.incomplete());
        }
        return Optional.of(run);
    }

    private void discard(CampaignRun run) {
        process.recorded();
        run.trustedDirectory()
                .ifPresent(path ->
                        disk.remove(campaignDirectory.path().resolve(path).resolve(CampaignRun.DATA)));
    }

    /** Returns whether a rejected search works without its reference, which must then keep the campaign from passing. */
    private boolean rejectsOnlyReference(PlannedRun planned) {
        if (CampaignTarget.named(planned.target(), targets)
                .filter(target -> target.builds().hasReference() && !target.unchanged())
                .isEmpty()) {
            return false;
        }
        process.recorded();
        var unused = process.run(
                planned.command(),
                planned.test().without(TestKey.AGAINST).with(TestKey.TIME_LIMIT, Duration.ofSeconds(1)));
        return !process.rejectedArguments();
    }

    /** Returns whether a run saw a stall or an exit that it could not rule out as a failure of the system. */
    static boolean hasUndecidedIncident(Path directory) {
        return JsonLines.read(RunStore.open(directory).incidentsFile(), Incident.class).stream()
                .anyMatch(Incident.Inconclusive.class::isInstance);
    }

    private CampaignRun execute(int number, PlannedRun planned, Instant started, Gate gate) {

        Optional<CampaignTarget> target = CampaignTarget.named(planned.target(), targets);
        Optional<CampaignTarget> inRealTime =
                target.filter(found -> found.name().equals(planned.target()));
        Outcome outcome;
        try {
            List<String> command = new ArrayList<>(planned.command());
            TestSpec inCampaign = planned.test()
                    .withOptional(TestKey.CRASH_POINTS, planned.crashPointsFile(campaignDirectory.path()));
            if (number != 0) {
                // A run ends at its first new failure, so it must reach the same ids and decisions as the campaign.
                inCampaign = inCampaign.with(TestKey.TARGET_NAME, planned.target());
                Baseline tolerated = inRealTime
                        .map(found -> triage.tolerated(found, gate.baseline()))
                        .orElse(gate.baseline());
                command.addAll(BaselineFile.export(tolerated, campaignDirectory));
            }
            if (number > 0 && inRealTime.isPresent()) {
                inCampaign = withFailureHandling(inCampaign, inRealTime.get());
            }
            outcome = process.run(command, inCampaign);
        } catch (EnvironmentException | RunStoreException e) {
            // A full disk or a lack of memory ends this run, but not the campaign.
            outcome = new Outcome(null, String.valueOf(e.getMessage()), null, Duration.between(started, Instant.now()));
        }
        return recordOf(number, planned, started, outcome, gate);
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

    /** The part of the output of {@code replay --json} that says whether the recorded bug showed. */
    private record ReplayCounts(long conclusive, long failed) {}

    /** Reads what a run has stored, and verifies that it used the campaign's builds. */
    private CampaignRun recordOf(int number, PlannedRun planned, Instant started, Outcome outcome, Gate gate) {
        Optional<CampaignTarget> target = CampaignTarget.named(planned.target(), targets);
        PinnedBuilds builds = target.map(CampaignTarget::builds).orElse(PinnedBuilds.UNKNOWN);
        Path directory = outcome.directory();
        Optional<RunDirectory> stored = Optional.ofNullable(directory).map(RunStore::open);
        Optional<ReferenceComparison> search = stored.flatMap(
                run -> Json.readFile(run.path().resolve(ReferenceComparison.FILE), ReferenceComparison.class));
        stored.ifPresent(builds.tested()::requireUsedBy);
        search.ifPresent(
                found -> builds.reference().requireDigest(found.reference().sha256()));

        Optional<CheckResult> result = stored.flatMap(RunDirectory::readVerdict);
        List<Failure> failures = stored.stream()
                .flatMap(run -> run.readFailures().stream())
                .filter(failure -> StatusRule.of(failure.comparison()) == Status.NEW)
                .toList();
        Map<String, Double> metrics = new HashMap<>(CampaignRun.metrics(result.orElse(null)));
        search.ifPresent(found -> metrics.put(CampaignRun.EPISODES, (double) found.episodes()));
        // A fixed build reacts differently from the recording, which leaves the stored run unknown.
        Optional<ReplayCounts> replay =
                number < 0 && stored.isPresent() ? process.printed(ReplayCounts.class) : Optional.empty();
        boolean passed = replay.filter(counts -> counts.conclusive > 0 && counts.failed == 0)
                .isPresent();
        Verdict verdict = passed && outcome.verdict() == Verdict.UNKNOWN ? Verdict.VALID : outcome.verdict();
        CampaignRun run = new CampaignRun(
                number,
                planned.target(),
                planned.workload(),
                planned.faults(),
                CommandLine.withPlugin(matrix.plugins().path(), planned.arguments()),
                matrix.plugins().path().orElse(""),
                planned.test(),
                started,
                outcome.took().toMillis(),
                // What is recorded does not depend on the baseline, which a merge may replace.
                failures.isEmpty() ? verdict : Verdict.INVALID,
                outcome.reason(),
                failures,
                passed
                        ? ""
                        : stored.flatMap(found -> incomplete(found, result, outcome, number < 0))
                                .orElse(""),
                outcome.failedFast(),
                directory == null
                        ? ""
                        : campaignDirectory.path().relativize(directory).toString(),
                metrics,
                Baseline.verifiedLabels(stored.map(RunDirectory::readFaults).orElse(List.of())),
                stored.filter(found -> number != 0)
                        .map(found -> builds.tested().sha256().isEmpty()
                                ? Explanation.of(found)
                                : Explanation.of(found, builds.tested().description()))
                        .orElse(Explanation.NONE));
        if (planned.exploration()) {
            return run.withAttributions(search.map(Attribution::of).orElse(List.of()));
        }

        // The canary runs on the first target or on a release, so its crash is old if no target is changed.
        List<Attribution> presumed = target.or(() -> targets.stream()
                        .findFirst()
                        .filter(first -> targets.stream().allMatch(CampaignTarget::unchanged)))
                .map(found -> triage.presume(run, found, gate))
                .orElse(List.of());
        if (run.regression()) {
            TestSpec played = stored.map(found -> found.path().resolve(TestFile.NAME))
                    .filter(Files::isRegularFile)
                    .map(TestFile::read)
                    .orElse(TestSpec.EMPTY);
            boolean failed = replay.map(counts -> counts.failed > 0).orElse(true);
            presumed = Regressions.attribute(run, played, failed, presumed);
        }
        return run.withAttributions(presumed);
    }

    private static Optional<String> incomplete(
            RunDirectory run, Optional<CheckResult> result, Outcome outcome, boolean replay) {
        if (!Files.exists(run.verdictFile())) {
            return Optional.of("the run stored no verdict");
        }
        return result.map(checked -> Assessment.of(checked).completeness())
                .filter(completeness -> completeness.verdict() != Verdict.VALID)
                .map(Assessment.Result::reason)
                // The stored run does not say that a replay has missed the bug's condition.
                .or(() ->
                        Optional.of(outcome.reason()).filter(reason -> replay && outcome.verdict() == Verdict.UNKNOWN));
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
                        && run.test().find(TestKey.ENV).equals(Optional.of(environment.name()))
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
