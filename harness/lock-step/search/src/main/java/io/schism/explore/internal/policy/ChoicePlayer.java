package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.episode.Stepper;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/**
 * Applies {@linkplain Choice choices} to a cluster, which no other class of this package can change. Not thread-safe.
 */
public final class ChoicePlayer {
    private final Stepper stepper;

    /** Creates a player for one episode. */
    public ChoicePlayer(Stepper stepper) {
        this.stepper = stepper;
    }

    /** Returns all that a policy sees of the cluster. */
    PolicyView view() {
        return new PolicyView(stepper);
    }

    /** Applies the steps of a choice, and returns its outcome. */
    boolean take(Choice choice) throws IOException {
        Deque<Function<Boolean, Choice>> pending = new ArrayDeque<>(List.of(_ -> choice));
        boolean outcome = false;
        while (!pending.isEmpty()) {
            switch (pending.pop().apply(outcome)) {
                case Choice.NoStep(boolean given) -> outcome = given;
                case Choice.OneStep(var step) -> outcome = stepper.apply(step).isPresent();
                case Choice.Continued(var first, var rest) -> {
                    pending.push(rest);
                    pending.push(_ -> first);
                }
                case Choice.ParkWhere(var choosers) -> stepper.parkWhere(choosers);
                case Choice.FailWhere(var chooser) -> stepper.failWhere(chooser);
                case Choice.AfterTransitions(var reaction) ->
                    stepper.transitions().listen((node, transition) -> take(reaction.apply(node, transition)));
                case Choice.SeedRequests(long seed) ->
                    stepper.application().orElseThrow().seed(seed);
            }
        }
        return outcome;
    }
}
