package io.schism.explore.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ChoicePlayerTest {
    @Test
    void aContinuationSeesTheEffectOfTheStepsBeforeIt() throws IOException {
        assertThat(play(cluster -> Choice.repeat(() -> step("write n1"), () -> cluster.length() < 2)))
                .containsExactly("write n1", "write n1");
    }

    @Test
    void theOutcomeOfAStepIsWhetherItHasApplied() throws IOException {
        assertThat(play(cluster ->
                        step("write n2").orElse(() -> step("read n1")).orElse(() -> step("crash n1"))))
                .containsExactly("read n1");
    }

    @Test
    void aReactionComesBetweenItsTransitionAndTheNextStep() throws IOException {
        Choice reads = new Choice.AfterTransitions((node, transition) -> step("read n1"));

        assertThat(play(cluster -> reads.then(() -> step("crash n1")).then(() -> step("write n1"))))
                .containsSubsequence("crash n1", "read n1", "write n1");
    }

    @Test
    void aLongLoopNeedsNoStack() throws IOException {
        AtomicInteger rounds = new AtomicInteger();

        play(cluster -> Choice.times(100_000, () -> Choice.none().thenRun(rounds::incrementAndGet)));

        assertThat(rounds).hasValue(100_000);
    }

    private static Choice step(String text) {
        return Choice.of(ScheduleStep.parse(text));
    }

    private static List<String> play(Function<PolicyView, Choice> policy) throws IOException {
        Stepper.Script script = cluster -> {
            ChoicePlayer player = new ChoicePlayer(cluster);
            player.take(policy.apply(player.view()));
        };
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            return pool.run(new ClusterShape(1, 0, false, Map.of()), script, () -> true).orElseThrow().steps().stream()
                    .map(ScheduleStep::toString)
                    .toList();
        }
    }
}
