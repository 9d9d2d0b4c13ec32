package io.schism.nemesis.internal.process;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.family.Recovery;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Simulates replacing a machine and its disk: the node is killed, removed from the cluster, wiped and added back.
 *
 * <h2>Phases</h2>
 * The node is killed, removed, wiped, added back and kept dead for the hold time. Healing starts it and waits until it
 * is healthy, because wiping a second node before then could lose data that only those two had.
 *
 * <h2>Failure modes</h2>
 * Without a quorum the cluster rejects the removal, so the node is restarted with its existing data and the fault is
 * skipped. Healing fails if the node is not healthy within 20 s.
 */
record WipeNode(Node node, Controls controls, MembershipControl membership) implements Fault {
    static FaultFamily family() {
        return new FaultFamily(
                "wipe",
                "Simulates replacing a machine and its disk: the node is killed, removed, wiped and added back with no data.",
                FaultVariant.of("Replaces %s with an empty member.")
                        .causes(Effect.WIPES)
                        .verifiedBy("the number of bytes deleted")
                        .minIntensity(Intensity.MEDIUM)
                        .minNodes(3)
                        .needs(Control.MEMBERSHIP, MembershipControl::unsupportedReason)
                        .forEach(
                                List.of(Target.ONE, Target.FOLLOWER, Target.LEADER),
                                (planned, nodes, controls, random) ->
                                        new WipeNode(nodes.get(0), controls, controls.get(Control.MEMBERSHIP))),
                FaultFamily.Prerequisite.PROVISIONING);
    }

    @Override
    public String name() {
        return "wipe " + node;
    }

    @Override
    public Impact impact() {
        return Impact.dataAtRisk(List.of(node));
    }

    @Override
    public Optional<Hazard> hazard() {
        return Optional.of(Hazard.MEMBERSHIP_CHANGE);
    }

    @Override
    public Duration extraTimeout() {
        return MembershipControl.EXTRA_TIMEOUT;
    }

    @Override
    public ActiveFault inject() {
        Hold killHold = controls.processes().kill(node);
        try {
            membership.remove(node);
        } catch (FaultException e) {
            FaultException.rollBackWithRetry(e, () -> Uninterrupted.run(killHold::close));
            throw FaultSkippedException.ifRolledBack(e);
        }
        Replacement replacement = new Replacement(killHold);
        replacement.tryToReadmit();
        return replacement;
    }

    /**
     * The handle of a wiped node. The node's data is gone, so adding it back to the cluster is retried until it
     * succeeds.
     */
    private final class Replacement implements ActiveFault {
        private final Hold killHold;
        private long wipedBytes;
        private boolean readmitted;
        private String status = "it was added back as an empty member";

        Replacement(Hold killHold) {
            this.killHold = killHold;
        }

        void tryToReadmit() {
            try {
                wipedBytes = membership.discard(node);
                membership.readmit(node);
                readmitted = true;
            } catch (FaultException e) {
                status = "it could not be added back yet: " + e.getMessage();
            }
        }

        @Override
        public Verification verify() {
            return new Verification(
                    wipedBytes > 0,
                    Formats.count(wipedBytes, "byte") + " deleted on " + node + "; " + status,
                    Map.of("bytes", wipedBytes));
        }

        @Override
        public synchronized void close() {
            if (!readmitted) {
                membership.readmit(node);
                readmitted = true;
            }
            killHold.close();
            Recovery.require(controls, node, "it was wiped and started");
        }
    }
}
