package io.schism.harness.run;

import io.schism.harness.environment.EnvironmentException;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
import java.util.List;

/**
 * Re-adds nodes that were removed unexpectedly. If the removal request of a membership fault times out, the fault
 * counts as not injected, but the removal may still take effect later.
 */
final class Readmission {
    private Readmission() {}

    /**
     * Waits for the cluster to recover. If it does not, adds missing nodes again and waits once more.
     *
     * @param recovery blocks until the cluster is ready
     * @throws EnvironmentException when the cluster does not recover
     */
    static void await(Controls controls, RunLog log, Runnable recovery) {
        try {
            recovery.run();
        } catch (EnvironmentException notRecovered) {
            if (!readmitted(controls, log, notRecovered)) {
                throw notRecovered;
            }
            recovery.run();
        }
    }

    private static boolean readmitted(Controls controls, RunLog log, EnvironmentException notRecovered) {
        if (controls.find(Control.MEMBERSHIP).isEmpty()) {
            return false;
        }
        try {
            MembershipControl membership = controls.get(Control.MEMBERSHIP);
            List<Node> members = membership.members();
            List<Node> missing = controls.nodes().stream()
                    .filter(member -> !members.contains(member))
                    .toList();
            for (Node node : missing) {
                log.readmit(
                        node,
                        () -> controls.processes().whileDead(node, dead -> {
                            membership.remove(dead);
                            membership.readmit(dead);
                        }));
                log.note(
                        node
                                + " was re-added after all faults were healed, because a removal request that timed out had taken effect");
            }
            return !missing.isEmpty();
        } catch (FaultException e) {
            notRecovered.addSuppressed(e);
            return false;
        }
    }
}
