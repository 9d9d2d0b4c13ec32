package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.family.PerNode;
import java.util.List;

/**
 * Temporarily runs a minority on another release of the system. If that release is older, this is a downgrade
 * that is cancelled halfway.
 *
 * <h2>Phases</h2>
 * The cluster is prepared, and each target restarts on the other version. After the hold time, the change is cancelled
 * and each target restarts on its original version.
 *
 * <h2>Failure modes</h2>
 * If the preparation fails, the cluster is unchanged. If a node does not start on the other version, all targets are
 * reverted and the injection fails.
 */
record MixedVersions(List<Node> nodes, String change, Controls controls, UpgradeControl upgrades) implements Fault {
    static FaultVariant variant() {
        return FaultVariant.of("Runs a minority on the other version for a while.")
                .causes(Effect.ROLLS_OUT, Effect.RESTARTS)
                .verifiedBy(OperatorFaults.VERSIONS)
                .minIntensity(Intensity.MEDIUM)
                .minNodes(3)
                .needs(Control.VERSIONS, UpgradeControl::unsupportedReason)
                .named("mix", (planned, nodes, controls, random) -> {
                    UpgradeControl upgrades = controls.get(Control.VERSIONS);
                    return new MixedVersions(
                            controls.draw(Target.MINORITY, planned, random),
                            VersionChange.describeNext(upgrades),
                            controls,
                            upgrades);
                });
    }

    @Override
    public String name() {
        return change + " of " + Node.names(nodes) + ", cancelled later";
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public ActiveFault inject() {
        VersionChange versions = VersionChange.change(controls, upgrades);
        ActiveFault activeFault = ActiveFault.of(() -> versions.verify(nodes), new Rollback(versions));
        try {
            PerNode.of(nodes, node -> {
                versions.change(node);
                return () -> {}; // all nodes are reverted together, after the change is cancelled
            });
        } catch (FaultException e) {
            FaultException.rollBackWithRetry(e, activeFault::close);
            throw e;
        }
        return activeFault;
    }

    /** Cancels the version change. After a failure, the next call resumes at the failed step. */
    private final class Rollback implements Runnable {
        private final VersionChange versions;
        private boolean cancelled;
        private boolean ended;

        Rollback(VersionChange versions) {
            this.versions = versions;
        }

        @Override
        public synchronized void run() {
            if (ended) {
                return;
            }
            if (!cancelled) {
                upgrades.cancel();
                cancelled = true;
            }
            PerNode.of(nodes, node -> {
                versions.revert(node);
                return () -> {};
            });
            upgrades.end();
            ended = true;
        }
    }
}
