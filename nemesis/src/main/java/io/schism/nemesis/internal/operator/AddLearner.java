package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.spi.membership.Learners;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Adds a member in the recommended way: as a non-voting learner, which does not affect the quorum while it catches up.
 *
 * <h2>Phases</h2>
 * A node joins as a learner and becomes responsive. It is restarted, promoted once it has caught up, and removed after
 * the hold time.
 *
 * <h2>Failure modes</h2>
 * The cluster rejects the change if it has no quorum or already has a learner. The node is then removed, and the fault
 * is skipped. If the removal fails too, the nemesis retries it and records the fault as unverified. The fault is also
 * skipped if another member is still being added.
 */
record AddLearner(Controls controls) implements Fault {
    static FaultVariant variant() {
        return FaultVariant.of("Adds a learner (a non-voting member), restarts it, promotes it and later removes it.")
                .causes(Effect.CHANGES_MEMBERS)
                .verifiedBy(OperatorFaults.MEMBERS)
                .minIntensity(Intensity.MEDIUM)
                .needs(Control.MEMBERSHIP, AddLearner::unsupportedReason)
                .named("learner", (planned, nodes, controls, random) -> new AddLearner(controls));
    }

    private static Optional<String> unsupportedReason(MembershipControl membership) {
        return membership instanceof Learners
                ? membership.growUnsupportedReason()
                : Optional.of("this system does not support learners (non-voting members)");
    }

    @Override
    public String name() {
        return "add a learner";
    }

    @Override
    public Impact impact() {
        return Impact.on(List.of());
    }

    @Override
    public Duration extraTimeout() {
        return MembershipControl.EXTRA_TIMEOUT;
    }

    @Override
    public ActiveFault inject() {
        return GrowCluster.inject(controls, this::join);
    }

    private Node join() {
        Learners membership = (Learners) controls.get(Control.MEMBERSHIP);
        Node learner = membership.addLearner();
        try {
            membership.promote(learner);
            return learner;
        } catch (FaultException e) {
            FaultException.rollBackWithRetry(e, () -> membership.removeAdded(learner));
            throw e;
        }
    }
}
