package io.schism.api.spi.shrink;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Probabilistic delta debugging (Wang, Shen, Chen, Xiong and Zhang, "Probabilistic delta debugging", ESEC/FSE 2021).
 * Removes the subset with the highest expected gain, and updates the probability that each element is needed after
 * every test. Needs fewer tests than bisection.
 */
public final class DeltaDebugging {
    /** The prior probability that an element is needed. */
    private static final double PRIOR = 0.2;

    private DeltaDebugging() {}

    /**
     * Returns the needed elements in their original order. The elements must be distinct.
     *
     * @param reproduces tests whether a subset still reproduces the failure
     */
    public static <T> List<T> of(List<T> elements, Predicate<List<T>> reproduces) {
        List<T> remaining = new ArrayList<>(elements);
        Map<T, Double> needed = new HashMap<>();
        remaining.forEach(element -> needed.put(element, PRIOR));
        while (true) {
            List<T> removed = bestToRemove(remaining, needed);
            if (removed.isEmpty()) {
                return remaining;
            }
            List<T> rest = new ArrayList<>(remaining);
            rest.removeAll(removed);
            if (reproduces.test(rest)) {
                remaining = rest;
                continue;
            }
            double none = noneNeeded(removed, needed);
            for (T element : removed) {
                needed.merge(
                        element, 0.0, (before, unused) -> removed.size() == 1 ? 1 : Math.min(1, before / (1 - none)));
            }
        }
    }

    /** Returns the subset whose removal has the highest expected gain; empty if every element is needed. */
    private static <T> List<T> bestToRemove(List<T> remaining, Map<T, Double> needed) {
        List<T> sorted = new ArrayList<>(remaining);
        // On a tie, remove later elements first: late faults rarely cause the failure.
        Collections.reverse(sorted);
        sorted.sort(Comparator.comparingDouble(element -> needed.getOrDefault(element, 1.0)));
        List<T> best = List.of();
        double bestGain = 0;
        for (int size = 1; size <= sorted.size(); size++) {
            List<T> subset = sorted.subList(0, size);
            double gain = size * noneNeeded(subset, needed);
            if (gain > bestGain) {
                bestGain = gain;
                best = subset;
            }
        }
        return List.copyOf(best);
    }

    private static <T> double noneNeeded(List<T> elements, Map<T, Double> needed) {
        return elements.stream()
                .mapToDouble(element -> 1 - needed.getOrDefault(element, 1.0))
                .reduce(1, (one, other) -> one * other);
    }
}
