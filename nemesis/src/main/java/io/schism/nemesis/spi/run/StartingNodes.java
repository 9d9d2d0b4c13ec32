package io.schism.nemesis.spi.run;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.spi.family.Recovery;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells which nodes have been restarted and have not been ready since. A node counts as starting for at most the
 * {@link Recovery#restartTimeout}, so that one that never recovers neither stops the faults nor stays excused.
 * Thread-safe.
 */
final class StartingNodes {
    private final Controls controls;
    private final Duration probeTimeout;
    /** The {@link System#nanoTime} before the last probe that found each node ready. */
    private final Map<Node, Long> readyAt = new ConcurrentHashMap<>();

    StartingNodes(Controls controls, Duration probeTimeout) {
        this.controls = controls;
        this.probeTimeout = probeTimeout;
    }

    Duration timeout() {
        return Recovery.restartTimeout(controls.cluster().timeScale());
    }

    /** Returns whether any of these nodes is starting. Probes only those that may be. */
    boolean anyOf(List<Node> nodes) {
        return nodes.stream().anyMatch(this::isStarting);
    }

    private boolean isStarting(Node node) {
        long now = System.nanoTime();
        long longAgo = now - timeout().toNanos();
        if (!controls.processes().restartedAfter(node, Math.max(longAgo, readyAt.getOrDefault(node, longAgo)))
                || controls.cluster().lost().isPresent()) {
            return false;
        }
        try {
            return TimedCall.call("probing " + node, probeTimeout, () -> runsUnready(node, now), tooLate -> {});
        } catch (FaultException e) {
            return true; // a client may fail in any way against a node that is starting
        }
    }

    private boolean runsUnready(Node node, long now) {
        if (controls.processes().stopped(node)) {
            return false;
        }
        boolean ready = controls.cluster().healthy(node).orElse(true);
        if (ready) {
            readyAt.merge(node, now, Math::max);
        }
        return !ready;
    }
}
