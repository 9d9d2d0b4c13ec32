package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Chooses the steps of one episode at random. It reads the cluster, returns its choice, and changes nothing. No policy
 * describes a particular bug. Not thread-safe.
 */
abstract class Policy {
    private static final int MAX_MISSED_WRITES = 8;
    private static final int CATCH_UP_HEARTBEATS = 4;

    private static final List<StepKind> ENDS_OF_HOLD =
            List.of(StepKind.SYNC, StepKind.SYNC, StepKind.POWER, StepKind.CRASH);

    final PolicyView cluster;
    final Dice dice;
    final RandomNetwork network;
    final Moves moves;

    Policy(Moves moves) {
        this.moves = moves;
        cluster = moves.cluster;
        dice = moves.dice;
        network = moves.network;
    }

    /** Returns the next step, or the next few. */
    abstract Choice next();

    /** Sometimes ends or begins an outage, starts a new member, or ends the hold of a sync with a crash or without. */
    final Choice followUp(double probability) {
        return moves.outages
                .next(probability)
                .thenIf(() -> moves.outages.beginsCatchUp(probability / 2), this::catchUp)
                .then(() -> Choice.forEach(
                        cluster.joining(),
                        node -> dice.chance(probability) ? moves.step(StepKind.JOIN, node) : Choice.none()))
                .then(() -> Choice.forEach(
                        cluster.running(),
                        node -> node.holdsSyncs() && dice.chance(probability)
                                ? moves.step(dice.anyOf(ENDS_OF_HOLD), node.name())
                                : Choice.none()));
    }

    /** Lets a follower miss entries that the leader then compacts. */
    private Choice catchUp() {
        Node leader = dice.anyNode(1, SteppedNode::leads).name();
        Node follower = dice.anyNode(1, node -> !node.name().equals(leader)).name();
        Supplier<Choice> write = () -> moves.act(dice.chance(0.2) ? StepKind.WRITE_LARGE : StepKind.WRITE, leader)
                .then(moves::deliverPromptly);
        Supplier<Choice> heartbeat = () -> Choice.forEach(cluster.stopped(), moves.outages::restart)
                .then(() -> moves.step(StepKind.TICK, leader))
                .then(moves::deliverPromptly);
        network.isolate(Set.of());
        return Choice.of(StepKind.CUT, leader, follower)
                .then(() -> Choice.times(dice.random().nextInt(MAX_MISSED_WRITES / 2, MAX_MISSED_WRITES + 1), write))
                .then(() -> moves.step(StepKind.COMPACT, leader))
                .then(() -> Choice.of(StepKind.HEAL_LINK, leader, follower))
                .then(() -> Choice.times(CATCH_UP_HEARTBEATS, heartbeat));
    }
}
