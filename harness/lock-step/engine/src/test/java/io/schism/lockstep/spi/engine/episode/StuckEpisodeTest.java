package io.schism.lockstep.spi.engine.episode;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.lockstep.spi.engine.cluster.BusyLoops;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StuckEpisodeTest {
    private static final String WRITES = "write n1; write n1; write n1; read n1";

    private final EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1);

    @AfterEach
    void closePool() throws IOException {
        pool.close();
    }

    private Episode play(String flaw, String steps) throws IOException {
        pool.open(Optional.empty());
        return pool.runFresh(
                new ClusterShape(1, 0, false, Map.of("flaw", flaw)),
                Stepper.Script.of(
                        Stream.of(steps.split("; ")).map(ScheduleStep::parse).toList()));
    }

    @Test
    void endsWithTheStuckStepAndLeavesACleanWorkspace() throws IOException {
        Episode episode = play("restless", WRITES);

        assertThat(episode.result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(episode.steps()).hasSize(3);
        assertThat(episode.stuck().orElseThrow().describe()).startsWith("stuck in step 3: cannot step n1");
        assertThat(play("none", WRITES).result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void threadsThatNoTimeoutStopsAreABusyLoop() throws IOException {
        Episode episode = play("livelocked", WRITES);

        assertThat(episode.stuck()).isEmpty();
        assertThat(episode.violations()).containsExactly(new Occurrence(1, BusyLoops.ANOMALY));
    }

    @Test
    void threadsThatKeepLoggingAnErrorAreABusyLoopEvenIfATimeoutStopsThem() throws IOException {
        Episode episode = play("noisy_restless", WRITES);

        assertThat(episode.stuck()).isEmpty();
        assertThat(episode.violations()).containsExactly(new Occurrence(3, BusyLoops.ANOMALY));
    }

    @Test
    void keepsAnEarlierViolation() throws IOException {
        Episode episode = play("restless_amnesia", "write n1; crash n1; read n1; " + WRITES);

        assertThat(episode.stuck()).isPresent();
        assertThat(episode.violations()).map(Occurrence::step).contains(3);
    }
}
