package io.schism.nightly.internal.plan;

import io.schism.base.spi.text.Formats;
import io.schism.core.spi.plugin.Plugins;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The sequence of runs in a campaign: unresolved failures of earlier campaigns, then the choices of {@link RunChooser}.
 * Deterministic for the same {@link StoredPlan}. Not thread-safe.
 */
public final class CampaignPlan {
    private static final int MAX_LISTED = 20;

    private final List<CampaignTarget> targets;
    private final RunChooser chooser;
    private final Deque<PlannedRun> reruns = new ArrayDeque<>();
    private final int rerunCount;
    private int number;

    public CampaignPlan(Plugins plugins, StoredPlan stored) {
        this.targets = stored.targets().stream().filter(CampaignTarget::usable).toList();
        this.chooser = new RunChooser(plugins, targets, stored.seed(), stored.history());
        stored.reruns().forEach(rerun -> rerun.plan(plugins, targets).ifPresent(reruns::add));
        this.rerunCount = reruns.size();
    }

    /** Returns the number of the run that {@link #next} returned last, or 0 before the first call. */
    public int number() {
        return number;
    }

    /** Returns whether the run that {@link #next} returned last repeats a failure of an earlier campaign. */
    public boolean isRerun() {
        return number <= rerunCount;
    }

    public PlannedRun next() {
        number++;
        return reruns.isEmpty() ? chooser.next() : reruns.remove();
    }

    /** Describes the targets and the first planned runs. Advances the plan past the listed runs. */
    public List<String> lines(long runs) {
        List<String> lines = new ArrayList<>();
        targets.forEach(target -> lines.addAll(target.describe()));
        lines.add("");
        lines.add("The budget allows about " + Formats.count(runs, "run")
                + (runs > MAX_LISTED ? "; the first " + MAX_LISTED + " of them:" : runs > 0 ? ":" : "."));
        for (int i = 0; i < Math.min(runs, MAX_LISTED); i++) {
            PlannedRun planned = next();
            lines.add(String.format(
                            "%3d  %-22s %-18s %s",
                            number, planned.target(), planned.workload(), String.join(" ", planned.faults()))
                    .stripTrailing());
        }
        return lines;
    }
}
