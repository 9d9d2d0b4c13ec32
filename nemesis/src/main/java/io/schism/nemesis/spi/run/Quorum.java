package io.schism.nemesis.spi.run;

import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Set;

/** Determines whether a cluster still has a quorum. */
final class Quorum {
    private Quorum() {}

    /** Returns whether some running node has two-way links to enough running nodes to form a majority. */
    static boolean exists(List<Node> nodes, Set<Node> down, Set<Link> cut) {
        int majority = nodes.size() / 2 + 1;
        return nodes.stream()
                .filter(node -> !down.contains(node))
                .anyMatch(node -> reachableCount(node, nodes, down, cut) >= majority);
    }

    private static long reachableCount(Node node, List<Node> nodes, Set<Node> down, Set<Link> cut) {
        return nodes.stream()
                .filter(other -> other.equals(node) || connected(node, other, down, cut))
                .count();
    }

    private static boolean connected(Node node, Node other, Set<Node> down, Set<Link> cut) {
        Link link = new Link(node, other);
        return !down.contains(other) && !cut.contains(link) && !cut.contains(link.reversed());
    }
}
