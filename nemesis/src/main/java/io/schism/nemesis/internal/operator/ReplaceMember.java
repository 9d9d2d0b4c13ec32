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
import io.schism.nemesis.spi.membership.MemberReplacement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Replaces a member with a new node in one step. Raft uses joint consensus for this, which needs a majority of both the
 * old and the new configuration.
 *
 * <h2>Phases</h2>
 * A new node is started and swapped in, and the old member is kept dead for the hold time. Healing adds the old member
 * back with no data and removes the new one.
 *
 * <h2>Failure modes</h2>
 * Without a quorum the cluster rejects membership changes, so the fault is skipped or healing is retried.
 */
record ReplaceMember(Node node, Controls controls, MemberReplacement membership) implements Fault {
    static FaultVariant variant() {
        return FaultVariant.of("Replaces a member with a new node in one step, and later reverts the change.")
                .causes(Effect.CHANGES_MEMBERS)
                .verifiedBy(OperatorFaults.MEMBERS)
                .minIntensity(Intensity.HIGH)
                .minNodes(3)
                .needs(Control.MEMBERSHIP, ReplaceMember::unsupportedReason)
                .targets(Target.ONE, Target.FOLLOWER, Target.LEADER)
                .named(
                        "replace",
                        (planned, nodes, controls, random) -> new ReplaceMember(
                                nodes.get(0), controls, (MemberReplacement) controls.get(Control.MEMBERSHIP)));
    }

    private static Optional<String> unsupportedReason(MembershipControl membership) {
        return membership instanceof MemberReplacement
                ? membership.growUnsupportedReason()
                : Optional.of(
                        "this system adds and removes one member at a time; use membership:grow or membership:shrink");
    }

    @Override
    public String name() {
        return "replace " + node;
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
        Node addedNode;
        try {
            before = membership.members();
            addedNode = membership.replace(node);
        } catch (FaultException e) {
            throw FaultSkippedException.ifRolledBack(e);
        }
        ActiveFault oldMember = new ReturningMember(
                node,
                controls,
                membership,
                () -> MemberViews.verify(
                        before, membership.views(), members -> members.contains(addedNode) && !members.contains(node)));
        return ActiveFault.of(oldMember::verify, () -> {
            oldMember.close();
            membership.removeAdded(addedNode);
        });
    }
}
