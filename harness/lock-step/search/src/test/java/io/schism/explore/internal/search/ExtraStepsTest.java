package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Evidence;
import io.schism.explore.RacyStore;
import io.schism.explore.internal.policy.ChoicePlayer;
import io.schism.explore.internal.policy.RandomEpisode;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExtraStepsTest {
    private final EpisodePool pool = new EpisodePool(new RacyStore(), Optional.empty(), 1);

    @BeforeEach
    void open() throws IOException {
        pool.open(Optional.of(pool.servers(Map.of())));
    }

    @AfterEach
    void close() throws IOException {
        pool.close();
    }

    private Episode play(String flaw, String steps) throws IOException {
        return pool.run(
                        new ClusterShape(1, 0, true, Map.of("flaw", flaw)),
                        Stepper.Script.of(Stream.of(steps.split("; "))
                                .map(ScheduleStep::parse)
                                .toList()),
                        () -> true)
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "overwrite, write n1; crash-at n1 write; write n1; start n1; heal",
        "recovery, write n1; stop n1; crash-at n1 any skip=1; start n1; heal",
        "rename, write n1; power n1 undo=100; heal",
        "race, park n1 RacyStore$Racer.write:lock (Shifted.java:1); write n1; write n1; unpark n1; heal",
        "race, park n1 RacyStore$Racer.write:lock skip=1; write n1; write n1; write n1; heal",
        "deadlock, park n1 RacyStore$Racer.write:synchronized; write n1; read n1; unpark n1"
    })
    void exposesASeededBugThatTheControlLacks(String flaw, String steps) throws IOException {
        assertThat(play(flaw, steps).failures()).isNotEmpty();
        Episode control = play("none", steps);
        assertThat(control.failures()).isEmpty();
        assertThat(control.steps()).hasSameSizeAs(steps.split("; "));
    }

    @Test
    void aStoppedNodeTakesNoInput() throws IOException {
        assertThat(play("none", "start n1; stop n1; write n1; tick n1; stop n1; start n1")
                        .steps())
                .map(ScheduleStep::toString)
                .containsExactly("stop n1", "start n1");
    }

    @Test
    void parksAtAVolatileFieldAndShowsItsLine() throws IOException {
        Episode episode = play("none", "park n1 RacyStore$Racer.write:commands#3; write n1; unpark n1");
        assertThat(episode.lines())
                .map(line -> line.reaction().orElseThrow())
                .containsExactly("nothing", "parks at RacyStore$Racer.write:commands#3", "write 1 succeeds");
        assertThat(episode.milestones().get(0).clause()).containsPattern("RacyStore.java:\\d+");
    }

    @Test
    void reportsADeadlockWithBothStacks() throws IOException {
        Episode episode = play("deadlock", "park n1 RacyStore$Racer.write:synchronized; write n1; read n1; unpark n1");
        Evidence evidence = episode.result().allEvidence().findFirst().orElseThrow();
        assertThat(evidence.anomaly().id()).isEqualTo("deadlock (RacyStore$Racer.read and RacyStore$Racer.write)");
        assertThat(evidence.explanation()).contains("Racer.read(RacyStore.java:", "Racer.write(RacyStore.java:");
    }

    @ParameterizedTest
    @CsvSource({"writer", "reference", "print-writer", "print-stream", "formatter", "copy", "copy-file", "temporary"})
    void losesAnUnsyncedFileHoweverItWasWritten(String way) throws IOException {
        assertThat(play("unsynced-" + way, "write n1; power n1; heal").failures())
                .isNotEmpty();
        assertThat(play("synced-" + way, "write n1; power n1 undo=100; heal").failures())
                .isEmpty();
        assertThat(pool.unmodeledFile()).isEmpty();
    }

    @Test
    void keepsAndNamesAFileThatBypassesTheDiskModel() throws IOException {
        assertThat(play("bypass", "write n1; power n1 undo=100; heal").failures())
                .isEmpty();
        assertThat(pool.unmodeledFile()).contains("state");
    }

    @ParameterizedTest
    @CsvSource({"race, PREEMPTION, PARK", "overwrite, CRASH_POINTS, CRASH_AT"})
    void aSearchRecordsItsChoicesSoThatTheyReplayAndShrink(String flaw, ExtraSteps extra, StepKind needed)
            throws IOException {
        AtomicInteger episodes = new AtomicInteger();
        Hit hit = null;
        while (hit == null) {
            assertThat(episodes.incrementAndGet()).isLessThan(2_000);
            Episode episode = pool.run(
                            new ClusterShape(1, 0, extra == ExtraSteps.CRASH_POINTS, Map.of("flaw", flaw)),
                            cluster -> new RandomEpisode(Set.of(extra))
                                    .play(new ChoicePlayer(cluster), new SplittableRandom(episodes.get()), 30),
                            () -> true)
                    .orElseThrow();
            if (!episode.failures().isEmpty()
                    && episode.steps().stream()
                            .noneMatch(step -> step.kind() == StepKind.HOLD_SYNC || step.kind() == StepKind.FAIL_AT)) {
                hit = new Hit(episode, episode.failures().get(0));
            }
        }

        Episode found = hit.episode();
        assertThat(pool.runFresh(found.shape(), Stepper.Script.of(found.steps()))
                        .lines())
                .isEqualTo(found.lines());
        assertThat(ScheduleShrinker.shrink(pool, hit, () -> true).steps())
                .hasSizeLessThan(12)
                .anyMatch(step -> step.kind() == needed);
    }
}
