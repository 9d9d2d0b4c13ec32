package io.schism.nemesis.spi.family;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.Controls;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Waits for a node to become healthy, for faults that must not continue until it is. Each timeout is multiplied by the
 * cluster's time scale.
 */
public final class Recovery {
    private static final Duration REJOIN_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private Recovery() {}

    /** Returns how long a restarted node that is not ready counts as starting. */
    public static Duration restartTimeout(int timeScale) {
        return RESTART_TIMEOUT.multipliedBy(timeScale);
    }

    /**
     * Waits until the node reports healthy. Returns immediately if the cluster has no health check.
     *
     * @return whether the node became healthy before the timeout
     */
    public static boolean await(Controls controls, Node node, Duration timeout) {
        return await(controls, node, timeout, () -> false);
    }

    /** Waits like {@link #await(Controls, Node, Duration)}, but stops early if another fault stops the node. */
    public static boolean awaitUnlessStopped(Controls controls, Node node, Duration timeout) {
        return await(controls, node, timeout, () -> controls.processes().stopped(node));
    }

    /**
     * Waits until a node that rejoins as an empty member is healthy, restarting it if it exits. etcd refuses to join if
     * the member list changes during its startup.
     *
     * @param action the preceding action, for the error message: {@code "it was replaced"}
     * @throws FaultException if the node is not healthy within 20 s
     */
    public static void require(Controls controls, Node node, String action) {
        boolean healthy = await(controls, node, REJOIN_TIMEOUT, () -> {
            if (controls.processes().state(node) == State.DEAD) {
                controls.processes().restore(node);
            }
            return false;
        });
        if (!healthy) {
            throw new FaultException(node + " is still unhealthy "
                    + REJOIN_TIMEOUT.toSeconds() * controls.cluster().timeScale() + " s after " + action
                    + "; see its log in the run directory");
        }
    }

    private static boolean await(Controls controls, Node node, Duration timeout, BooleanSupplier abort) {
        return Polling.until(
                isHealthy -> isHealthy || abort.getAsBoolean(),
                () -> controls.cluster().healthy(node).orElse(true),
                POLL_INTERVAL,
                timeout.multipliedBy(controls.cluster().timeScale()));
    }
}
