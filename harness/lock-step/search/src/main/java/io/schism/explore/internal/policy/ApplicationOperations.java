package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.schedule.StepKind;
import java.util.Set;

/**
 * Takes the replicas of an application along the different ways of reaching a log index: as a leader or a follower,
 * through a restart, and through a snapshot that replaces a used state. Commands and queries come in between.
 */
final class ApplicationOperations extends WholeOperations {
    private static final int MAX_COMMANDS = 5;
    private static final int CATCH_UP_HEARTBEATS = 3;

    /** How often a command follows another at once, so that they are applied in one batch. */
    private final double batching = dice.oneOf(0, 0.3, 0.8);

    private final double reads = dice.oneOf(0.1, 0.6);

    ApplicationOperations(Moves moves) {
        super(moves);
    }

    @Override
    Choice nextOperation() {
        return sendCommands().then(this::disrupt).then(this::heartbeat).thenIf(() -> dice.chance(0.5), moves::queryAll);
    }

    private Choice disrupt() {
        return switch (dice.random().nextInt(8)) {
            case 0, 1 -> restart();
            case 2, 3 -> installSnapshot();
            case 4 -> moves.act(StepKind.TRANSFER, leader());
            case 5 ->
                moves.act(StepKind.COMPACT, dice.anyOf(cluster.runningOrAll()).name());
            default -> actAnywhere(moves.drawKind());
        };
    }

    private Choice actAnywhere(StepKind kind) {
        return moves.act(kind, moves.drawNode(kind).name());
    }

    private Choice sendCommands() {
        return Choice.times(dice.random().nextInt(MAX_COMMANDS), () -> sendCommand(false))
                .then(() -> sendCommand(true));
    }

    private Choice sendCommand(boolean last) {
        return moves.act(StepKind.WRITE, leader())
                .thenIf(() -> last || !dice.chance(batching), this::flow)
                .thenWhile(() -> dice.chance(reads), () -> actAnywhere(StepKind.READ));
    }

    /** Lets a follower miss entries that its leader then discards. */
    private Choice installSnapshot() {
        return heartbeat()
                .thenRun(() -> network.isolate(
                        Set.of(dice.anyNode(1, node -> !node.leads()).name())))
                .then(this::sendCommands)
                .then(() -> moves.act(StepKind.COMPACT, leader()))
                .thenRun(network::delayAll)
                .thenRun(() -> network.isolate(Set.of()))
                .then(() -> Choice.times(CATCH_UP_HEARTBEATS, this::heartbeat));
    }
}
