package io.schism.nightly.internal.plan;

import io.schism.api.spi.system.UpgradePaths.RejectedFlag;
import io.schism.core.spi.configuration.SettingOrigin;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.format.CampaignPlanFile;
import io.schism.nightly.internal.format.TargetLine;
import io.schism.nightly.internal.store.StoredTests;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.ScopeItem;
import java.util.LinkedHashMap;
import java.util.Map;

/** Connects a plan and its targets with their stored records. */
public final class PlanFormats {
    static final StoredFormat<CampaignTarget> TARGET = TargetLine.FORMAT.as(PlanFormats::target, PlanFormats::stored);
    public static final StoredFormat<StoredPlan> PLAN =
            CampaignPlanFile.FORMAT.as(PlanFormats::plan, PlanFormats::stored);

    private PlanFormats() {}

    /** Hashes the stored form of a plan, so that later builds get the same digest. */
    static String digest(StoredPlan plan) {
        return stored(plan)
                .digest(plan.targets().stream()
                        .filter(CampaignTarget::usable)
                        .map(target -> new CampaignPlanFile.Usable(stored(target), target.allowsTargetedFaults()))
                        .toList());
    }

    private static CampaignPlanFile stored(StoredPlan plan) {
        var targets = plan.targets().stream().map(PlanFormats::stored);
        var reruns = plan.reruns().stream()
                .map(it -> new CampaignPlanFile.Rerun(it.target(), it.workload(), it.faults(), it.seed()));
        var history = new CampaignPlanFile.History(
                plan.history().runs(), plan.history().covered());
        return new CampaignPlanFile(
                plan.name(),
                plan.seed(),
                targets.toList(),
                reruns.toList(),
                history,
                plan.incidents() ? Boolean.TRUE : null);
    }

    private static TargetLine stored(CampaignTarget target) {
        Map<String, String> causes = new LinkedHashMap<>();
        target.causes().forEach((fault, cause) -> causes.put(fault, cause.id()));
        return new TargetLine(
                target.name(),
                target.options().toMap(),
                target.workloads(),
                target.faults(),
                target.weight(),
                target.leftOut(),
                target.exploredAs(),
                stored(target.builds()),
                target.software(),
                causes,
                target.lockStep(),
                target.origins().stream()
                        .map(it -> new TargetLine.Origin(it.id(), it.part(), it.otherwise(), it.spelling(), it.file()))
                        .toList(),
                target.dropped().stream()
                        .map(it -> new TargetLine.Dropped(
                                it.id(),
                                it.cause().id(),
                                it.omission().map(Omission::detail).orElse("")))
                        .toList());
    }

    private static TargetLine.Builds stored(PinnedBuilds it) {
        TargetLine.Upgrade upgrade = it.upgrade() == null ? null : stored(it.upgrade());
        return new TargetLine.Builds(
                stored(it.tested()),
                stored(it.reference()),
                it.against(),
                it.released(),
                it.identical(),
                it.problem(),
                upgrade);
    }

    private static TargetLine.Build stored(PinnedBuilds.Build build) {
        return new TargetLine.Build(build.description(), build.version(), build.sha256());
    }

    private static TargetLine.Upgrade stored(Upgrade it) {
        var rejected = it.rejected().stream()
                .map(flag -> new TargetLine.RejectedFlag(flag.version(), flag.flag(), flag.replacement()))
                .toList();
        return new TargetLine.Upgrade(
                it.from(),
                it.to(),
                it.start(),
                it.settings(),
                it.noUpgrade(),
                it.noRollback(),
                it.flags(),
                rejected,
                it.unchecked());
    }

    private static StoredPlan plan(CampaignPlanFile file) {
        var targets = file.targets().stream().map(PlanFormats::target);
        var reruns = file.reruns().stream().map(it -> new Rerun(it.target(), it.workload(), it.faults(), it.seed()));
        var history =
                new RunChooser.History(file.history().runs(), file.history().covered());
        return new StoredPlan(
                file.name(),
                file.seed(),
                targets.toList(),
                reruns.toList(),
                history,
                Boolean.TRUE.equals(file.incidents()));
    }

    private static CampaignTarget target(TargetLine line) {
        Map<String, Omission.Cause> causes = new LinkedHashMap<>();
        line.causes().forEach((fault, id) -> causes.put(fault, StoredFormat.constant(Omission.Cause.class, id)));
        return new CampaignTarget(
                line.name(),
                StoredTests.read(line.options()),
                line.workloads(),
                line.faults(),
                line.weight(),
                line.leftOut(),
                line.exploredAs(),
                builds(line.builds()),
                line.software(),
                causes,
                line.lockStep(),
                line.origins().stream()
                        .map(it -> new SettingOrigin(it.id(), it.part(), it.otherwise(), it.spelling(), it.file()))
                        .toList(),
                line.dropped().stream()
                        .map(it -> ScopeItem.leftOut(
                                ScopeItem.Kind.CONFIGURATION,
                                it.name(),
                                StoredFormat.constant(Omission.Cause.class, it.cause()),
                                it.reason()))
                        .toList());
    }

    private static PinnedBuilds builds(TargetLine.Builds it) {
        Upgrade upgrade = it.upgrade() == null ? null : upgrade(it.upgrade());
        return new PinnedBuilds(
                build(it.tested()),
                build(it.reference()),
                it.against(),
                it.released(),
                it.identical(),
                it.problem(),
                upgrade);
    }

    private static PinnedBuilds.Build build(TargetLine.Build build) {
        return new PinnedBuilds.Build(build.description(), build.version(), build.sha256());
    }

    private static Upgrade upgrade(TargetLine.Upgrade it) {
        var rejected = it.rejected().stream()
                .map(flag -> new RejectedFlag(flag.version(), flag.flag(), flag.replacement()))
                .toList();
        return new Upgrade(
                it.from(),
                it.to(),
                it.start(),
                it.settings(),
                it.noUpgrade(),
                it.noRollback(),
                it.flags(),
                rejected,
                it.unchecked());
    }
}
