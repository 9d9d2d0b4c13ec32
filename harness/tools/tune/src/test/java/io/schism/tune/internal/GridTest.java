package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.tune.internal.Measurement.Consistency;
import io.schism.tune.internal.Measurement.Failover;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GridTest {
    private static final Duration PAUSE = Duration.ofMillis(300);

    private static final Consistency LINEARIZABLE = new Consistency(Verdict.VALID, "all is explained", 100);

    private static final Forecast TOO_FAST = forecast(20, 200, 250, 180);
    private static final Forecast BEST = forecast(40, 400, 500, 340);
    private static final Forecast SHORT_HEARTBEAT = forecast(20, 400, 490, 360);
    private static final Forecast SLOW = forecast(100, 1000, 1250, 900);
    private static final Forecast DOMINATED = forecast(200, 1000, 1400, 800);
    private static final Grid GRID = new Grid(List.of(SLOW, DOMINATED, TOO_FAST, SHORT_HEARTBEAT, BEST));

    @Test
    void choosesFastestTolerantSettingWithLongestHeartbeat() {
        assertThat(GRID.best(PAUSE)).contains(BEST);
    }

    @Test
    void includesDefaultAndCurrentSettingInCandidates() {
        for (String system : List.of("etcd", "ratis")) {
            Conditions conditions = SampleConditions.of(system, 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);

            Timeouts current = new Timeouts(Duration.ofMillis(333), Duration.ofMillis(7777));
            assertThat(Grid.candidates(conditions, Duration.ofMillis(10), current, Optional.empty()))
                    .contains(conditions.defaultTimeouts(), current);
        }
    }

    @Test
    void choosesNothingWhenNoSettingToleratesPause() {
        assertThat(GRID.best(Duration.ofSeconds(2))).isEmpty();
    }

    @Test
    void excludesDominatedSettingsFromParetoFront() {
        assertThat(GRID.paretoFront()).containsExactly(TOO_FAST, SHORT_HEARTBEAT, SLOW);
    }

    @Test
    void aFasterSettingNeedsDisjointIntervalsAndNoWorseTail() {
        Measurement baseline = failovers(IntStream.range(0, 20).map(i -> 1100 + 25 * i));

        assertThat(failovers(IntStream.range(500, 520)).isSignificantlyFasterThan(baseline))
                .isTrue();
        assertThat(failovers(IntStream.range(500, 503)).isSignificantlyFasterThan(baseline))
                .as("too few samples")
                .isFalse();
        assertThat(failovers(IntStream.range(0, 20).map(i -> 1000 + 25 * i)).isSignificantlyFasterThan(baseline))
                .as("overlapping intervals")
                .isFalse();
        assertThat(failovers(IntStream.range(0, 20).map(i -> i < 17 ? 500 : 1840))
                        .isSignificantlyFasterThan(baseline))
                .as("worse p90")
                .isFalse();
    }

    private static Measurement failovers(IntStream millis) {
        List<Failover> all = millis.mapToObj(
                        each -> new Failover(Duration.ofMillis(each), Optional.empty(), Optional.empty()))
                .toList();
        return new Measurement(BEST.timeouts(), all, List.of(), 0, Optional.empty(), LINEARIZABLE);
    }

    private static Forecast forecast(int heartbeat, int election, int median, int toleratedPause) {
        return new Forecast(
                new Timeouts(Duration.ofMillis(heartbeat), Duration.ofMillis(election)),
                Duration.ofMillis(median),
                Duration.ofMillis(median * 2L),
                new Distribution.Interval(Optional.empty(), Optional.empty()),
                Duration.ofMillis(toleratedPause),
                true);
    }
}
