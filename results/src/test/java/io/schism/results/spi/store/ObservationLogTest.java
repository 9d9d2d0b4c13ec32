package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.spi.replica.Observation;
import io.schism.checkers.spi.replica.Observation.AppliedRevision;
import io.schism.checkers.spi.replica.Observation.NoResponse;
import io.schism.checkers.spi.replica.Observation.Query;
import io.schism.checkers.spi.replica.Observation.StateHash;
import io.schism.checkers.spi.replica.Observation.Status;
import io.schism.checkers.spi.replica.Observation.Timing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObservationLogTest {
    private static final Timing OCCASION = new Timing(5, 7, true);
    private static final List<Observation> OBSERVATIONS = List.of(
            new Status("n1", OCCASION, true, true, 3, "n1", "n1", 100, 99),
            new Status("n2", OCCASION, false, false, 3, null, null, 100, 100),
            new StateHash("n3", OCCASION, 100, 0, -42),
            new NoResponse("n1", OCCASION, Query.HASH, "\"cut\"\noff"),
            new Observation.MemberList("n1", OCCASION, List.of("a1", "b2"), List.of("c3")),
            new AppliedRevision("n1", OCCASION, 2310, 1174));

    @TempDir
    private Path directory;

    @Test
    void roundTripsAndSkipsTruncatedLastLine() throws IOException {
        Path file = writeLog();
        Files.writeString(file, "{\"time\":5,\"ans", StandardOpenOption.APPEND);

        assertThat(ObservationLog.read(file)).isEqualTo(OBSERVATIONS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"time\":5,\"ans",
                "{}",
                "[]",
                "null",
                "{\"type\":\"hash\",\"time\":5,\"responseTime\":7,\"atRest\":true,\"node\":\"n1\",\"revision\":1,\"base\":0}",
                "{\"type\":\"revision\",\"responseTime\":7,\"atRest\":true,\"node\":\"n1\",\"applied\":1,\"revision\":0}",
                "{\"type\":\"revision\",\"time\":5,\"responseTime\":7,\"atRest\":true,\"node\":\"n1\",\"applied\":null,\"revision\":0}",
                "{\"type\":\"nonsense\",\"time\":5,\"responseTime\":7,\"atRest\":true,\"node\":\"n1\"}"
            })
    void reportsLineNumberWhenLineIsMalformed(String damaged) throws IOException {
        Path file = writeLog();
        Files.writeString(file, damaged + "\n{}\n", StandardOpenOption.APPEND);

        assertThatThrownBy(() -> ObservationLog.read(file))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageContaining("replicas.jsonl, line 7: ")
                .hasMessageNotContaining("\n");
    }

    private Path writeLog() {
        Path file = directory.resolve("replicas.jsonl");
        try (JsonLines log = new JsonLines(file)) {
            OBSERVATIONS.stream().map(RunLines.REPLICAS::line).forEach(log::append);
        }
        return file;
    }
}
