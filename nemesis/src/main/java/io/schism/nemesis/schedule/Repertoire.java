package io.schism.nemesis.schedule;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a schedule may choose from: the faults that were asked for and can be had here.
 *
 * @param families each with at least one variant
 * @param leftOut what belongs to {@code all} and cannot be had here, to be shown before the run begins
 */
public record Repertoire(List<Family> families, List<LeftOut> leftOut) {
    public Repertoire {
        families = List.copyOf(families);
        leftOut = List.copyOf(leftOut);
    }

    /** Nothing to choose from. */
    public boolean isEmpty() {
        return families.isEmpty();
    }

    /**
     * What was left out, one sentence a reason; a family of which nothing is left goes by its name alone: {@code "slow, disk: it needs
     * …"}.
     */
    public List<String> leftOutInWords() {
        Map<String, Set<String>> byReason = new LinkedHashMap<>();
        for (LeftOut left : leftOut) {
            boolean some = families.stream().anyMatch(family -> family.name().equals(left.fault()));
            byReason.computeIfAbsent(left.reason(), reason -> new LinkedHashSet<>())
                    .add(some ? FaultLabel.of(left.fault(), left.variant()) : left.fault());
        }
        return byReason.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .toList();
    }

    /**
     * A family of faults.
     *
     * @param name {@code partition}
     * @param variants those to choose from
     */
    public record Family(String name, List<Variant> variants) {
        public Family {
            variants = List.copyOf(variants);
            if (variants.isEmpty()) {
                throw new IllegalArgumentException("fault family (" + name + ") has no variant to choose from");
            }
        }
    }

    /**
     * One way to do a fault.
     *
     * @param name {@code halves}
     * @param momentary whether it is done in a moment, so that there is nothing to hold
     * @param deposing whether the cluster needs another leader then
     * @param targets whom it may hit; empty when the variant leaves no choice
     */
    public record Variant(String name, boolean momentary, boolean deposing, List<Target> targets) {
        public Variant {
            targets = List.copyOf(targets);
        }
    }

    /** A variant that cannot be had here, and why. */
    public record LeftOut(String fault, String variant, String reason) {}
}
