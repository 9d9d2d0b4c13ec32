package io.schism.nightly.internal.plan;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.store.CampaignRun;
import java.util.List;
import java.util.Optional;

/**
 * A request to repeat a recorded run. Records come from caches, pods and other machines, so this holds no arguments:
 * its names only select among what the current matrix offers. Immutable.
 */
public record Rerun(String target, String workload, List<String> faults, long seed) {
    public Rerun {
        faults = List.copyOf(faults);
    }

    /** Returns the request to repeat a run; empty if its seed is unknown. */
    public static Optional<Rerun> of(CampaignRun run) {
        return run.seed()
                .map(seed ->
                        new Rerun(run.target(), run.workload(), run.request().faults(), seed));
    }

    /** Returns the target of this run; empty unless it offers the workload and all of the faults. */
    public Optional<CampaignTarget> targetAmong(List<CampaignTarget> targets) {
        return targets.stream()
                .filter(offered -> offered.offers(target, workload, faults))
                .findFirst();
    }

    /** Builds the run from the options of its target; empty if the targets do not offer it. */
    public Optional<PlannedRun> plan(Plugins plugins, List<CampaignTarget> targets) {
        return targetAmong(targets).map(offered -> PlannedRun.of(plugins, offered, workload, faults, seed));
    }
}
