package io.schism.nemesis.family;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for a node to become healthy, for faults that must not continue until it is. */
public final class Recovery {
    private static final Duration REPLACED = Duration.ofSeconds(20);
    private static final Duration BETWEEN = Duration.ofMillis(100);

    private Recovery() {}

    /**
     * Waits until the node reports healthy. Returns immediately if the cluster has no health check.
     *
     * @return whether the node became healthy before the timeout
     */
    public static boolean await(Controls controls, Node node, Duration limit) {
        return await(controls, node, limit, () -> false);
    }

    /** Waits like {@link #await(Controls, Node, Duration)}, but stops early if another fault stops the node. */
    public static boolean awaitWhileItRuns(Controls controls, Node node, Duration limit) {
        return await(controls, node, limit, () -> controls.processes().stopped(node));
    }

    /**
     * Waits until a node that rejoins as an empty member is healthy, restarting it if it exits. etcd refuses to join if
     * the member list changes during its startup.
     *
     * @param what the preceding action, for the error message: {@code "it was replaced"}
     * @throws FaultException if the node is not healthy within 20 s
     */
    public static void require(Controls controls, Node node, String what) {
        boolean serves = await(controls, node, REPLACED, () -> {
            if (controls.processes().state(node) == State.DEAD) {
                controls.processes().restore(node);
            }
            return false;
        });
        if (!serves) {
            throw new FaultException(node + " is still unhealthy " + REPLACED.toSeconds() + " s after " + what
                    + "; see its log in the run directory");
        }
    }

    private static boolean await(Controls controls, Node node, Duration limit, BooleanSupplier given) {
        return Polling.until(
                seen -> seen || given.getAsBoolean(),
                () -> controls.cluster().healthy(node).orElse(true),
                BETWEEN,
                limit);
    }
}
