package io.schism.nemesis.family;

import io.schism.nemesis.Proof;
import io.schism.nemesis.target.Node;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Combines per-node measurements into one verification. */
public final class Readings {
    private Readings() {}

    /**
     * A measurement of one node.
     *
     * @param happened whether it shows the fault's effect
     * @param words a description, such as {@code "pid 4711 of n1 is gone"}
     * @param measure the measured number or state
     */
    public record Reading(boolean happened, String words, Object measure) {}

    /** Returns a verification that succeeds if every node shows the effect. */
    public static Proof of(List<Node> nodes, Function<Node, Reading> read) {
        Collected collected = new Collected();
        nodes.forEach(node -> collected.add(node, read.apply(node), false));
        return collected.proof();
    }

    /**
     * Returns a verification that succeeds if at least one node and every running node show the effect. A node that
     * another fault has stopped cannot show it.
     */
    public static Proof ofRunning(List<Node> nodes, SharedProcesses processes, Function<Node, Reading> read) {
        Collected collected = new Collected();
        for (Node node : nodes) {
            boolean stopped = processes.stopped(node);
            collected.add(node, read.apply(node), stopped);
        }
        return collected.proof();
    }

    private static final class Collected {
        private boolean some;
        private boolean missing;
        private final List<String> words = new ArrayList<>();
        private final Map<String, Object> measures = new LinkedHashMap<>();

        void add(Node node, Reading reading, boolean excused) {
            some |= reading.happened();
            missing |= !reading.happened() && !excused;
            words.add(reading.words() + (reading.happened() || !excused ? "" : " (stopped by another fault)"));
            measures.put(node.name(), reading.measure());
        }

        Proof proof() {
            return new Proof(some && !missing, String.join("; ", words), measures);
        }
    }
}
