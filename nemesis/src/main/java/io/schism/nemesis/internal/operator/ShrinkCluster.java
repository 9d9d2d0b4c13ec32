package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Target;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Removes a member, whether or not it is running, and later adds it back with no data.
 *
 * <h2>Phases</h2>
 * The member is removed, stopped and kept dead for the hold time. Healing adds it back, starts it and waits until it is
 * healthy.
 *
 * <h2>Failure modes</h2>
 * Without a quorum the cluster rejects membership changes, so the fault is skipped or healing is retried.
 */
record ShrinkCluster(Node node, Controls controls, MembershipControl membership) implements Fault {
    static FaultVariant variant() {
        return FaultVariant.of("Removes a member and later adds it back with no data.")
                .causes(Effect.CHANGES_MEMBERS)
                .verifiedBy(OperatorFaults.MEMBERS)
                .minIntensity(Intensity.MEDIUM)
                .minNodes(3)
                .needs(Control.MEMBERSHIP, MembershipControl::unsupportedReason)
                .targets(Target.ONE, Target.FOLLOWER, Target.LEADER)
                .named(
                        "shrink",
                        (planned, nodes, controls, random) ->
                                new ShrinkCluster(nodes.get(0), controls, controls.get(Control.MEMBERSHIP)));
    }

    @Override
    public String name() {
        return "shrink by " + node;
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
        List<Node> before;
        try {
            before = membership.members();
            membership.remove(node);
        } catch (FaultException e) {
            throw new FaultSkippedException(e);
        }
        return new ReturningMember(
                node,
                controls,
                membership,
                () -> MemberViews.verify(before, membership.views(), members -> !members.contains(node)));
    }
}
