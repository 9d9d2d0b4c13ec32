package io.schism.tune.internal.command;

import io.schism.tune.internal.observation.Observations;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the input says about the number of members.
 *
 * @param configured the size in the servers' configuration
 * @param inOptions whether an option states the size
 */
record ClusterSize(Observations observed, Optional<Integer> configured, boolean inOptions) {
    private static final List<Integer> LARGER_SIZES = List.of(5, 7);

    /** Returns the size that a member reports, or else the larger of the configured one and that of the data. */
    Optional<Integer> shown() {
        return observed.reportedSize()
                .or(() -> Stream.concat(configured.stream(), observed.clusterSize().stream())
                        .max(Integer::compare));
    }

    /** Returns whether nothing in the input confirms this size. */
    boolean isAssumed(int nodes) {
        return !isStated(nodes) && !configured.equals(Optional.of(nodes));
    }

    /** Returns the sizes for which advice must also hold if this one is assumed. */
    List<Integer> alternatives(int nodes) {
        // Any other size that the input shows is too small or too large to simulate.
        boolean simulated = shown().orElse(nodes) == nodes;
        return LARGER_SIZES.stream().filter(size -> simulated && size > nodes).toList();
    }

    /** Returns how the size is known; empty if the options or the data state it. */
    String source(int nodes) {
        boolean stated = isStated(nodes);
        return configured
                .map(size -> size == nodes
                        ? "as configured"
                        : (stated ? "" : "assumed, ") + "but the configuration has " + size + "; see --nodes")
                .orElse(stated ? "" : "assumed; see --nodes");
    }

    private boolean isStated(int nodes) {
        return inOptions || observed.clusterSize().equals(Optional.of(nodes));
    }
}
