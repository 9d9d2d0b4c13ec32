package io.schism.nightly.internal.plan;

import static io.schism.nightly.internal.store.StoredTests.checked;
import static io.schism.results.spi.store.StoredJson.withSameKeys;

import io.schism.nightly.internal.format.CampaignPlanFile;
import io.schism.nightly.internal.format.TargetLine;
import io.schism.results.spi.format.StoredFormat;
import java.util.stream.Stream;

/** Connects a plan and its targets with their stored records. */
public final class PlanFormats {
    static final StoredFormat<CampaignTarget> TARGET =
            withSameKeys(checked(TargetLine.FORMAT, line -> Stream.of(line.options())), CampaignTarget.class);
    public static final StoredFormat<StoredPlan> PLAN = withSameKeys(
            checked(CampaignPlanFile.FORMAT, plan -> plan.targets().stream().map(TargetLine::options)),
            StoredPlan.class);

    private PlanFormats() {}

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
