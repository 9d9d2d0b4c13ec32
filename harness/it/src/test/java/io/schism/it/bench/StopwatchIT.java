package io.schism.it.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.it.bench.Measurement.Outcome;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopwatchIT {
    @ParameterizedTest
    @CsvSource({"exit 1, 60, DONE", "exit 0, 60, FAILED", "exit 2, 60, UNKNOWN", "exec sleep 600, 1, STOPPED"})
    void tellsHowCommandEnded(String script, int limitSeconds, Outcome outcome, @TempDir Path directory)
            throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of(Stopwatch.TIME)), "needs GNU time");
        Stopwatch stopwatch =
                new Stopwatch(directory, Duration.ofSeconds(limitSeconds), new PrintWriter(Writer.nullWriter()));

        Measurement measurement = stopwatch.time(new ProcessBuilder("sh", "-c", script), 1);

        assertThat(measurement.outcome()).isEqualTo(outcome);
        assertThat(measurement.megabytes()).isPositive();
    }
}
