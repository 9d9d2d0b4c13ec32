package io.schism.tune.internal.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.spi.text.Decompression;
import io.schism.core.spi.plugin.Plugins;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.input.InputFiles;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.Observations;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Damages logs and metrics at random. Each must be diagnosed, or refused in one line. */
class DamagedInputPropertyTest {
    private static final Path INPUTS = Path.of("src/test/resources/tuning/inputs");
    private static final Map<String, TimeoutModel> SYSTEMS = Conditions.tunableSystems(Plugins.installed());
    private static final int SEEDS = 100;
    private static final List<String> INSERTIONS = List.of(
            "",
            "\n",
            "\r",
            "\0",
            "\377",
            "\033[0m",
            "\"",
            "\\",
            "{",
            "}",
            "[",
            "]",
            ",",
            "-",
            "e300",
            "NaN",
            "9".repeat(20));

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "colored-prefixes.log, true",
        "loki-response.json, true",
        "grafana-csv-export.csv, true",
        "churn.prom, false",
        "federated-metrics.prom, false",
        "one-range-query-per-day, false"
    })
    void diagnosesOrRefuses(String sample, boolean log) throws IOException {
        Path source = InputFiles.find(List.of(INPUTS.resolve(sample))).get(0);
        String clean = new String(
                Decompression.open(new ByteArrayInputStream(Files.readAllBytes(source)), sample)
                        .readAllBytes(),
                ISO_8859_1);
        int diagnosed = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Path file = Files.writeString(directory.resolve("input"), damaged(clean, new Random(seed)), ISO_8859_1);
            try {
                assertThat(Health.of(read(file, log)).lines())
                        .as("seed %d", seed)
                        .isNotEmpty();
                diagnosed++;
            } catch (IOException refused) {
                assertThat(refused.getMessage())
                        .as("seed %d", seed)
                        .hasLineCount(1)
                        .contains("; ");
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(diagnosed).isPositive();
    }

    private static String damaged(String clean, Random random) {
        StringBuilder text = new StringBuilder(clean);
        for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
            int at = random.nextInt(text.length());
            text.replace(at, at + random.nextInt(4), INSERTIONS.get(random.nextInt(INSERTIONS.size())));
        }
        return text.toString();
    }

    private static Observations read(Path file, boolean log) throws IOException {
        if (log) {
            return new Observations(
                    ClusterLogs.read(List.of(file), SYSTEMS).stream().findFirst(), Optional.empty());
        }
        TimeoutModel etcd = Objects.requireNonNull(SYSTEMS.get("etcd"));
        return new Observations(
                Optional.empty(),
                Optional.of(ClusterMetrics.read(List.of(file), etcd.metrics().orElseThrow())));
    }
}
