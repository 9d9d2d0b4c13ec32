package io.schism.nemesis.family;

import io.schism.checkers.UsageException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A group of related faults with one name in {@code --faults}. Immutable.
 *
 * @param name the family name, such as {@code partition}; also the {@code f} of its operations in the history
 * @param summary a one-sentence description
 * @param variants at least one variant, with unique names
 * @param prerequisite what the family needs of the environment; a run lists the families that it lacks for this reason
 */
public record FaultFamily(String name, String summary, List<FaultVariant> variants, Prerequisite prerequisite) {
    /** A feature that some environments lack. */
    public enum Prerequisite {
        NONE,
        /** Disks that Schism mounts. */
        DISKS,
        /** Nodes that Schism creates, so that it can replace their data and binaries. */
        PROVISIONING
    }

    public FaultFamily {
        variants = List.copyOf(variants);
        Set<String> seen = new HashSet<>();
        for (FaultVariant variant : variants) {
            if (!seen.add(variant.name())) {
                throw new UsageException("fault family " + name + " has two variants named " + variant.name());
            }
        }
        if (variants.isEmpty()) {
            throw new UsageException("fault family " + name + " has no variant");
        }
    }

    /** Creates a family without a prerequisite. */
    public FaultFamily(String name, String summary, List<FaultVariant> variants) {
        this(name, summary, variants, Prerequisite.NONE);
    }

    /** Returns the variant with the given name, if any. */
    public Optional<FaultVariant> variant(String variantName) {
        return variants.stream()
                .filter(variant -> variant.name().equals(variantName))
                .findFirst();
    }
}
