package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.simulation.FailoverStatistics.Way;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class FailoverTrialsIT {
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void measuresFailoverTimeOfRealCluster(@TempDir Path directory) {
        // Given
        Conditions conditions = SampleConditions.of("ratis", 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);
        Timeouts timeouts = new Timeouts(Duration.ofMillis(250), Duration.ofMillis(1000));
        List<Integer> progress = new ArrayList<>();

        // When
        Measurement measured = new FailoverTrials(conditions, timeouts, Way.PAUSE, Duration.ZERO, Duration.ZERO, 1)
                .measureWhile(directory, Duration.ofMinutes(2), soFar -> {
                    progress.add(soFar.lost().size());
                    return soFar.lost().isEmpty();
                });

        // Then
        assertThat(measured.problem()).isEmpty();
        assertThat(progress).containsExactly(1);
        assertThat(measured.consistency().verdict())
                .as(measured.consistency().reason())
                .isEqualTo(Verdict.VALID);
        assertThat(measured.lost()).singleElement().satisfies(failover -> {
            assertThat(failover.elected()).isPresent();
            assertThat(failover.outage())
                    .isGreaterThanOrEqualTo(failover.elected().orElseThrow());
        });
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void rollsASettingOutWithAFailoverHalfWay(@TempDir Path directory) throws IOException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":")).anyMatch(each -> Files.isExecutable(Path.of(each, "etcd"))),
                "needs etcd on the PATH");
        Conditions conditions = SampleConditions.of("etcd", 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);
        Timeouts from = new Timeouts(Duration.ofMillis(100), Duration.ofMillis(1000));
        Timeouts to = new Timeouts(Duration.ofMillis(150), Duration.ofMillis(1500));

        Measurement rollout = new RolloutTrial(conditions, from, to, Way.KILL, 1).measure(directory);

        assertThat(rollout.problem()).isEmpty();
        assertThat(rollout.lost()).hasSize(1);
        assertThat(rollout.violatesConsistency())
                .as(rollout.consistency().reason())
                .isFalse();
        assertThat(Files.readString(directory.resolve("register/latest/faults.jsonl")))
                .contains("restarted with election-timeout=1500ms, heartbeat=150ms");
    }
}
