package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.run.Incident;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunLines;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunRecorderTest {
    @Test
    void distinguishesAStalledRunFromOneThatWasOnlyStopped(@TempDir Path run) throws IOException {
        Files.createFile(run.resolve("history.jsonl"));
        assertThat(RunRecorder.hasUndecidedIncident(run)).isFalse();

        JsonLines.add(
                RunStore.open(run).incidentsFile(),
                RunLines.INCIDENTS.line(new Incident.Inconclusive(1, "node not ready", "n2 did not become ready")));

        assertThat(RunRecorder.hasUndecidedIncident(run)).isTrue();
    }
}
