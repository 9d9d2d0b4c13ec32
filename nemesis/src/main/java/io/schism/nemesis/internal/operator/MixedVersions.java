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
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.family.Procedure;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Temporarily runs a minority on the other build: an upgrade or a rollback that is cancelled halfway.
 *
 * <h2>Phases</h2>
 * The targets change as in a {@link RollingUpgrade}. After the hold time, the change is cancelled and each target
 * restarts on the build that it had.
 *
 * <h2>Failure modes</h2>
 * If the preparation fails, the cluster is unchanged. A node that does not serve is changed back too.
 */
record MixedVersions(List<Node> nodes, VersionChange change, Controls controls) implements Fault {
    static FaultVariant variant() {
        return FaultVariant.of("Runs a minority on the other build for a while.")
                .causes(Effect.ROLLS_OUT, Effect.RESTARTS, Effect.CHANGES_ADDRESS)
                .verifiedBy(OperatorFaults.VERSIONS)
                .minIntensity(Intensity.MEDIUM)
                .minNodes(3)
                .needs(Control.VERSIONS, UpgradeControl::unsupportedReason)
                .named(
                        "mix",
                        (planned, nodes, controls, random) -> new MixedVersions(
                                controls.draw(Target.MINORITY, planned, random),
                                VersionChange.next(controls),
                                controls));
    }

    @Override
    public String name() {
        return change.describe() + " of " + Node.names(nodes) + ", cancelled later";
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public Duration extraTimeout() {
        return change.longest(nodes);
    }

    @Override
    public boolean takesEffectLate() {
        return false;
    }

    @Override
    public Procedure inject() {
        controls.sharedBuilds().begin(change.to());
        return new Mixture();
    }

    private final class Mixture implements Procedure {
        private final Set<Node> reverted = new HashSet<>();
        private boolean ended;

        @Override
        public void carryOut(Surroundings run) {
            try {
                var _ = change.prepare(run) && change.change(nodes, Duration.ZERO, run);
            } finally {
                change.announceEnd(nodes.getFirst());
            }
        }

        @Override
        public Verification verify() {
            String build = change.rollout().to();
            return change.verify(change.changed().stream().collect(Collectors.toMap(Node::name, node -> build)));
        }

        /** Cancels the change. After a failure, the next call resumes at the failed step. */
        @Override
        public synchronized void close() {
            if (ended) {
                return;
            }
            controls.get(Control.VERSIONS).steps().conclude();
            for (Node node : change.changed()) {
                if (!reverted.contains(node)) {
                    change.revert(node);
                    reverted.add(node);
                }
            }
            controls.sharedBuilds().end(change.to().other());
            ended = true;
        }
    }
}
