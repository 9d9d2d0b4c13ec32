package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.linux.Requires;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs etcd under a wrapper script that simulates one crash once the workload has begun. */
@Timeout(300)
class CrashIT {
    private static final String WRAPPER = """
        #!/bin/sh
        case "$*" in *%s*) ;; *) exec etcd "$@" ;; esac
        mkdir "$0.once" 2>/dev/null || exec etcd "$@"
        etcd "$@" &
        until [ -e "$0.crash" ]; do sleep 0.1; done
        kill -KILL $!
        wait
        echo "panic: simulated failure 42"
        exit 2
        """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "--initial-cluster; false; crash (panic: simulated failure _)",
                "grpc-proxy; true; crash (gRPC proxy, panic: simulated failure _)"
            })
    void aCrashFailsTheRunFast(String argument, boolean proxied, String anomaly) throws IOException {
        Requires.etcd();
        Path wrapper = Files.writeString(directory.resolve("etcd"), WRAPPER.formatted(argument));
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();
        RunOptions options = RunConfiguration.builder()
                .system("etcd")
                .program(wrapper.toString())
                .settings(proxied ? Map.of("proxy", "grpc") : Map.of())
                .nodes(1)
                .rate(20)
                .faults("none")
                .timeLimit(Duration.ofMinutes(1))
                .runs(directory.resolve("runs"));
        options.failFastByDefault();
        TestRun run = new TestRun(options.build(), line -> {
            if (line.startsWith("running")) {
                directory.resolve("etcd.crash").toFile().mkdir();
            }
        });

        RunOutcome outcome = run.execute();

        assertThat(run.failedFast()).isTrue();
        assertThat(Failure.in(outcome.combined()))
                .extracting(found -> found.anomaly().id())
                .containsExactly(anomaly);
        assertThat(outcome.directory().resolve("verdict.json"))
                .content(StandardCharsets.UTF_8)
                .contains("\"systemFailure\" : \"crash\"");
        assertThat(outcome.directory().resolve("report.html"))
                .content(StandardCharsets.UTF_8)
                .contains("System failure: Crash");
    }
}
