package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Takes the replicas of an application along the different ways of reaching a log index: as a leader or a follower,
 * through a restart, and through a snapshot that replaces a used state. Commands and queries come in between.
 */
final class ApplicationOperations extends WholeOperations {
    private static final int MAX_COMMANDS = 5;
    private static final int CATCH_UP_HEARTBEATS = 3;

    /** How often a command follows another at once, so that they are applied in one batch. */
    private final double batching = oneOf(0, 0.3, 0.8);

    private final double reads = oneOf(0.1, 0.6);

    ApplicationOperations(Stepper cluster, RandomGenerator random, Set<ExtraSteps> extras) {
        super(cluster, random, extras);
    }

    @Override
    void next() throws IOException {
        followUp(0.5);
        if (!hasLeader()) {
            elect();
            return;
        }
        sendCommands();
        switch (random.nextInt(8)) {
            case 0, 1 -> restart();
            case 2, 3 -> installSnapshot();
            case 4 -> act(StepKind.TRANSFER, leader());
            case 5 -> act(StepKind.COMPACT, anyOf(cluster.runningOrAll()).name());
            default -> {
                StepKind kind = drawKind();
                act(kind, drawNode(kind).name());
            }
        }
        heartbeat();
        if (chance(0.5)) {
            queryAll();
        }
    }

    private Node leader() {
        return anyNode(1, SteppedNode::leads).name();
    }

    private void sendCommands() throws IOException {
        for (int left = random.nextInt(MAX_COMMANDS); left >= 0; left--) {
            act(StepKind.WRITE, leader());
            if (left == 0 || !chance(batching)) {
                flow();
            }
            while (chance(reads)) {
                act(StepKind.READ, drawNode(StepKind.READ).name());
            }
        }
    }

    /** Lets a follower miss entries that its leader then discards. */
    private void installSnapshot() throws IOException {
        heartbeat();
        network.isolate(Set.of(anyNode(1, node -> !node.leads()).name()));
        sendCommands();
        act(StepKind.COMPACT, leader());
        network.delayAll();
        network.isolate(Set.of());
        for (int i = 0; i < CATCH_UP_HEARTBEATS; i++) {
            heartbeat();
        }
    }
}
