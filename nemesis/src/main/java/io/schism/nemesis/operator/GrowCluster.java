package io.schism.nemesis.operator;

import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.NotNowException;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
import java.util.List;
import java.util.function.Supplier;

/**
 * Adds one more member while the cluster is in service.
 *
 * <h2>Phases</h2>
 * A node is set up, started and made a member; held; it is taken out again.
 *
 * <h2>Failure modes</h2>
 * Without a quorum the cluster agrees to no change: the injection fails, or the healing does and is tried again.
 */
record GrowCluster(MembershipControl membership) implements Fault {
    static FaultVariant variant() {
        return FaultVariant.of("Adds one more member, and removes it later.")
                .provedBy(OperatorFaults.MEMBERS)
                .needs(Control.MEMBERSHIP, MembershipControl::growRefusal)
                .named("grow", (planned, nodes, controls, random) -> new GrowCluster(controls.get(Control.MEMBERSHIP)));
    }

    @Override
    public String name() {
        return "grow";
    }

    @Override
    public Impact impact() {
        return Impact.on(List.of());
    }

    @Override
    public Healing inject() {
        return inject(membership, membership::grow);
    }

    /** Lets one more node join; healed, it is taken out again. */
    static Healing inject(MembershipControl membership, Supplier<Node> join) {
        List<Node> before;
        Node grown;
        try {
            before = membership.members();
            grown = join.get();
        } catch (FaultException e) {
            throw NotNowException.ifRolledBack(e);
        }
        return Healing.of(
                () -> MemberViews.proof(before, membership.views(), now -> now.contains(grown)),
                () -> membership.dismiss(grown));
    }
}
