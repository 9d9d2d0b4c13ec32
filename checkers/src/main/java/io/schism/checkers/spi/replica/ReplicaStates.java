package io.schism.checkers.spi.replica;

import java.util.List;
import java.util.Map;

/**
 * The details of {@link io.schism.checkers.Anomaly#REPLICAS_DIVERGED}: states that should have been equal. Immutable.
 */
public record ReplicaStates(List<Reported> states) {
    public ReplicaStates {
        states = states.stream().distinct().toList();
    }

    /**
     * One state of a node, which may have reported several.
     *
     * @param state an opaque description; equal states have equal descriptions
     * @param finalHash whether it is a state hash that was taken after the run
     */
    public record Reported(String node, String state, boolean finalHash) {}

    /**
     * The details of a violation in the state of one item, such as a member or an alarm.
     *
     * @param time nanoseconds since the start of the run
     * @param states what each node reported, by its name
     */
    public record OfItem(long time, String subject, Map<String, String> states) {}

    /** Returns the nodes that reported a state, sorted by name. */
    public List<String> nodes() {
        return states.stream().map(Reported::node).distinct().sorted().toList();
    }

    /** Returns the nodes whose state differs from that of the majority; empty if no state has a majority. */
    public List<String> minority() {
        for (Reported candidate : states) {
            List<String> others = states.stream()
                    .filter(other -> !other.state.equals(candidate.state))
                    .map(Reported::node)
                    .distinct()
                    .sorted()
                    .toList();
            if (2 * others.size() < nodes().size()) {
                return others;
            }
        }
        return List.of();
    }
}
