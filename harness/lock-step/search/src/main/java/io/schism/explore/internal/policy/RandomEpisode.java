package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.workloads.spi.RequestSource.Family;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Draws a {@link Policy}, and takes its choices between those of the clients. Immutable.
 *
 * @param steps the kinds of step that every episode takes
 * @param requests the families of store requests to send most often; if it is empty, each episode draws one
 */
public record RandomEpisode(Set<ExtraSteps> extras, Set<StepKind> steps, Set<Family> requests) {
    private static final List<Function<Moves, Policy>> OF_SYSTEMS =
            List.of(SingleSteps::new, WholeOperations::new, Rounds::new, Rounds::new);
    private static final List<Function<Moves, Policy>> OF_APPLICATIONS = List.of(
            SingleSteps::new,
            Rounds::new,
            ApplicationOperations::new,
            ApplicationOperations::new,
            ApplicationOperations::new,
            ApplicationOperations::new);
    private static final List<StepKind> ADMINISTRATION =
            List.of(StepKind.TRANSFER, StepKind.ADD_VOTER, StepKind.ADD_LEARNER);

    /** Creates episodes that draw what they concentrate on. */
    public RandomEpisode(Set<ExtraSteps> extras) {
        this(extras, Set.of(), Set.of());
    }

    /** Takes random steps until the episode has the given length, and then heals the cluster. */
    public void play(ChoicePlayer player, RandomGenerator random, int length) throws IOException {
        PolicyView cluster = player.view();
        Dice dice = new Dice(cluster, random);
        player.take(dice.seedRequests());
        Function<Moves, Policy> drawn = dice.anyOf(cluster.runsApplication() ? OF_APPLICATIONS : OF_SYSTEMS);
        Moves moves = new Moves(dice, extras);
        Policy policy = drawn.apply(moves);
        moves.weights.include(steps);
        Optional<StoreTraffic> traffic = cluster.store().map(store -> new StoreTraffic(moves, store, requests));
        FirstRequests first = new FirstRequests(moves, traffic);
        player.take(moves.setTraps());
        player.take(new Choice.AfterTransitions(first::after));
        // Steps that do not apply are not counted, so bound the attempts too.
        for (int i = 0; i < 2 * length && cluster.length() < length && !cluster.ended(); i++) {
            if (traffic.isPresent() && (i == 0 || !(policy instanceof SingleSteps) || dice.chance(0.1))) {
                player.take(traffic.get().next(length));
            }
            player.take(policy.next());
        }
        player.take(new Choice.AfterTransitions((node, transition) -> Choice.none()));
        player.take(finish(moves, first));
    }

    /** A check can repair what the next would find, and takes time, so an episode has only some of them. */
    private static Choice finish(Moves moves, FirstRequests first) {
        PolicyView cluster = moves.cluster;
        Dice dice = moves.dice;
        return Choice.when(cluster.store().isPresent() || dice.chance(0.5), () -> Choice.of(StepKind.SETTLE))
                .thenIf(
                        () -> dice.chance(0.25),
                        () -> (dice.chance(0.3) ? Choice.of(StepKind.HEAL) : Choice.none())
                                .then(() -> restartAll(dice)))
                .then(first::serve)
                .thenIf(
                        () -> cluster.membership().owesAdministration() && dice.chance(0.4),
                        () -> Choice.of(ScheduleStep.of(StepKind.ADMINISTER)
                                .with(dice.anyOf(ADMINISTRATION).id())))
                .then(moves::heal)
                .thenIf(cluster::runsApplication, moves::queryAll);
    }

    /** Restarts every node before any can help another, and reads before the next write. */
    private static Choice restartAll(Dice dice) {
        StepKind kind = dice.anyOf(Moves.RESTARTS);
        double snapshots = dice.oneOf(0, 0.5, 1);
        Function<SteppedNode, Choice> restart =
                node -> Choice.when(dice.chance(snapshots), () -> Choice.of(StepKind.COMPACT, node.name()))
                        .then(() -> Choice.of(kind, node.name()))
                        .orElse(() -> Choice.of(StepKind.CRASH, node.name()));
        return Choice.forEach(dice.cluster().running(), restart).then(() -> Choice.of(StepKind.SETTLE));
    }
}
