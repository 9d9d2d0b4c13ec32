package io.schism.nemesis.spi.plan;

import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.Target;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The faults that a schedule can choose from: those that are both requested and supported.
 *
 * @param families the available families, each with at least one variant; a family that the selection names several
 *     times, as in {@code kill@leader,kill@all}, has an entry for each, so that a schedule includes them all
 * @param skipped the unsupported variants, which are reported before the run
 */
public record AvailableFaults(List<Family> families, List<SkippedVariant> skipped) {
    public AvailableFaults {
        families = List.copyOf(families);
        skipped = List.copyOf(skipped);
    }

    /** Returns whether no fault is available. */
    public boolean isEmpty() {
        return families.isEmpty();
    }

    /**
     * Describes the skipped variants, one line per reason: {@code "cpu-throttle, disk: requires …"}. A family with no
     * available variant is listed by its name alone.
     */
    public List<String> describeSkipped() {
        Map<String, Set<String>> byReason = new LinkedHashMap<>();
        for (SkippedVariant skippedVariant : skipped) {
            boolean partlyAvailable =
                    families.stream().anyMatch(family -> family.name().equals(skippedVariant.fault()));
            byReason.computeIfAbsent(skippedVariant.reason(), reason -> new LinkedHashSet<>())
                    .add(
                            partlyAvailable
                                    ? FaultLabel.of(skippedVariant.fault(), skippedVariant.variant())
                                    : skippedVariant.fault());
        }
        return byReason.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .toList();
    }

    /**
     * An available fault family.
     *
     * @param name the family name, such as {@code partition}
     * @param variants the available variants
     */
    public record Family(String name, List<Variant> variants) {
        public Family {
            variants = List.copyOf(variants);
            if (variants.isEmpty()) {
                throw new UsageException("fault family (" + name + ") has no variant to choose from");
            }
        }
    }

    /**
     * An available variant.
     *
     * @param name the variant name, such as {@code halves}
     * @param instantaneous whether the fault is instantaneous and so has no hold time
     * @param forcesElection whether the fault forces an election
     * @param targets the allowed targets; empty if the variant has no choice of target
     */
    public record Variant(String name, boolean instantaneous, boolean forcesElection, List<Target> targets) {
        public Variant {
            targets = List.copyOf(targets);
        }
    }

    /** An unsupported variant and the reason. */
    public record SkippedVariant(String fault, String variant, String reason) {}
}
