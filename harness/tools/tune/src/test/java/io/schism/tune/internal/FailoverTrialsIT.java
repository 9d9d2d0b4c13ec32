package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.simulation.FailoverStatistics.Way;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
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
        Measurement measured = new FailoverTrials(conditions, timeouts, Way.PAUSE, Duration.ZERO, 1)
                .measure(directory, 1, Duration.ofMinutes(2), progress::add);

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
}
