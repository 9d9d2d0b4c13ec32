package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SnapshotControl;
import io.schism.nemesis.control.SnapshotControl.SavedSnapshot;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.spi.PartialInjectionException;
import io.schism.nemesis.spi.family.PerNode;
import io.schism.nemesis.spi.family.Recovery;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Simulates an operator error: restores an old snapshot onto a healthy cluster. Writes acknowledged since the snapshot
 * are lost, even if clients have read them. This fault is a demonstration, and the run must end invalid.
 *
 * <h2>Phases</h2>
 * A snapshot is saved and staged on every node while clients keep writing. All nodes are then killed, restored and
 * started, and the fault waits until they are healthy. The lost writes cannot be recovered.
 *
 * <h2>Failure modes</h2>
 * The fault is skipped if there is no quorum, nothing was written since the snapshot, or a node cannot read it. If the
 * restore fails after the nodes were killed, later anomalies are not attributed to the system under test.
 */
record RestoreSnapshot(Duration age, long revisionBump, Controls controls, SnapshotControl snapshots) implements Fault {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(30);

    /**
     * The amount by which a restore bumps the revision: more revisions than any run creates, but few enough for the
     * revision checkers to handle.
     */
    private static final long REVISION_BUMP = 1_000_000;

    private static final Parameter<Duration> AGE =
            Parameter.duration("age", "3s", "the age of the snapshot when it is restored");

    static FaultFamily family() {
        return new FaultFamily(
                "restore",
                "Simulates an operator error: restores an old snapshot onto all nodes of a healthy cluster.",
                List.of(
                        variant(
                                "snapshot",
                                "Restores an old snapshot onto all nodes. The run must end invalid.",
                                0,
                                SnapshotControl::unsupportedReason),
                        variant(
                                "ahead",
                                "Restores an old snapshot, bumps the revision and marks older ones as compacted, so that watches and caches notice.",
                                REVISION_BUMP,
                                SnapshotControl::bumpUnsupportedReason)),
                FaultFamily.Prerequisite.PROVISIONING);
    }

    private static FaultVariant variant(
            String name,
            String summary,
            long revisionBump,
            Function<SnapshotControl, Optional<String>> unsupportedReason) {
        return FaultVariant.of(summary)
                .causes(Effect.RESTORES_SNAPSHOT, Effect.RESTARTS)
                .verifiedBy("the revision before and after")
                .instantaneous()
                .onlyOnDemand("acknowledged writes are lost, so the run must end invalid; --workload set shows it best")
                .needs(Control.SNAPSHOTS, unsupportedReason)
                .parameters(AGE)
                .named(
                        name,
                        (planned, nodes, controls, random) -> new RestoreSnapshot(
                                planned.get(AGE), revisionBump, controls, controls.get(Control.SNAPSHOTS)));
    }

    @Override
    public String name() {
        return "restore a snapshot " + age.toMillis() + " ms old" + (revisionBump > 0 ? " with a revision bump" : "");
    }

    @Override
    public Impact impact() {
        return Impact.down(controls.nodes());
    }

    @Override
    public Duration extraTimeout() {
        return age.plus(RECOVERY_TIMEOUT);
    }

    @Override
    public ActiveFault inject() {
        try (SavedSnapshot saved = saveAndStage()) {
            waitForWrites();
            long revisionBeforeRestore = revisionBeforeRestore(saved);
            PerNode<Hold> killHolds = PerNode.of(controls.nodes(), controls.processes()::kill);
            try {
                try {
                    onAll(node -> snapshots.restoreFrom(saved, node, revisionBump));
                } finally {
                    Uninterrupted.run(killHolds::close);
                }
                Verification verification =
                        verification(saved.revision(), revisionBeforeRestore, awaitRestoredRevision());
                return ActiveFault.of(() -> verification, () -> {});
            } catch (FaultException e) {
                throw new PartialInjectionException(e);
            }
        }
    }

    /**
     * Waits for all nodes to become healthy and returns the revision after the restore. The revision is read as soon as
     * the first node is healthy, because clients then resume writing.
     */
    private long awaitRestoredRevision() {
        List<Node> unhealthy = new ArrayList<>();
        OptionalLong revision = OptionalLong.empty();
        for (Node node : controls.nodes()) {
            if (!Recovery.await(controls, node, RECOVERY_TIMEOUT)) {
                unhealthy.add(node);
            } else if (revision.isEmpty()) {
                revision = OptionalLong.of(snapshots.revision());
            }
        }
        if (!unhealthy.isEmpty()) {
            throw new FaultException(
                    "the restore left " + Node.names(unhealthy) + " unhealthy; see the node logs in the run directory");
        }
        return revision.orElseThrow();
    }

    private SavedSnapshot saveAndStage() {
        try {
            SavedSnapshot saved = snapshots.save();
            try {
                onAll(node -> snapshots.stage(saved, node, revisionBump));
                return saved;
            } catch (FaultException e) {
                saved.close();
                throw e;
            }
        } catch (FaultException e) {
            throw new FaultSkippedException(e);
        }
    }

    private long revisionBeforeRestore(SavedSnapshot saved) {
        long revisionBeforeRestore;
        try {
            revisionBeforeRestore = snapshots.revision();
        } catch (FaultException e) {
            throw new FaultSkippedException(e);
        }
        if (revisionBeforeRestore <= saved.revision()) {
            throw new FaultSkippedException(
                    "nothing was written within " + age.toMillis() + " ms, so nothing could be lost");
        }
        return revisionBeforeRestore;
    }

    private void onAll(Consumer<Node> action) {
        PerNode.of(controls.nodes(), node -> {
            action.accept(node);
            return () -> {}; // undoing is either impossible or unnecessary
        });
    }

    private void waitForWrites() {
        if (!Polling.sleep(age)) {
            throw new FaultException("interrupted before the snapshot was restored; nothing was changed");
        }
    }

    private Verification verification(long saved, long revisionBeforeRestore, long now) {
        return new Verification(
                revisionBump == 0 ? now < revisionBeforeRestore : now >= saved + revisionBump,
                String.format(
                        Locale.ROOT,
                        "restored all nodes from revision %,d to a snapshot at revision %,d; the revision is now %,d, so up to %,d writes were lost, and %s",
                        revisionBeforeRestore,
                        saved,
                        now,
                        revisionBeforeRestore - saved,
                        revisionBump == 0 ? "their revisions are used again" : "no revision is used again"),
                Map.of("snapshot", saved, "before", revisionBeforeRestore, "after", now));
    }
}
