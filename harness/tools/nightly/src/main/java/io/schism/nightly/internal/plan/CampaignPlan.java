package io.schism.nightly.internal.plan;

import io.schism.base.spi.text.Formats;
import io.schism.core.spi.plugin.Plugins;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The sequence of runs in a campaign: its first {@link Rehearsals}, the unresolved failures of earlier campaigns, and
 * then the choices of {@link RunChooser}.
 * Deterministic for the same {@link StoredPlan}. Not thread-safe.
 */
public final class CampaignPlan {
    private static final int MAX_LISTED = 20;

    private final List<CampaignTarget> targets;
    private final RunChooser chooser;
    private final Deque<PlannedRun> opening = new ArrayDeque<>();
    private final int openingRuns;
    private int number;

    public CampaignPlan(Plugins plugins, StoredPlan stored) {
        this.targets = stored.targets().stream().filter(CampaignTarget::usable).toList();
        this.chooser = new RunChooser(plugins, targets, stored.seed(), stored.history());
        opening.addAll(Rehearsals.opening(plugins, targets, stored.seed()));
        stored.reruns().forEach(rerun -> rerun.plan(plugins, targets).ifPresent(opening::add));
        this.openingRuns = opening.size();
    }

    /** Returns the number of the rehearsals and the repeated failures with which it opens. */
    public int openingRuns() {
        return openingRuns;
    }

    /** Returns the number of the run that {@link #next} returned last, or 0 before the first call. */
    public int number() {
        return number;
    }

    /** Returns whether the run that {@link #next} returned last is one of the {@link #openingRuns}. */
    public boolean isOpening() {
        return number <= openingRuns;
    }

    public PlannedRun next() {
        number++;
        return opening.isEmpty() ? chooser.next() : opening.remove();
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
