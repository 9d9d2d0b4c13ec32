package io.schism.nightly.internal.execute;

import io.schism.core.spi.options.Jobs;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.budget.RunSizer;
import io.schism.nightly.internal.execute.CampaignJob.Attempt;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Matrix;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.plan.Rerun;
import io.schism.nightly.internal.process.Overloads;
import io.schism.nightly.internal.process.Runner;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Purpose;
import io.schism.nightly.internal.triage.Triage;
import io.schism.results.spi.spec.TestKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Executes the runs that have the machine to themselves, and decides when a run is repeated. Not thread-safe. */
final class RunExecutor {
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
    private final RunSizer sizer;
    private final RunPreparer preparer;
    private final RunRecorder recorder;
    private final Consumer<String> progress;

    RunExecutor(
            Matrix matrix,
            List<CampaignTarget> targets,
            Triage triage,
            CampaignDirectory campaignDirectory,
            Runner process,
            Jobs jobs,
            RunSizer sizer,
            RunPreparer preparer,
            RunRecorder recorder,
            Consumer<String> progress) {
        this.matrix = matrix;
        this.targets = targets;
        this.triage = triage;
        this.campaignDirectory = campaignDirectory;
        this.firstJob = new CampaignJob(process, campaignDirectory);
        this.jobs = jobs;
        this.sizer = sizer;
        this.preparer = preparer;
        this.recorder = recorder;
        this.progress = progress;
    }

    /** Returns the job of the runs that have the machine to themselves. */
    CampaignJob firstJob() {
        return firstJob;
    }

    /**
     * Executes a planned run, and repeats it if the harness or the machine kept it from a conclusion. After each
     * inconclusive retry, the reference runs the same test.
     *
     * @return false if the run does not count, because the end of the campaign interrupted it or its target turned out
     *     to be {@linkplain RunRecorder#unexplorableReason unexplorable}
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
        return recorder.adapterFailure().isEmpty()
                && needsAttempt(attempts, gate)
                && (attempts.size() == 1 || !triage.isInconclusiveOnReference(attempts.getLast(), gate));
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
        CampaignRun last = attempts.getLast();
        boolean onlyOnBuild = triage.isComparable(last) && !last.inconclusiveOnReference();
        return gate.retries(last) && attempts.size() < (onlyOnBuild ? MAX_COMPARED_ATTEMPTS : MAX_ATTEMPTS);
    }

    /** Returns the purposes of the runs that need no further attempt. */
    Set<Purpose> completed(Gate gate) {
        return attempts().entrySet().stream()
                .filter(run -> !needsAttempt(run.getValue(), gate))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private Optional<CampaignRun> executeAndRecord(Purpose purpose, PlannedRun planned, Gate gate) {
        Supplier<Attempt> execution =
                preparer.prepare(firstJob, preparer.assignment(purpose, planned), jobs.lockStep(), gate);
        return recorder.record(execution.get(), Overloads.NONE, gate);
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
}
