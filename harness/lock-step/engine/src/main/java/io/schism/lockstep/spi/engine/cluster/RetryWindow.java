package io.schism.lockstep.spi.engine.cluster;

import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The time after the first attempt at a write in which the servers must recognize another. Not thread-safe. */
final class RetryWindow {
    private final NodeRoster nodes;
    private final Map<Node, Long> starts = new HashMap<>();

    /** Opens a window at the current time of each node. */
    RetryWindow(NodeRoster nodes) {
        this.nodes = nodes;
        nodes.all().forEach(node -> starts.put(node.name(), node.elapsed()));
    }

    /** Returns whether a node may get a retry. Half of the length is left for the time until it handles that. */
    boolean isOpenAt(SteppedNode node, Duration length) {
        return Math.max(node.elapsed(), nodes.elapsed()) - starts.getOrDefault(node.name(), 0L) < length.toNanos() / 2;
    }
}
