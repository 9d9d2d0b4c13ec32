package io.schism.nemesis.internal.disk;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.ActiveDiskImpairment;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.DiskImpairment.SlowSync;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.spi.family.PerNode;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Kills nodes and discards their unsynced changes. A system that calls fsync before it acknowledges a write loses
 * nothing, even if all nodes fail at once.
 *
 * <h2>Phases</h2>
 * First, fsync is blocked on every target, which marks the moment of the failure. The kills are not simultaneous, so
 * otherwise one node could sync a write that an already dead node could not. The nodes are then killed, lose their
 * unsynced writes and stay dead for the hold time. Healing restarts them on the remaining data.
 *
 * <h2>Failure modes</h2>
 * The fault is verified once unsynced writes were discarded on every target, even if that was 0 bytes. The verification
 * also records when fsync was blocked.
 */
record PowerFailure(
        List<Node> nodes,
        Duration stall,
        double undoneShare,
        OptionalDouble tornAt,
        DiskControl disks,
        SharedProcesses processes)
        implements Fault {
    private static final Parameter<Duration> STALL =
            Parameter.duration("stall", "300ms", "how long fsync is blocked before the nodes are killed");
    private static final Parameter<Undo> UNDO = Parameter.choice(
            "undo",
            "random",
            "how many of the latest unsynced renames and removals are undone",
            List.of(Undo.values()),
            undo -> undo.name().toLowerCase(Locale.ROOT));

    private static final Parameter<Tear> TEAR = Parameter.choice(
            "tear",
            "auto",
            "whether the first sectors of each file's unsynced writes survive; `auto` is half of the time if the system repairs torn writes",
            List.of(Tear.values()),
            tear -> tear.name().toLowerCase(Locale.ROOT));

    /** An fsync delay long enough to block fsync until all targets have been killed. */
    private static final Duration BLOCKING_DELAY = Duration.ofMinutes(1);

    private enum Undo {
        NONE,
        RANDOM,
        ALL;

        double share(Random random) {
            return switch (this) {
                case NONE -> 0;
                case RANDOM -> random.nextBoolean() ? 1 : random.nextDouble();
                case ALL -> 1;
            };
        }
    }

    private enum Tear {
        AUTO,
        ON,
        OFF;

        OptionalDouble share(Controls controls, Random random) {
            boolean tears = this == AUTO ? controls.cluster().repairsTornWrites() && random.nextBoolean() : this == ON;
            return tears ? OptionalDouble.of(random.nextDouble()) : OptionalDouble.empty();
        }
    }

    static FaultFamily family() {
        return new FaultFamily(
                "power",
                "Simulates a power failure: the target is killed, and writes, renames and removals that were not synced are lost.",
                FaultVariant.of("Cuts the power of %s; unsynced writes are lost.")
                        .causes(Effect.LOSES_UNSYNCED, Effect.KILLS)
                        .verifiedBy("the number of unsynced bytes discarded on each node, which may be 0")
                        .needs(Control.DISKS, DiskControl::lossUnsupportedReason)
                        .parameters(STALL, UNDO, TEAR)
                        .forEachTarget((planned, nodes, controls, random) -> new PowerFailure(
                                nodes,
                                planned.get(STALL),
                                planned.get(UNDO).share(random),
                                planned.get(TEAR).share(controls, random),
                                controls.get(Control.DISKS),
                                controls.processes())),
                FaultFamily.Prerequisite.DISKS);
    }

    @Override
    public String name() {
        return "power failure of " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.down(nodes);
    }

    @Override
    public ActiveFault inject() {
        PerNode<ActiveDiskImpairment> stalled =
                PerNode.of(nodes, node -> disks.impair(node, new SlowSync(BLOCKING_DELAY)));
        long since = System.nanoTime();
        try {
            waitWithFsyncBlocked();
            PerNode<Hold> killHolds = PerNode.of(nodes, processes::kill);
            Map<Node, Loss> lost = new LinkedHashMap<>();
            int torn;
            try {
                torn = tornAt.isEmpty()
                        ? 0
                        : nodes.stream()
                                .mapToInt(node -> disks.tear(node, tornAt.getAsDouble()))
                                .sum();
                nodes.forEach(node -> lost.put(node, disks.loseUnsynced(node, undoneShare)));
            } catch (FaultException e) {
                FaultException.rollBack(e, () -> Uninterrupted.run(killHolds::close));
                throw e;
            }
            // The finally block below unblocks fsync. Healing closes "stalled" again, in case that attempt failed.
            return ActiveFault.of(() -> verify(lost, torn, since), () -> {
                stalled.close();
                killHolds.close();
            });
        } finally {
            Uninterrupted.run(stalled::close);
        }
    }

    /** Waits with fsync blocked, giving a node that does not wait for fsync time to acknowledge writes. */
    private void waitWithFsyncBlocked() {
        if (!Polling.sleep(stall)) {
            throw new FaultException("interrupted before the power failed");
        }
    }

    private Verification verify(Map<Node, Loss> lost, int torn, long stalledSince) {
        Map<String, Object> measurements = new LinkedHashMap<>();
        Map<String, List<String>> lostFiles = new LinkedHashMap<>();
        Map<String, List<String>> undone = new LinkedHashMap<>();
        lost.forEach((node, loss) -> {
            measurements.put(node.name(), loss.bytes());
            lostFiles.put(node.name(), List.copyOf(loss.files().keySet()));
            undone.put(node.name(), loss.undone());
        });
        measurements.put(Verification.LOST_FILES, lostFiles);
        measurements.put(Verification.UNDONE, undone);
        measurements.put(Verification.UNSYNCED_FOR, System.nanoTime() - stalledSince);
        String summary = lost.entrySet().stream()
                .map(entry ->
                        String.format(Locale.ROOT, "%,d on %s", entry.getValue().bytes(), entry.getKey()))
                .collect(Collectors.joining(", "));
        String files = lost.entrySet().stream()
                .filter(entry -> !entry.getValue().describe().isEmpty())
                .map(entry ->
                        "; " + entry.getKey() + " lost " + entry.getValue().describe())
                .collect(Collectors.joining());
        return new Verification(
                lost.size() == nodes.size(),
                "unsynced bytes lost: " + summary + files + (torn == 0 ? "" : "; torn files: " + torn),
                Collections.unmodifiableMap(measurements));
    }
}
