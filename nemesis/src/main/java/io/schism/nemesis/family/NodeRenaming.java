package io.schism.nemesis.family;

import io.schism.nemesis.control.Node;
import java.util.HashMap;
import java.util.Map;

/**
 * Maps the node names in a plan to the nodes of this run. Elections have a different winner in every run, so a fault
 * that named the leader, or a link to it, must follow that role. The mapping is always a permutation. Thread-safe.
 */
final class NodeRenaming {
    private final Map<Node, Node> actual = new HashMap<>();

    /** Returns the node that plays the part of a node in the plan. */
    synchronized Node actual(Node planned) {
        return actual.getOrDefault(planned, planned);
    }

    /** Returns the node of the plan whose part a node plays. */
    synchronized Node planned(Node node) {
        return actual.entrySet().stream()
                .filter(entry -> entry.getValue().equals(node))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(node);
    }

    /** Gives the part of {@code planned} to {@code node}, whose former part goes to the node that it replaces. */
    synchronized void assign(Node planned, Node node) {
        Node formerPart = planned(node);
        actual.put(formerPart, actual(planned));
        actual.put(planned, node);
    }
}
