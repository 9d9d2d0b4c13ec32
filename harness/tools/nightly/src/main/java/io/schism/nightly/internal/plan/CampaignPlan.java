package io.schism.nightly.internal.plan;

import io.schism.base.spi.text.Formats;
import io.schism.core.spi.plugin.Plugins;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The sequence of runs in a campaign: its first {@link Rehearsals}, the ordinary incidents of each target, the unresolved
 * failures of earlier campaigns, and then the choices of {@link RunChooser}. The incidents of a target with an upgrade
 * come after those failures, so that a campaign that only answers go or no-go can end before them.
 * Deterministic for the same {@link StoredPlan}. Not thread-safe.
 */
public final class CampaignPlan {
    private static final int MAX_LISTED = 20;

    private final List<CampaignTarget> targets;
    private final RunChooser chooser;
    private final Deque<PlannedRun> opening = new ArrayDeque<>();
    private final int openingRuns;

    /** The target of each run of incidents, by its number. */
    private final Map<Integer, CampaignTarget> incidentRuns = new TreeMap<>();

    private int number;

    public CampaignPlan(Plugins plugins, StoredPlan stored) {
        this.targets = stored.targets().stream().filter(CampaignTarget::usable).toList();
        this.chooser = new RunChooser(plugins, targets, stored.seed(), stored.history());
        opening.addAll(Rehearsals.opening(plugins, targets, stored.seed()));
        List<PlannedRun> reruns = new ArrayList<>();
        stored.reruns().forEach(rerun -> rerun.plan(plugins, targets).ifPresent(reruns::add));
        Map<Boolean, List<CampaignTarget>> byUpgrade = targets.stream()
                .filter(target -> stored.incidents() && !IncidentRuns.on(target).isEmpty())
                .collect(Collectors.partitioningBy(target -> target.builds().upgrade() != null));
        Random random = new Random(stored.seed());
        byUpgrade.getOrDefault(false, List.of()).forEach(target -> addIncidents(plugins, target, reruns, random));
        opening.addAll(reruns);
        this.openingRuns = opening.size();
        byUpgrade
                .getOrDefault(true, List.of())
                .forEach(target -> addIncidents(plugins, target, new ArrayList<>(), random));
    }

    /** Adds the incidents of a target. If they have failed before, their rerun moves here, so that they run once. */
    private void addIncidents(Plugins plugins, CampaignTarget target, List<PlannedRun> reruns, Random random) {
        Optional<PlannedRun> rerun = reruns.stream()
                .filter(run -> run.incidents() && run.target().equals(target.name()))
                .findFirst();
        reruns.removeIf(run -> run.incidents() && run.target().equals(target.name()));
        PlannedRun run = rerun.orElse(
                PlannedRun.throughIncidents(plugins, target, IncidentRuns.on(target), random.nextInt(1_000_000)));
        opening.add(run);
        incidentRuns.put(opening.size(), target);
        chooser.count(target, run);
    }

    /** Returns the numbers of the runs of incidents without which the campaign is unknown, in ascending order. */
    public List<Integer> requiredIncidents(boolean isShort) {
        return incidentRuns.entrySet().stream()
                .filter(run -> IncidentRuns.areRequired(run.getValue(), isShort))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the number of the rehearsals, incidents and repeated failures with which it opens. */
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
