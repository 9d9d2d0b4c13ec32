package io.schism.explore.internal.policy;

import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Adds {@link ExtraSteps#OUTAGES} and {@link ExtraSteps#CRASH_POINTS} to some episodes. Not thread-safe. */
final class RandomOutages {
    /** These tear no small write. An application is not to blame if its library cannot repair a torn log. */
    private static final List<String> APPLICATION_POWER_CUTS =
            List.of("pages=1", "undo=50", "undo=100", "rewind=50", "rewind=100", "zeros=0");

    /** Sets up the crash points. */
    final Choice traps;

    private final PolicyView cluster;
    private final Dice dice;
    private final RandomNetwork network;
    private final double outages;
    private final double crashPoints;
    private final EvenSampler breaks;

    /** The kind of the message that each link delivered last. */
    private final Map<List<Node>, String> delivered = new HashMap<>();

    private boolean owesCatchUp;
    private boolean undoesDirectoryChanges;

    RandomOutages(Dice dice, RandomNetwork network, Set<ExtraSteps> extras) {
        this.dice = dice;
        this.network = network;
        cluster = dice.cluster();
        outages = extras.contains(ExtraSteps.OUTAGES) ? dice.oneOf(0, 0, 0, 0.3) : 0;
        crashPoints =
                extras.contains(ExtraSteps.CRASH_POINTS) && cluster.shape().disks() ? dice.oneOf(0, 0.06, 0.2) : 0;
        double breakRate = extras.contains(ExtraSteps.OUTAGES) ? dice.oneOf(0, 0, 0.7) : 0;
        breaks = new EvenSampler(breakRate > 0 ? dice.random().nextLong() : 0, breakRate);
        owesCatchUp = (crashPoints > 0 || breakRate > 0) && !cluster.runsApplication() && dice.chance(0.5);
        traps = crashPoints > 0 ? fileFaults() : Choice.none();
    }

    private Choice fileFaults() {
        double errorShare = cluster.runsApplication() ? 0 : dice.oneOf(0, 0, 0.7);
        EvenSampler crashes = new EvenSampler(dice.random().nextLong(), crashPoints * (1 - errorShare));
        EvenSampler errors = new EvenSampler(dice.random().nextLong(), crashPoints * errorShare);
        return new Choice.FailWhere(site -> {
            String kind = site.stage() + " " + site.file() + " " + site.calls();
            if (crashes.selects(kind)) {
                return Optional.of(StepKind.CRASH_AT);
            }
            return errors.selects(kind) ? Optional.of(StepKind.FAIL_AT) : Optional.empty();
        });
    }

    /**
     * Returns the step that delivers a message, or sometimes one that breaks its connection. A message that continues a
     * series, such as the second chunk of a snapshot, is a kind of its own.
     */
    ScheduleStep deliveryOf(Held held) {
        ScheduleStep delivery = cluster.messages().stepFor(held);
        String kind = delivery.argument();
        boolean continues = kind.equals(delivered.put(delivery.nodes(), kind));
        return breaks.selects(continues ? "next " + kind : kind) ? delivery.as(StepKind.BREAK) : delivery;
    }

    /** Lets every later power failure undo the renames and removals that have not been synced. */
    void undoDirectoryChanges() {
        undoesDirectoryChanges = true;
    }

    /** Returns a power failure. In an episode with crash points, it draws the state of the disk too. */
    ScheduleStep powerFailure(Node node) {
        ScheduleStep plain = ScheduleStep.of(StepKind.POWER, node);
        if (undoesDirectoryChanges) {
            return plain.with(new PowerCut(PowerCut.Kind.UNDO, 100).toString());
        } else if (crashPoints == 0 || dice.chance(0.15)) {
            return plain;
        } else if (cluster.runsApplication()) {
            return plain.with(dice.anyOf(APPLICATION_POWER_CUTS));
        }
        PowerCut.Kind kind = dice.anyOf(List.of(PowerCut.Kind.values()));
        int amount = switch (kind) {
            case UNDO, REWIND -> dice.chance(0.5) ? 100 : dice.random().nextInt(100);
            case PAGES -> dice.random().nextInt(1, 3);
            case TEAR, ZEROS -> dice.chance(0.3) ? 0 : dice.random().nextInt(101);
            case SCATTER -> dice.random().nextInt(1_000);
        };
        return plain.with(new PowerCut(kind, amount).toString());
    }

    /** Ends each outage with a probability, and begins new ones in proportion to it. */
    Choice next(double probability) {
        return Choice.forEach(
                        cluster.stopped(),
                        node -> Choice.when(
                                dice.chance(cluster.stopped().size() > 1 ? 2 * probability : probability),
                                () -> restart(node)))
                .then(() -> Choice.forEach(cluster.running(), node -> cutPowerIfImpaired(node, probability)))
                .then(() -> Choice.forEach(
                        cluster.messages().cutLinks(),
                        link -> Choice.when(
                                dice.chance(probability),
                                () -> Choice.of(StepKind.HEAL_LINK, link.get(0), link.get(1)))))
                .thenIf(() -> outages > 0 && dice.chance(outages * probability), this::beginOutage);
    }

    /** A node that goes on after an I/O error gets more time, in which it can act on what it has not stored. */
    private Choice cutPowerIfImpaired(SteppedNode node, double probability) {
        return node.impaired() && dice.chance(probability / 3)
                ? Choice.of(StepKind.READ, node.name()).then(() -> Choice.of(powerFailure(node.name())))
                : Choice.none();
    }

    /** Draws whether a follower is now to catch up by a snapshot, because faults rarely meet one otherwise. */
    boolean beginsCatchUp(double probability) {
        boolean begins = owesCatchUp && cluster.running().size() > 2 && network.hasLeader() && dice.chance(probability);
        owesCatchUp &= !begins;
        return begins;
    }

    private Choice beginOutage() {
        Optional<ScheduleStep> delivery = network.draw(held -> true).map(cluster.messages()::stepFor);
        StepKind kind = dice.anyOf(List.of(StepKind.STOP, StepKind.CUT, StepKind.DROP));
        if (kind == StepKind.STOP || delivery.isEmpty()) {
            return Choice.of(StepKind.STOP, dice.anyOf(cluster.runningOrAll()).name());
        }
        return Choice.of(
                kind == StepKind.CUT
                        ? new ScheduleStep(kind, delivery.get().nodes(), "", 0)
                        : delivery.get().as(kind));
    }

    /** Starts a node that has stopped. */
    Choice restart(Node node) {
        return crashPoints > 0 && dice.chance(0.7) ? Choice.of(powerFailure(node)) : Choice.of(StepKind.START, node);
    }
}
