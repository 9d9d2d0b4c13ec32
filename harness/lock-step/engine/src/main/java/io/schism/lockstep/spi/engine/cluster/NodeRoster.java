package io.schism.lockstep.spi.engine.cluster;

import io.schism.nemesis.control.Node;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The nodes that are or were members, or whose addition has been requested, and their clock. Not thread-safe. */
final class NodeRoster {
    private final Map<Node, SteppedNode> nodes = new LinkedHashMap<>();
    private boolean sharesClock;

    /** Returns a view of the nodes, in the order in which they were added. */
    Collection<SteppedNode> all() {
        return Collections.unmodifiableCollection(nodes.values());
    }

    Optional<SteppedNode> find(Node node) {
        return Optional.ofNullable(nodes.get(node));
    }

    SteppedNode get(Node node) {
        return find(node).orElseThrow();
    }

    void add(SteppedNode node) {
        nodes.put(node.name(), node);
    }

    void shareClock() {
        sharesClock = true;
        nodes.values().forEach(SteppedNode::resetElapsed);
    }

    boolean sharesClock() {
        return sharesClock;
    }

    /** See {@link ClusterState#elapsed}. */
    long elapsed() {
        return sharesClock
                ? nodes.values().stream().mapToLong(SteppedNode::elapsed).max().orElse(0)
                : 0;
    }
}
