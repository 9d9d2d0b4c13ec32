package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScheduleShrinkerTest {
    private final EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 2);
    private Hit lostWrite;

    @BeforeEach
    void loseAWrite() throws IOException {
        pool.open(Optional.empty());
        List<ScheduleStep> steps = Stream.of(
                        "tick crash read write-large pause write wait crash tick crash read write tick".split(" "))
                .map(kind -> ScheduleStep.parse(kind + " n1"))
                .toList();
        Episode episode =
                pool.runFresh(new ClusterShape(1, 0, false, Map.of("flaw", "amnesia")), Stepper.Script.of(steps));
        lostWrite = new Hit(episode, episode.failures().get(0));
    }

    @AfterEach
    void closePool() throws IOException {
        pool.close();
    }

    @Test
    void keepsOnlyTheStepsThatTheFailureNeeds() throws IOException {
        Hit shrunk = ScheduleShrinker.shrink(pool, lostWrite, () -> true);

        assertThat(shrunk.episode().steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "crash n1", "read n1");
        assertThat(shrunk.failure().anomaly()).isEqualTo(lostWrite.failure().anomaly());
    }

    @Test
    void returnsTheOriginalWhenThereIsNoTime() throws IOException {
        assertThat(ScheduleShrinker.shrink(pool, lostWrite, () -> false)).isSameAs(lostWrite);
    }

    @Test
    void keepsAStepOfAFailureThatNeedsNone() throws IOException {
        // The second step does not apply without the first.
        Episode episode = pool.runFresh(
                lostWrite.episode().shape(),
                Stepper.Script.of(List.of(ScheduleStep.parse("stop n1"), ScheduleStep.parse("start n1"))));
        ScheduleShrinker.Goal always = trial ->
                Optional.of(new Hit(trial, lostWrite.failure(), trial.steps().size()));

        Hit shrunk = ScheduleShrinker.shrink(pool, always.in(episode).orElseThrow(), always, () -> true);

        assertThat(shrunk.episode().steps()).isNotEmpty();
    }
}
