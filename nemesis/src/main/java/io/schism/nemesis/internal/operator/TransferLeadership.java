package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Transfers leadership to another node.
 *
 * <h2>Phases</h2>
 * The transfer is requested, and takes effect when the target becomes leader, within 3 s. There is nothing to heal.
 *
 * <h2>Failure modes</h2>
 * The fault is skipped if the target does not become leader, for example because an election intervenes.
 */
record TransferLeadership(Node to, AdminControl admin, ClusterView cluster) implements Fault {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    static FaultFamily family() {
        return new FaultFamily(
                "leadership",
                "Transfers leadership to another node.",
                List.of(FaultVariant.of("Asks the leader to transfer leadership to another node.")
                        .causes(Effect.MOVES_LEADER)
                        .verifiedBy("the leader before and after")
                        .instantaneous()
                        .minNodes(2)
                        .needs(Control.ADMINISTRATION, AdminControl::transferUnsupportedReason)
                        .parameters(PlannedFault.NODES)
                        .named(
                                "transfer",
                                (planned, nodes, controls, random) -> new TransferLeadership(
                                        next(planned, controls, random),
                                        controls.get(Control.ADMINISTRATION),
                                        controls.cluster()))));
    }

    private static Node next(PlannedFault planned, Controls controls, Random random) {
        return controls.namedNodes(planned).stream()
                .findFirst()
                .orElseGet(() -> controls.draw(Target.FOLLOWER, planned, random).get(0));
    }

    @Override
    public String name() {
        return "leadership to " + to;
    }

    @Override
    public Impact impact() {
        return Impact.on(List.of(to));
    }

    @Override
    public ActiveFault inject() {
        String before = leader();
        try {
            admin.transferLeadership(to);
        } catch (FaultException e) {
            throw new FaultSkippedException(e);
        }
        String leader = Polling.until(to.name()::equals, this::leader, POLL_INTERVAL, TRANSFER_TIMEOUT);
        if (before.equals(to.name())) {
            throw new FaultSkippedException(to + " was already the leader");
        }
        if (!leader.equals(to.name())) {
            throw new FaultSkippedException("leadership did not move to " + to + " (current leader: " + leader + ")");
        }
        // Do not query the leader again: the transfer was observed above, and other faults may trigger another
        // election.
        return ActiveFault.of(
                () -> new Verification(
                        true,
                        "leader changed from " + before + " to " + leader,
                        Map.of("before", before, "leader", leader)),
                () -> {});
    }

    private String leader() {
        return cluster.leader().map(Node::name).orElse("(none)");
    }
}
