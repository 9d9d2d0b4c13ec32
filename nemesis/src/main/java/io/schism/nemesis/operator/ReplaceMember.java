package io.schism.nemesis.operator;

import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.NotNowException;
import io.schism.nemesis.Proof;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.List;

/**
 * Lets a new node take the place of a member in one step. Raft needs two majorities until that is done, one of the old members and one of the new.
 *
 * <h2>Phases</h2>
 * A node is set up and started, and the members change; the old one is held dead; it is readmitted, empty, and the new one is taken out.
 *
 * <h2>Failure modes</h2>
 * Without a quorum the cluster agrees to no change: the injection fails, or the healing does and is tried again.
 */
record ReplaceMember(Node node, Controls controls, MembershipControl membership) implements Fault {
    static FaultVariant variant() {
        return FaultVariant.of("Lets a new node take the place of a member, in one step, and turns that back later.")
                .provedBy(OperatorFaults.MEMBERS)
                .from(Profile.STORM)
                .fewestNodes(3)
                .needs(Control.MEMBERSHIP, MembershipControl::replaceRefusal)
                .targets(Target.ONE, Target.FOLLOWER, Target.LEADER)
                .named(
                        "replace",
                        (planned, nodes, controls, random) ->
                                new ReplaceMember(nodes.get(0), controls, controls.get(Control.MEMBERSHIP)));
    }

    @Override
    public String name() {
        return "replace " + node;
    }

    @Override
    public Impact impact() {
        return Impact.doubtful(List.of(node));
    }

    /** A new node has to start, and a leader that is cut off keeps the change until it steps down. */
    @Override
    public Duration waits() {
        return Duration.ofSeconds(30);
    }

    @Override
    public Healing inject() {
        List<Node> before;
        Node grown;
        try {
            before = membership.members();
            grown = membership.replace(node);
        } catch (FaultException e) {
            throw NotNowException.ifRolledBack(e);
        }
        Healing back = new ReturningMember(
                node,
                controls,
                membership,
                () -> MemberViews.proof(before, membership.views(), now -> now.contains(grown) && !now.contains(node)));
        return new Healing() {
            @Override
            public Proof prove() {
                return back.prove();
            }

            @Override
            public void close() {
                back.close();
                membership.dismiss(grown);
            }
        };
    }
}
