package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeExitsTest {
    private static List<Anomaly> anomaliesOfRestart(String flaw) throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            Episode episode = pool.runFresh(
                    new ClusterShape(1, 0, false, Map.of("flaw", flaw)),
                    Stepper.Script.of(List.of(ScheduleStep.parse("crash n1"))));
            return episode.violations().stream().map(Occurrence::anomaly).toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"unreadable_header", "unreadable_entry"})
    void namesAFailedRestartAfterItsRootCause(String flaw) throws IOException {
        assertThat(anomaliesOfRestart(flaw)).singleElement().satisfies(anomaly -> {
            SystemFailure.Signature signature = anomaly.signature().orElseThrow();
            assertThat(anomaly.systemFailure()).contains(SystemFailure.FAILED_RESTART);
            assertThat(signature.error()).endsWith(flaw + " at offset _");
            assertThat(signature.function()).endsWith("Server.start");
        });
        assertThat(anomaliesOfRestart("none")).isEmpty();
    }
}
