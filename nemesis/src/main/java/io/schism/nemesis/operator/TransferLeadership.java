package io.schism.nemesis.operator;

import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.NotNowException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Proof;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.target.AdminControl;
import io.schism.nemesis.target.ClusterView;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.Node;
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
    private static final Duration LEADS_WITHIN = Duration.ofSeconds(3);
    private static final Duration BETWEEN = Duration.ofMillis(20);

    static FaultFamily family() {
        return new FaultFamily(
                "leadership",
                "Transfers leadership to another node.",
                List.of(FaultVariant.of("Asks the leader to transfer leadership to another node.")
                        .provedBy("the leader before and after")
                        .momentary()
                        .fewestNodes(2)
                        .needs(Control.ADMINISTRATION, AdminControl::transferRefusal)
                        .parameters(PlannedFault.NODES)
                        .named(
                                "transfer",
                                (planned, nodes, controls, random) -> new TransferLeadership(
                                        next(planned, controls, random),
                                        controls.get(Control.ADMINISTRATION),
                                        controls.cluster()))));
    }

    private static Node next(PlannedFault planned, Controls controls, Random random) {
        return controls.named(planned).stream()
                .findFirst()
                .orElseGet(() -> controls.draw(Target.FOLLOWER, random).get(0));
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
    public Healing inject() {
        String before = leader();
        try {
            admin.transferLeadership(to);
        } catch (FaultException e) {
            throw new NotNowException(e);
        }
        String leader = Polling.until(to.name()::equals, this::leader, BETWEEN, LEADS_WITHIN);
        if (before.equals(to.name())) {
            throw new NotNowException(to + " was already the leader");
        }
        if (!leader.equals(to.name())) {
            throw new NotNowException("leadership did not move to " + to + " (current leader: " + leader + ")");
        }
        // One observation is enough: other faults may trigger another election before the next check.
        return Healing.of(
                () -> new Proof(
                        true,
                        "leader changed from " + before + " to " + leader,
                        Map.of("before", before, "leader", leader)),
                () -> {});
    }

    private String leader() {
        return cluster.leader().map(Node::name).orElse("(none)");
    }
}
