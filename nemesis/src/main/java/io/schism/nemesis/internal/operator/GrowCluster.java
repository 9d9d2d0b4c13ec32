package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Adds a member to the running cluster.
 *
 * <h2>Phases</h2>
 * A node is created, started and added, and removed after the hold time.
 *
 * <h2>Failure modes</h2>
 * Without a quorum the cluster rejects membership changes, so the fault is skipped or healing is retried.
 */
record GrowCluster(Controls controls) implements Fault {
    /** How long to wait while another fault adds a member. Well below the timeout of an injection. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    static FaultVariant variant() {
        return FaultVariant.of("Adds a member and later removes it.")
                .causes(Effect.CHANGES_MEMBERS)
                .verifiedBy(OperatorFaults.MEMBERS)
                .needs(Control.MEMBERSHIP, MembershipControl::growUnsupportedReason)
                .named("grow", (planned, nodes, controls, random) -> new GrowCluster(controls));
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
    public Duration extraTimeout() {
        return MembershipControl.EXTRA_TIMEOUT;
    }

    @Override
    public ActiveFault inject() {
        return inject(controls, controls.get(Control.MEMBERSHIP)::grow);
    }

    /** Adds a node with {@code join} and returns a handle that removes it again. */
    static ActiveFault inject(Controls controls, Supplier<Node> join) {
        return controls.addAlone(PATIENCE, () -> add(controls.get(Control.MEMBERSHIP), join));
    }

    private static ActiveFault add(MembershipControl membership, Supplier<Node> join) {
        List<Node> before;
        Node addedNode;
        try {
            before = membership.members();
            addedNode = join.get();
        } catch (FaultException e) {
            throw FaultSkippedException.ifRolledBack(e);
        }
        return ActiveFault.of(
                () -> MemberViews.verify(before, membership.views(), members -> members.contains(addedNode)),
                () -> membership.removeAdded(addedNode));
    }
}
