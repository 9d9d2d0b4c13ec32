package io.schism.nemesis.operator;

import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.HalfDoneException;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.NotNowException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Proof;
import io.schism.nemesis.Uninterrupted;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.PerNode;
import io.schism.nemesis.family.Recovery;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.SnapshotControl;
import io.schism.nemesis.target.SnapshotControl.Saved;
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
 * restore fails after that point, later behavior does not count against the system.
 */
record RestoreSnapshot(Duration age, long ahead, Controls controls, SnapshotControl snapshots) implements Fault {
    private static final Duration SERVES_AGAIN = Duration.ofSeconds(30);

    /** The revision bump: more than any run writes, but small enough for the revision checkers to handle. */
    private static final long AHEAD = 1_000_000;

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
                                SnapshotControl::refusal),
                        variant(
                                "ahead",
                                "Restores an old snapshot, bumps the revision and marks older ones as compacted, so that watches and caches notice.",
                                AHEAD,
                                SnapshotControl::aheadRefusal)));
    }

    private static FaultVariant variant(
            String name, String summary, long ahead, Function<SnapshotControl, Optional<String>> refusal) {
        return FaultVariant.of(summary)
                .provedBy("the revision before and after")
                .momentary()
                .onlyOnDemand("acknowledged writes are lost, so the run must end invalid; --workload set shows it best")
                .needs(Control.SNAPSHOTS, refusal)
                .parameters(AGE)
                .named(
                        name,
                        (planned, nodes, controls, random) -> new RestoreSnapshot(
                                planned.get(AGE), ahead, controls, controls.get(Control.SNAPSHOTS)));
    }

    @Override
    public String name() {
        return "restore a snapshot " + age.toMillis() + " ms old" + (ahead > 0 ? " with a revision bump" : "");
    }

    @Override
    public Impact impact() {
        return Impact.down(controls.nodes());
    }

    @Override
    public Duration waits() {
        return age.plus(SERVES_AGAIN);
    }

    @Override
    public Healing inject() {
        try (Saved saved = staged()) {
            clientsGoOn();
            long last = last(saved);
            PerNode<Hold> dead = PerNode.of(controls.nodes(), controls.processes()::kill);
            try {
                try {
                    onAll(node -> snapshots.putBack(saved, node, ahead));
                } finally {
                    Uninterrupted.run(dead::close);
                }
                Proof proof = proof(saved.position(), last, firstServed());
                return Healing.of(() -> proof, () -> {});
            } catch (FaultException e) {
                throw new HalfDoneException(e);
            }
        }
    }

    /**
     * Waits for all nodes and returns the revision, read as soon as the first is healthy because clients then resume
     * writing.
     */
    private long firstServed() {
        List<Node> silent = new ArrayList<>();
        OptionalLong position = OptionalLong.empty();
        for (Node node : controls.nodes()) {
            if (!Recovery.await(controls, node, SERVES_AGAIN)) {
                silent.add(node);
            } else if (position.isEmpty()) {
                position = OptionalLong.of(snapshots.position());
            }
        }
        if (!silent.isEmpty()) {
            throw new FaultException(
                    "the restore left " + Node.names(silent) + " unhealthy; see the node logs in the run directory");
        }
        return position.orElseThrow();
    }

    private Saved staged() {
        try {
            Saved saved = snapshots.save();
            try {
                onAll(node -> snapshots.stage(saved, node, ahead));
                return saved;
            } catch (FaultException e) {
                saved.close();
                throw e;
            }
        } catch (FaultException e) {
            throw new NotNowException(e);
        }
    }

    private long last(Saved saved) {
        long last;
        try {
            last = snapshots.position();
        } catch (FaultException e) {
            throw new NotNowException(e);
        }
        if (last <= saved.position()) {
            throw new NotNowException("nothing was written within " + age.toMillis() + " ms, so nothing could be lost");
        }
        return last;
    }

    private void onAll(Consumer<Node> deed) {
        PerNode.of(controls.nodes(), node -> {
            deed.accept(node);
            return () -> {}; // undoing is either impossible or unnecessary
        });
    }

    private void clientsGoOn() {
        if (!Polling.sleep(age)) {
            throw new FaultException("interrupted before the snapshot was restored nothing was changed");
        }
    }

    private Proof proof(long saved, long last, long now) {
        return new Proof(
                ahead == 0 ? now < last : now >= saved + ahead,
                String.format(
                        Locale.ROOT,
                        "restored all nodes from revision %,d to a snapshot at revision %,d; the revision is now %,d",
                        last,
                        saved,
                        now),
                Map.of("snapshot", saved, "before", last, "after", now));
    }
}
