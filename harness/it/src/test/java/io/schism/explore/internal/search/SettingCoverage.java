package io.schism.explore.internal.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Infers which lines need a setting, from plays of tours with drawn settings. A line needs one if at most a few tours
 * run it with the usual settings, and the other tours run it only with an unusual value of that setting, in too many
 * plays for a coincidence. Not thread-safe.
 */
final class SettingCoverage {
    /** A line that more tours run with the usual settings gains little from another one. */
    private static final int FEW_TOURS = 2;

    /** The highest accepted probability of a coincidence. It is low, because each line is tested with each setting. */
    private static final double SIGNIFICANCE = 1e-3;

    /**
     * Few tours draw any given value, so all are assumed to run a line that this share of its plays run. In the other
     * plays, a further setting may have disabled the feature.
     */
    private static final double MOST = 2.0 / 3;

    private final Map<String, Set<Integer>> usualLines = new HashMap<>();
    private final List<Play> plays = new ArrayList<>();

    private record Play(String tour, Map<String, String> unusual, Set<Integer> lines) {}

    /** Adds the lines that a tour runs with the usual settings. */
    void addUsual(String tour, Set<Integer> lines) {
        usualLines.put(tour, lines);
    }

    /** Adds a play with drawn settings, of which {@code unusual} are those that differ from the tour's usual ones. */
    void addDrawn(String tour, Map<String, String> unusual, Set<Integer> lines) {
        plays.add(new Play(tour, new TreeMap<>(unusual), lines));
    }

    /** Returns the variants that run a line because of their value; none if the line needs no setting. */
    List<TourVariant> variantsRunning(int line) {
        Set<String> usual = new HashSet<>(usualLines.keySet());
        usual.removeIf(tour -> !usualLines.get(tour).contains(line));
        List<Play> trials =
                plays.stream().filter(play -> !usual.contains(play.tour())).toList();
        List<Play> hits =
                trials.stream().filter(play -> play.lines().contains(line)).toList();
        if (usual.size() > FEW_TOURS || hits.isEmpty()) {
            return List.of();
        }
        Optional<String> needed = hits.get(0).unusual().keySet().stream()
                .filter(setting -> coincidence(setting, hits, trials) < SIGNIFICANCE)
                .min(Comparator.comparingDouble(setting -> coincidence(setting, hits, trials)));
        if (needed.isEmpty()) {
            return List.of();
        }
        String setting = needed.get();
        Set<TourVariant> variants = new HashSet<>();
        for (Play hit : hits) {
            String value = Objects.requireNonNull(hit.unusual().get(setting));
            variants.add(new TourVariant(hit.tour(), setting, value));
            if (count(hits, setting, value) >= MOST * count(trials, setting, value)) {
                usualLines.keySet().stream()
                        .filter(tour -> !usual.contains(tour))
                        .forEach(tour -> variants.add(new TourVariant(tour, setting, value)));
            }
        }
        return List.copyOf(variants);
    }

    private static long count(List<Play> plays, String setting, String value) {
        return plays.stream()
                .filter(play -> value.equals(play.unusual().get(setting)))
                .count();
    }

    /** Returns the probability that as many random trials all have one of the values that the hits have. */
    private static double coincidence(String setting, List<Play> hits, List<Play> trials) {
        List<String> values =
                hits.stream().map(hit -> hit.unusual().get(setting)).toList();
        if (values.contains(null)) {
            return 1;
        }
        // The values of a setting with many, such as a seed, would otherwise each explain their own play.
        boolean oneValue = Collections.frequency(values, values.get(0)) == values.size();
        long matching = trials.stream()
                .map(trial -> trial.unusual().get(setting))
                .filter(value -> oneValue ? values.get(0).equals(value) : value != null)
                .count();
        return Math.pow((double) matching / trials.size(), hits.size());
    }
}
