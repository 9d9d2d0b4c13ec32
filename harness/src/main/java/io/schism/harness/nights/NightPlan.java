package io.schism.harness.nights;

import io.schism.checkers.Amounts;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.results.night.EarlierNights;
import io.schism.results.night.NightRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The sequence of runs in a campaign: unresolved failures of earlier campaigns, then the choices of {@link RunChooser}.
 * Deterministic for the same targets, day and earlier campaigns. Not thread-safe.
 */
final class NightPlan {
    private static final int MOST_LISTED = 20;

    private final List<Place> places;
    private final RunChooser chooser;
    private final Deque<PlannedRun> again = new ArrayDeque<>();
    private int number;

    NightPlan(List<Place> places, EarlierNights earlier, String day) {
        this.places = places;
        this.chooser = new RunChooser(places, day.hashCode());
        earlier.runs().forEach(run -> chooser.remember(run.place(), run.workload(), run.faults()));
        earlier.stillOpen().stream()
                .filter(run -> places.stream().anyMatch(place -> place.name().equals(run.place())))
                .map(run -> new PlannedRun(run.place(), run.workload(), run.faults(), run.arguments()))
                .forEach(again::add);
    }

    /** Returns the number of the run that {@link #next} returned last, or 0 before the first call. */
    int number() {
        return number;
    }

    PlannedRun next() {
        number++;
        return again.isEmpty() ? chooser.next() : again.remove();
    }

    String coverage(List<NightRun> runs) {
        return chooser.coverage(runs);
    }

    /** Describes the targets and the first runs. Consumes the plan. */
    List<String> lines(long runs) {
        List<String> lines = new ArrayList<>();
        for (Place place : places) {
            lines.add(place.name() + ": " + String.join(" ", place.options()));
            lines.add("  workloads  " + String.join(", ", place.workloads()));
            lines.add("  faults     " + faults(place));
        }
        lines.add("");
        lines.add("The budget allows about " + Amounts.count(runs, "run")
                + (runs > MOST_LISTED ? "; the first " + MOST_LISTED + " of them:" : runs > 0 ? ":" : "."));
        for (int i = 0; i < Math.min(runs, MOST_LISTED); i++) {
            PlannedRun planned = next();
            lines.add(String.format(
                    "%3d  %-22s %-18s %s",
                    number, planned.place(), planned.workload(), String.join(" ", planned.faults())));
        }
        return lines;
    }

    /** Formats a target's faults, such as {@code kill (all, one), pause (all)}. */
    private static String faults(Place place) {
        return place.faults().stream()
                .map(FaultLabel::parse)
                .collect(Collectors.groupingBy(
                        FaultLabel::fault,
                        TreeMap::new,
                        Collectors.mapping(FaultLabel::variant, Collectors.toCollection(TreeSet::new))))
                .entrySet()
                .stream()
                .map(family -> family.getKey() + " (" + String.join(", ", family.getValue()) + ")")
                .collect(Collectors.joining(", "));
    }
}
