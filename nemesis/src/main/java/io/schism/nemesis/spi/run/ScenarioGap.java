package io.schism.nemesis.spi.run;

import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.spi.run.FaultSource.Feedback;
import io.schism.nemesis.spi.run.ScenarioChooser.Timing;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Waits before a scenario until the cluster is ready for it. All waits are bounded except that for a successful write:
 * faults teach nothing about a cluster that is already unavailable, and would excuse its outage. Not thread-safe.
 */
final class ScenarioGap {
    /** The longest wait for a killed node to recover. Without the wait, the next scenario would break the quorum. */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(10);

    /** The longest wait for a lagging node. On a busy machine, it finishes catching up during the next scenario. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMillis(1200);

    /** The longest wait for clients to reconnect, so that the next scenario hits a cluster under load. */
    private static final Duration CLIENTS_TIMEOUT = Duration.ofMillis(700);

    /** The number of successful requests that shows that the clients are back. */
    private static final int SUCCESSES = 50;

    private final Nemesis nemesis;
    private final Controls controls;
    private final Timing timing;
    private final Feedback feedback;
    /** The nodes that have not been healthy since the last scenario. */
    private final Set<Node> unhealthy = ConcurrentHashMap.newKeySet();

    ScenarioGap(Nemesis nemesis, Controls controls, Timing timing, Feedback feedback) {
        this.nemesis = nemesis;
        this.controls = controls;
        this.timing = timing;
        this.feedback = feedback;
    }

    /** Waits until the first scenario may begin. */
    void awaitStart() {
        nemesis.awaitUnlessStopped(
                () -> nemesis.now().compareTo(timing.margin()) >= 0 && feedback.wroteSince(Duration.ZERO));
    }

    /**
     * Waits until each node has been healthy once, there is a leader, and the clients are being served again. A node
     * that has rejoined Raft gets only as long as a lagging one, because it may take seconds more to accept clients. If
     * that was too short, later scenarios do not wait for it until it has been healthy again.
     *
     * @param scenarioNanos the {@link System#nanoTime} at which the last scenario began
     */
    void awaitRecovery(long scenarioNanos) {
        long enough = feedback.successes() + SUCCESSES;
        Duration healed = nemesis.now();
        for (Node node : controls.nodes()) {
            if (controls.processes().restartedAfter(node, scenarioNanos)) {
                Duration deadline = deadline(healed, RESTART_TIMEOUT);
                nemesis.awaitUnlessStopped(
                        () -> nemesis.now().compareTo(deadline) > 0 || rejoined(node) || recovered(node));
            }
        }
        Duration caughtUp = deadline(nemesis.now(), CATCH_UP_TIMEOUT);
        // Skip the wait only for a minority: if most nodes were unhealthy, the cluster probably had no leader.
        Set<Node> overdue = 2 * unhealthy.size() < controls.nodes().size() ? Set.copyOf(unhealthy) : Set.of();
        // Under load a probe takes as long as a quick scenario, so probe all nodes at once.
        for (Node node : controls.nodes()) {
            unhealthy.add(node);
            nemesis.launch("nemesis probe " + node, () -> probe(node, caughtUp));
        }
        nemesis.awaitUnlessStopped(() -> nemesis.now().compareTo(caughtUp) > 0 || overdue.containsAll(unhealthy));
        Duration latest =
                Collections.min(List.of(nemesis.now().plus(CLIENTS_TIMEOUT), deadline(healed, RESTART_TIMEOUT)));
        nemesis.awaitUnlessStopped(() -> nemesis.now().compareTo(latest) > 0 || feedback.successes() >= enough);
        nemesis.awaitUnlessStopped(() -> feedback.wroteSince(healed));
        feedback.awaitReplicas(nemesis::stopped);
    }

    /** Returns the end of a wait, which leaves time for a last short scenario. */
    private Duration deadline(Duration from, Duration timeout) {
        return Collections.min(
                List.of(from.plus(timing.stretched(timeout)), timing.timeLimit().minus(timing.margin())));
    }

    private void probe(Node node, Duration deadline) {
        nemesis.awaitUnlessStopped(() -> {
            if (recovered(node)) {
                unhealthy.remove(node);
            }
            return !unhealthy.contains(node) || nemesis.now().compareTo(deadline) > 0;
        });
    }

    private boolean rejoined(Node node) {
        return controls.cluster().reportsRole(node)
                && controls.cluster().leader().isPresent();
    }

    private boolean recovered(Node node) {
        return controls.cluster().leader().isPresent()
                && controls.cluster().healthy(node).orElse(true);
    }
}
