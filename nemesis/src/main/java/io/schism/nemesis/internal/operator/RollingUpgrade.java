package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.family.Procedure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Moves all nodes to the other build, in random order. Successive injections alternate between upgrade and rollback.
 *
 * <h2>Phases</h2>
 * The cluster is prepared. Each node restarts on the new build, and the next follows once the cluster is healthy.
 * Healing changes nothing.
 *
 * <h2>Failure modes</h2>
 * A node that does not serve ends the rollout, and no later one begins. The fault is skipped while another change is in
 * progress, or if the system cannot go back.
 */
record RollingUpgrade(List<Node> order, Duration gap, VersionChange change, Controls controls) implements Fault {
    private static final Parameter<Duration> GAP = Parameter.duration("gap", "500ms", "the wait between nodes");

    static FaultVariant variant() {
        return FaultVariant.of("Upgrades all nodes. The next injection rolls back, or is skipped if it cannot.")
                .causes(Effect.ROLLS_OUT, Effect.RESTARTS, Effect.CHANGES_ADDRESS)
                .verifiedBy(OperatorFaults.VERSIONS)
                .minIntensity(Intensity.HIGH)
                .needs(Control.VERSIONS, UpgradeControl::unsupportedReason)
                .parameters(GAP, PlannedFault.ENDS_RUN)
                .named("rolling", (planned, nodes, controls, random) -> {
                    List<Node> order = new ArrayList<>(nodes);
                    Collections.shuffle(order, random);
                    return new RollingUpgrade(order, planned.get(GAP), VersionChange.next(controls), controls);
                });
    }

    @Override
    public String name() {
        return "rolling " + change.describe() + " of "
                + String.join("-", order.stream().map(Node::name).toList());
    }

    @Override
    public Impact impact() {
        return Impact.on(order);
    }

    @Override
    public Duration extraTimeout() {
        return change.longest(order).plus(gap.multipliedBy(order.size()));
    }

    @Override
    public boolean takesEffectLate() {
        return false;
    }

    @Override
    public Procedure inject() {
        controls.sharedBuilds().begin(change.to());
        return new Procedure() {
            @Override
            public void carryOut(Surroundings run) {
                boolean ended = false;
                try {
                    if (!change.prepare(run)) {
                        controls.sharedBuilds().end(change.to().other());
                        ended = true;
                        return;
                    }
                    change.includeAddedNodes();
                    if (change.change(order, gap, run) && change.conclude(run)) {
                        controls.sharedBuilds().end(change.to());
                        ended = true;
                    }
                } finally {
                    if (!ended) {
                        controls.sharedBuilds().abandon();
                    }
                    change.announceEnd(order.getFirst());
                }
            }

            @Override
            public Verification verify() {
                return change.verify(change.rollout().measurements());
            }

            @Override
            public void close() {}
        };
    }
}
