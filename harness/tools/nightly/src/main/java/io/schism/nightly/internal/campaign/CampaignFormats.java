package io.schism.nightly.internal.campaign;

import static io.schism.nightly.internal.report.StoredTests.checked;
import static io.schism.results.spi.store.StoredJson.withSameKeys;

import io.schism.nightly.internal.format.BaselineLine;
import io.schism.nightly.internal.format.CallerFiles;
import io.schism.nightly.internal.format.CampaignPlanFile;
import io.schism.nightly.internal.format.ResumeFiles;
import io.schism.nightly.internal.format.ShardFile;
import io.schism.nightly.internal.format.TargetLine;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.report.PathAliases;
import io.schism.results.spi.spec.KnownBug;
import java.util.Map;
import java.util.stream.Stream;

/** Connects the values of a campaign, other than its runs, with their stored records. */
final class CampaignFormats {
    static final StoredFormat<CampaignTarget> TARGET =
            withSameKeys(checked(TargetLine.FORMAT, line -> Stream.of(line.options())), CampaignTarget.class);
    static final StoredFormat<StoredPlan> PLAN = withSameKeys(
            checked(CampaignPlanFile.FORMAT, plan -> plan.targets().stream().map(TargetLine::options)),
            StoredPlan.class);
    static final StoredFormat<CampaignShard> SHARD = withSameKeys(ShardFile.FORMAT, CampaignShard.class);
    static final StoredFormat<KnownBug> BASELINE =
            BaselineLine.FORMAT.as(keys -> KnownBug.fromMap((Map<?, ?>) keys), KnownBug::toMap);

    static final StoredFormat<CampaignJob.Assignment> ASSIGNMENT = withSameKeys(
            checked(
                    ResumeFiles.Assignment.FORMAT,
                    job -> Stream.of(job.planned().test())),
            CampaignJob.Assignment.class);
    static final StoredFormat<RunProcess.StartedRun> RUNNING = withSameKeys(
            checked(ResumeFiles.Running.FORMAT, run -> Stream.of(run.test())), RunProcess.StartedRun.class);
    static final StoredFormat<ReferenceTrials.Choice> CHOICE =
            withSameKeys(ResumeFiles.Choice.FORMAT, ReferenceTrials.Choice.class);

    static final StoredFormat<LostNights.Caller> CALLER =
            withSameKeys(CallerFiles.Caller.FORMAT, LostNights.Caller.class);
    static final StoredFormat<RemoteShards.Job> JOB = withSameKeys(CallerFiles.Job.FORMAT, RemoteShards.Job.class);
    static final StoredFormat<PathAliases> PATHS = withSameKeys(CallerFiles.Paths.FORMAT, PathAliases.class);
    static final StoredFormat<String> SETTINGS =
            CallerFiles.Settings.FORMAT.as(CallerFiles.Settings::options, CallerFiles.Settings::new);
    static final StoredFormat<String> LOST_NODE =
            CallerFiles.LostNode.FORMAT.as(CallerFiles.LostNode::name, CallerFiles.LostNode::new);
    static final StoredFormat<String> LOSS =
            CallerFiles.Loss.FORMAT.as(CallerFiles.Loss::clause, CallerFiles.Loss::new);

    private CampaignFormats() {}

    /** Hashes the stored form of a plan, so that later builds get the same digest. */
    static String digest(StoredPlan plan) {
        return CampaignPlanFile.FORMAT
                .bind(PLAN.members(plan))
                .digest(plan.targets().stream()
                        .filter(CampaignTarget::usable)
                        .map(target -> new CampaignPlanFile.Usable(
                                TargetLine.FORMAT.bind(TARGET.members(target)), target.allowsTargetedFaults()))
                        .toList());
    }
}
