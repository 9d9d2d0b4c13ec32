package io.schism.nightly.internal.execute;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.environment.Placement;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.execute.CampaignJob.Assignment;
import io.schism.nightly.internal.execute.CampaignJob.Attempt;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.PlannedRun;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.Purpose;
import io.schism.nightly.internal.triage.Triage;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Turns a planned run into the command and the test of an attempt. Not thread-safe. */
final class RunPreparer {
    private final Plugins plugins;
    private final List<CampaignTarget> targets;
    private final Triage triage;
    private final CampaignDirectory campaignDirectory;
    private final TimeBudget time;

    RunPreparer(
            Plugins plugins,
            List<CampaignTarget> targets,
            Triage triage,
            CampaignDirectory campaignDirectory,
            TimeBudget time) {
        this.plugins = plugins;
        this.targets = targets;
        this.triage = triage;
        this.campaignDirectory = campaignDirectory;
        this.time = time;
    }

    /** Returns an attempt that starts now. */
    Assignment assignment(Purpose purpose, PlannedRun planned) {
        return new Assignment(purpose, planned.withAdaptedRate(plugins, campaignDirectory.runs()), Instant.now());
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
            // A run ends at its first new failure, so it must reach the same ids and decisions as the campaign.
            inCampaign = inCampaign.with(TestKey.TARGET_NAME, planned.target());
            Baseline tolerated = inRealTime
                    .map(found -> triage.tolerated(found, gate.baseline()))
                    .orElse(gate.baseline());
            command.addAll(BaselineFile.export(tolerated, job.directory()));
            if (purpose instanceof Purpose.Planned && inRealTime.isPresent()) {
                inCampaign = withFailureHandling(inCampaign, inRealTime.get());
            }
            TestSpec test = inCampaign;
            return () -> job.execute(assignment, command, test);
        } catch (EnvironmentException | RunStoreException e) {
            return () -> job.failed(assignment, e);
        }
    }

    /** A run on the user's cluster goes on to its later faults, which may turn a broken rule into harm. Other local runs keep their data, in case their failure is new. */
    private TestSpec withFailureHandling(TestSpec test, CampaignTarget target) {
        if (target.isUsersCluster()) {
            return test.withDefault(TestKey.FAIL_FAST, false);
        }
        boolean hasLocalData = plugins.environment(test.get(TestKey.ENV)).placement() == Placement.PROCESSES
                && !(plugins.system(test.get(TestKey.SYSTEM)) instanceof OwnEnvironment);
        // The data of a run that starts from a backup holds the user's secrets.
        return hasLocalData && !test.has(TestKey.DATA) ? test.withDefault(TestKey.KEEP_DATA, true) : test;
    }
}
