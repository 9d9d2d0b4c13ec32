package io.schism.nemesis.internal.verification;

import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.SharedProcesses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Combines per-node measurements of a fault's effect into one {@link Verification}. */
public final class Readings {
    private Readings() {}

    /**
     * A measurement of one node.
     *
     * @param verified whether it shows the fault's effect
     * @param description a description, such as {@code "pid 4711 of n1 is gone"}
     * @param value the measured number or state
     */
    public record Reading(boolean verified, String description, Object value) {}

    /** Returns a verification that succeeds if every node shows the effect. */
    public static Verification of(List<Node> nodes, Function<Node, Reading> read) {
        Accumulator accumulator = new Accumulator();
        nodes.forEach(node -> accumulator.add(node, read.apply(node), false));
        return accumulator.verification();
    }

    /**
     * Returns a verification that succeeds if every running node shows the effect and at least one node does. Nodes
     * that another fault has stopped are exempt, because they cannot show the effect.
     */
    public static Verification ofRunning(List<Node> nodes, SharedProcesses processes, Function<Node, Reading> read) {
        Accumulator accumulator = new Accumulator();
        for (Node node : nodes) {
            boolean stopped = processes.stopped(node);
            accumulator.add(node, read.apply(node), stopped);
        }
        return accumulator.verification();
    }

    private static final class Accumulator {
        private boolean anyVerified;
        private boolean missing;
        private final List<String> description = new ArrayList<>();
        private final Map<String, Object> measurements = new LinkedHashMap<>();

        void add(Node node, Reading reading, boolean exempt) {
            anyVerified |= reading.verified();
            missing |= !reading.verified() && !exempt;
            description.add(
                    reading.description() + (reading.verified() || !exempt ? "" : " (stopped by another fault)"));
            measurements.put(node.name(), reading.value());
        }

        Verification verification() {
            return new Verification(anyVerified && !missing, String.join("; ", description), measurements);
        }
    }
}
