package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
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
import io.schism.nemesis.spi.family.Recovery;
import io.schism.nemesis.spi.thread.RecurringTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Moves the nodes to another version one at a time, in random order, waiting for each to become healthy. Successive
 * injections alternate between upgrade and downgrade if the system supports downgrades.
 *
 * <h2>Phases</h2>
 * The cluster is prepared. Each node restarts on the new version, followed by a pause. Healing changes the remaining
 * nodes.
 *
 * <h2>Failure modes</h2>
 * A node that does not start on the new version ends the rollout and is reported. The fault is skipped while another
 * version change is in progress.
 */
record RollingUpgrade(List<Node> order, Duration gap, String change, Controls controls, UpgradeControl upgrades)
        implements Fault {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(10);

    private static final Parameter<Duration> GAP = Parameter.duration("gap", "500ms", "the wait between nodes");

    static FaultVariant variant() {
        return FaultVariant.of(
                        "Upgrades one node at a time. The next injection downgrades them, if the system supports it.")
                .causes(Effect.ROLLS_OUT, Effect.RESTARTS)
                .verifiedBy(OperatorFaults.VERSIONS)
                .minIntensity(Intensity.HIGH)
                .needs(Control.VERSIONS, UpgradeControl::unsupportedReason)
                .parameters(GAP)
                .named("rolling", (planned, nodes, controls, random) -> {
                    List<Node> order = new ArrayList<>(nodes);
                    Collections.shuffle(order, random);
                    UpgradeControl upgrades = controls.get(Control.VERSIONS);
                    return new RollingUpgrade(
                            order, planned.get(GAP), VersionChange.describeNext(upgrades), controls, upgrades);
                });
    }

    @Override
    public String name() {
        return "rolling " + change + " of "
                + String.join("-", order.stream().map(Node::name).toList());
    }

    @Override
    public Impact impact() {
        return Impact.on(order);
    }

    @Override
    public ActiveFault inject() {
        VersionChange versions = VersionChange.change(controls, upgrades);
        List<Node> done = new CopyOnWriteArrayList<>();
        AtomicBoolean ended = new AtomicBoolean();
        upgrades.commit();
        RecurringTask rollout = RecurringTask.start(name(), gap, round -> {
            Node node = order.get(round);
            versions.change(node);
            done.add(node);
            Recovery.awaitUnlessStopped(controls, node, RECOVERY_TIMEOUT);
            return round + 1 < order.size();
        });
        return ActiveFault.of(() -> verify(versions.verify(done), rollout), () -> {
            rollout.close();
            for (Node node : order) {
                if (!done.contains(node)) {
                    versions.change(node);
                    done.add(node);
                    Recovery.awaitUnlessStopped(controls, node, RECOVERY_TIMEOUT);
                }
            }
            if (!ended.get()) {
                // The verification has seen only the first nodes.
                versions.requireChanged(order);
                upgrades.end();
                ended.set(true);
            }
        });
    }

    private static Verification verify(Verification measured, RecurringTask rollout) {
        return new Verification(
                measured.verified() && rollout.failure().isEmpty(),
                measured.message() + rollout.failureSuffix(),
                measured.measurements());
    }
}
