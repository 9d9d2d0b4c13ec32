package io.schism.nightly.internal.format;

import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.json.Json;
import io.schism.results.spi.format.Omissible;
import io.schism.results.spi.format.StoredFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code plan.json}.
 *
 * @param incidents true if the plan opens with the ordinary incidents; null in the plans of builds that had none
 */
public record CampaignPlanFile(
        String name,
        long seed,
        List<TargetLine> targets,
        List<Rerun> reruns,
        History history,
        @Omissible @Nullable Boolean incidents) {
    public static final StoredFormat<CampaignPlanFile> FORMAT = StoredFormat.of(CampaignPlanFile.class);

    private static final int DIGEST_DIGITS = 12;

    /** The run of an earlier campaign whose failure is unresolved. */
    public record Rerun(String target, String workload, List<String> faults, long seed) {}

    /** What earlier campaigns have covered. */
    public record History(Map<String, Long> runs, Map<String, Long> covered) {}

    /**
     * A target on which the plan makes runs.
     *
     * @param targeted whether they may use targeted faults
     */
    public record Usable(TargetLine target, boolean targeted) {}

    /** Returns the digest that {@link ShardFile} holds. Shards of one plan can be merged only while it stays the same. */
    public String digest(List<Usable> usable) {
        // Hash only what the choice of runs depends on, because the rest of a target may differ between machines.
        List<List<Object>> choices = usable.stream()
                .map(each -> List.<Object>of(
                        each.target.name(),
                        each.target.options(),
                        each.target.workloads(),
                        each.target.faults(),
                        each.target.weight(),
                        each.targeted,
                        each.target.exploredAs(),
                        each.target.builds()))
                .toList();
        List<Object> parts = new ArrayList<>(List.of(name, seed, choices, reruns, history));
        if (incidents != null) {
            parts.add(incidents);
        }
        return Sha256.ofText(Json.line(parts), DIGEST_DIGITS);
    }
}
