package io.schism.explore.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.RacyStore;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RaceScenariosTest {
    private static final int SEEDS = 6;

    private final EpisodePool pool = new EpisodePool(new RacyStore(), Optional.empty(), 1);

    @BeforeEach
    void open() throws IOException {
        pool.open(Optional.empty());
    }

    @AfterEach
    void close() throws IOException {
        pool.close();
    }

    @Test
    void findsARaceInAChangedMethodThatTheControlLacks() throws IOException {
        Episode found = play("race", "write").stream()
                .filter(episode -> !episode.failures().isEmpty())
                .findFirst()
                .orElseThrow();

        assertThat(pool.runFresh(found.shape(), Stepper.Script.of(found.steps()))
                        .lines())
                .isEqualTo(found.lines());
        assertThat(play("none", "write")).allMatch(episode -> episode.failures().isEmpty());
    }

    @Test
    void parksNoThreadOutsideTheChange() throws IOException {
        assertThat(play("race", "absent")).flatMap(Episode::steps).noneMatch(step -> step.kind() == StepKind.PARK);
    }

    /** A random policy resumes threads by their sites, often before they have met another operation. */
    @Test
    void leavesNoParkedThreadToTheRandomPolicy() throws IOException {
        assertThat(play("none", "write"))
                .flatMap(Episode::steps)
                .filteredOn(step -> step.kind() == StepKind.UNPARK)
                .isNotEmpty()
                .allMatch(step -> step.argument().isEmpty());
    }

    private List<Episode> play(String flaw, String method) throws IOException {
        LockStepScenario scenario =
                LockStepScenario.ofRaces(OptionalInt.of(1), Set.of(new SourceFunction("explore/RacyStore", method)));
        List<Episode> episodes = new ArrayList<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            episodes.add(pool.run(
                            new ClusterShape(1, 0, false, Map.of("flaw", flaw)),
                            cluster -> scenario.play(new ChoicePlayer(cluster), random, false),
                            () -> true)
                    .orElseThrow());
        }
        return episodes;
    }
}
