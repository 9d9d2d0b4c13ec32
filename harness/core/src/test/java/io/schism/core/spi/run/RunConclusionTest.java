package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent.ReplicaObserved;
import io.schism.checkers.CheckResult;
import io.schism.checkers.spi.replica.Observation;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunConclusionTest {
    @ParameterizedTest
    @CsvSource({"7, false", "8, true"})
    void comparesTheReplicasWithoutReadingTheirFile(long secondHash, boolean diverged, @TempDir Path runs)
            throws IOException {
        RunDirectory directory = RunStore.at(runs).create(ScriptedRun.INFO);
        CheckResult result;
        try (ScriptedRun run = new ScriptedRun(directory, () -> 0)) {
            run.events.publish(hash("n1", 7));
            run.events.publish(hash("n2", secondHash));
            Files.delete(directory.replicasFile());
            run.compareReplicas();
            result = run.conclude().combined();
        }

        assertThat(result.parts()).map(CheckResult::checker).contains("replica-consistency");
        assertThat(result.allEvidence().map(found -> found.anomaly().id()).anyMatch("replicas-diverged"::equals))
                .isEqualTo(diverged);
    }

    private static ReplicaObserved hash(String node, long hash) {
        return new ReplicaObserved(new Observation.StateHash(node, new Observation.Timing(0, 0, true), 5, 0, hash));
    }
}
