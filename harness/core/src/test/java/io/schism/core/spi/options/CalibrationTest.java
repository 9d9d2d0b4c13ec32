package io.schism.core.spi.options;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which timings follow from a cluster's start and latency. */
class CalibrationTest {
    private static final Calibration SLOW = new Calibration(ofSeconds(24), Optional.empty());

    @ParameterizedTest
    @CsvSource(textBlock = """
            1,    5000,     0,  1
            3,    6000,   200,  1
            5,   10000,     5,  1
            3,    6001,     5,  2
            3,   24000,   300,  5
            3,     100,   201,  2
            3,     100,  1500,  8
            3, 3600000,     5, 10
            3,     100, 60000, 10
            """)
    void takesTheWorseOfStartAndLatencyUpToABound(int nodes, long startMs, long latencyMs, int scale) {
        Calibration measured = new Calibration(ofMillis(startMs), Optional.of(ofMillis(latencyMs)));

        assertThat(measured.timeScale(nodes, ofSeconds(1))).isEqualTo(scale);
    }

    @Test
    void changesNothingForAnOrdinaryCluster() {
        assertThat(run().build().calibrated(new Calibration(ofSeconds(4), Optional.of(ofMillis(20)))))
                .isEmpty();
    }

    @Test
    void stretchesTheDefaultsButNotTheRequestedTest() {
        RunConfiguration usual = run().build();

        RunConfiguration slow = usual.calibrated(SLOW).orElseThrow();

        assertThat(slow.timeScale()).isEqualTo(5);
        assertThat(slow.callTimeout()).hasSeconds(5);
        assertThat(slow.timeLimit()).hasSeconds(150);
        assertThat(slow.readyTimeout()).hasSeconds(100);
        assertThat(slow.test()).isEqualTo(usual.test());
        assertThat(run().with(TestKey.TIME_SCALE, 5).build().effective()).isEqualTo(slow.effective());
    }

    @Test
    void keepsWhatTheUserHasSet() {
        RunConfiguration given = run().callTimeout(ofSeconds(1))
                .timeLimit(ofSeconds(30))
                .readyTimeout(ofSeconds(60))
                .faultInterval(ofSeconds(5))
                .with(TestKey.MAX_OUTAGE, ofSeconds(3))
                .with(TestKey.MAX_P99, ofMillis(50))
                .build();

        RunConfiguration slow = given.calibrated(SLOW).orElseThrow();

        assertThat(slow.effective().without(TestKey.TIME_SCALE)).isEqualTo(given.effective());
        assertThat(given.longestCallTimeout()).hasSeconds(1);
    }

    @Test
    void keepsATimeScaleThatTheUserHasSet() {
        RunConfiguration given = run().with(TestKey.TIME_SCALE, 1).build();

        assertThat(given.calibrated(SLOW)).isEmpty();
        assertThat(given.longestCallTimeout()).hasSeconds(1);
    }

    @Test
    void lengthensOnlyARunWhoseFaultsAreStretched() {
        Duration usual = run().build().timeLimit();

        assertThat(run().faults("none").build().calibrated(SLOW).map(RunConfiguration::timeLimit))
                .hasValue(usual);
        assertThat(run().plan(Path.of("plan.yaml")).build().calibrated(SLOW).map(RunConfiguration::timeLimit))
                .hasValue(usual);
    }

    @Test
    void replaysTheFaultLogOfASlowRunForAsLongAsThatRun(@TempDir Path runs) throws IOException {
        RunConfiguration slow = run().build().calibrated(SLOW).orElseThrow();
        RunInfo info = new RunInfo(
                "register",
                "product",
                "local",
                List.of("n1"),
                1,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                RunInfo.configurationOf(slow.effective(), TestSpec.EMPTY),
                Map.of());
        Path log = Files.writeString(RunStore.at(runs).create(info).faultsFile(), "");

        RunConfiguration replay = run().plan(log).build();

        assertThat(replay.timeScale()).isEqualTo(5);
        assertThat(replay.timeLimit()).isEqualTo(slow.timeLimit());
        assertThat(replay.callTimeout()).isEqualTo(slow.callTimeout());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 11})
    void rejectsATimeScaleOutOfRange(int scale) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> run().with(TestKey.TIME_SCALE, scale).build())
                .withMessageContaining("must be between 1 and 10");
    }

    private static RunOptions run() {
        Cluster neverStarted = new Cluster() {
            @Override
            public void start() {}

            @Override
            public int nodes() {
                return 3;
            }

            @Override
            public ClusterClient client() {
                return (operation, arguments) -> null;
            }
        };
        return RunConfiguration.builder()
                .system(ClusterProvider.of(neverStarted, false))
                .workload("register")
                .faults("kill");
    }
}
