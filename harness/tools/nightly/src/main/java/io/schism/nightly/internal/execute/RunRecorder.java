package io.schism.nightly.internal.execute;

import io.schism.base.spi.text.Formats;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.budget.DiskBudget;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.canary.Canary;
import io.schism.nightly.internal.execute.CampaignJob.Attempt;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.PinnedBuilds;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.plan.Regressions;
import io.schism.nightly.internal.process.Overloads;
import io.schism.nightly.internal.process.RunProcess.ProcessOutcome;
import io.schism.nightly.internal.process.Runner;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.CanaryResult;
import io.schism.nightly.internal.store.Purpose;
import io.schism.nightly.internal.triage.Triage;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunLines;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.VerdictFormats;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Decides whether an attempt counts, stores it in the campaign, and prints its result. Not thread-safe. */
final class RunRecorder {
    private final Plugins plugins;
    private final List<CampaignTarget> targets;
    private final Triage triage;
    private final CampaignDirectory campaignDirectory;
    private final TimeBudget time;
    private final DiskBudget disk;
    private final Consumer<String> progress;

    /** Why {@code schism explore} has rejected a target, by its name in lock-step. */
    private final Map<String, String> unexplorable = new HashMap<>();

    private Optional<String> adapterFailure = Optional.empty();

    RunRecorder(
            Plugins plugins,
            List<CampaignTarget> targets,
            Triage triage,
            CampaignDirectory campaignDirectory,
            TimeBudget time,
            DiskBudget disk,
            Consumer<String> progress) {
        this.plugins = plugins;
        this.targets = targets;
        this.triage = triage;
        this.campaignDirectory = campaignDirectory;
        this.time = time;
        this.disk = disk;
        this.progress = progress;
    }

    /** Returns why this machine or the settings of a target rule out lock-step, once a run has shown that they do. */
    Optional<String> unexplorableReason(String exploredAs) {
        return Optional.ofNullable(unexplorable.get(exploredAs));
    }

    /** Returns why the campaign must end: the user's adapter has failed at a workload that it has never completed. */
    Optional<String> adapterFailure() {
        return adapterFailure;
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
            String reason = run.result().reason().replaceFirst("; .*", "");
            unexplorable.put(planned.target(), reason);
            progress.accept("skipped explore on " + planned.target() + ": " + reason);
            return Optional.empty();
        }
        if (adapterFailure.isEmpty() && !hasWorked(planned)) {
            adapterFailure =
                    process.adapterError().map(file -> attempt.outcome().reason() + " (see " + file + ")");
        }
        if (time.stopped() && run.inconclusive() && run.failures().isEmpty() && !run.lostResult()) {
            // The interruption must not leave an inconclusive run in a campaign that is resumed later.
            discard(job, run);
            progress.accept("the interrupted run was inconclusive, and is repeated when the campaign resumes");
            return Optional.empty();
        }
        if (process.cutShort()
                && !run.lostResult()
                && run.inconclusive()
                && !gate.rejects(run)
                && run.trustedDirectory()
                        .map(campaignDirectory.path()::resolve)
                        .filter(RunRecorder::hasUndecidedIncident)
                        .isEmpty()) {
            discard(job, run);
            progress.accept("the budget ended during " + run.workload() + " on " + run.target()
                    + ", which had found nothing new and does not count");
            return Optional.empty();
        }
        Path directory = attempt.outcome().directory();
        CampaignRun counted =
                directory == null ? run : run.withStarved(failure -> overloads.mayExplain(failure, directory));
        return Optional.of(
                store(job, triage.decide(new Canary(plugins, campaignDirectory).tryOn(counted), gate), gate));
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
        List<Failure> printed =
                planned.exploration() || purpose instanceof Purpose.Regression || outcome.directory() == null
                        ? List.of()
                        : process.printed(VerdictFormats.PrintedFailures.class)
                                .map(VerdictFormats.PrintedFailures::read)
                                .orElse(List.of());
        FinishedRun finished = new FinishedRun(
                purpose,
                planned,
                target.map(CampaignTarget::options).orElse(TestSpec.EMPTY),
                attempt.assignment().started(),
                outcome,
                printed,
                replay,
                searched);
        CampaignRun read = finished.read(
                campaignDirectory, plugins, target.map(CampaignTarget::builds).orElse(PinnedBuilds.UNKNOWN));
        CampaignRun run = target.flatMap(found -> found.testedAs(planned.target()))
                .map(read::with)
                .orElse(read);
        if (planned.exploration()) {
            return target.map(found -> triage.presumeSearch(run, found)).orElse(run);
        }
        CampaignRun presumed =
                target.map(found -> triage.presume(run, found, gate)).orElse(run);
        return run.regression()
                ? Regressions.compare(
                        presumed,
                        finished.playedTest(),
                        replay.map(counts -> counts.failed() > 0).orElse(true))
                : presumed;
    }

    /**
     * Returns whether a rejected search works without its reference, which must then keep the campaign from passing.
     */
    private boolean rejectsOnlyReference(CampaignJob job, PlannedRun planned) {
        if (CampaignTarget.named(planned.target(), targets)
                .filter(CampaignTarget::comparesBuilds)
                .isEmpty()) {
            return false;
        }
        job.release();
        Runner process = job.runner();
        var _ = process.run(
                planned.command(),
                planned.test().without(TestKey.AGAINST).with(TestKey.TIME_LIMIT, Duration.ofSeconds(1)));
        return !process.rejectedArguments();
    }

    private boolean hasWorked(PlannedRun planned) {
        return campaignDirectory.runs().stream()
                .anyMatch(run -> run.verdict() != null
                        && run.target().equals(planned.target())
                        && run.workload().equals(planned.workload()));
    }

    /** Returns whether a run saw a stall or an exit that it could not rule out as a failure of the system. */
    static boolean hasUndecidedIncident(Path directory) {
        return RunLines.INCIDENTS.read(RunStore.open(directory).incidentsFile()).stream()
                .anyMatch(Incident.Inconclusive.class::isInstance);
    }

    private void discard(CampaignJob job, CampaignRun run) {
        job.release();
        disk.releaseData(run);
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
        CanaryResult.of(run)
                .filter(CanaryResult.MISSED::equals)
                .ifPresent(missed -> progress.accept("        canary: " + missed.describe(run)));
        for (Finding decision : gate.decide(run)) {
            progress.accept("        " + decision.status().id() + " " + gate.label(decision, run) + ": "
                    + decision.failure().message()
                    + (decision.passes()
                            ? " (" + Formats.count(decision.failure().count(), "violation") + ")"
                            : ""));
        }
        run.excusedFindings()
                .forEach(rule -> progress.accept("        excused " + rule.describeCause() + ": "
                        + rule.lead().message()));
        if (run.inconclusive()) {
            progress.accept("        " + (run.hasFailure() ? "also inconclusive: " : "") + run.incomplete());
        }
        return run;
    }
}
