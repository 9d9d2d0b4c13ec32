package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Chooses steps in sequential code, which reads better than a {@link Policy} if their order is fixed. It hands each
 * choice to the player instead of returning it. Single-use.
 */
abstract class SequentialScript {
    final PolicyView cluster;
    final Dice dice;
    final Moves moves;

    private final ChoicePlayer player;

    SequentialScript(ChoicePlayer player, RandomGenerator random) {
        this.player = player;
        cluster = player.view();
        dice = new Dice(cluster, random);
        moves = new Moves(dice, Set.of());
    }

    /** Returns the outcome of a choice, once the player has taken it. */
    final boolean take(Choice choice) throws IOException {
        return player.take(choice);
    }

    /** Takes a step alone, and returns whether it has applied. */
    final boolean take(ScheduleStep step) throws IOException {
        return take(Choice.of(step));
    }

    final void settle() throws IOException {
        take(Choice.of(StepKind.SETTLE));
    }
}
