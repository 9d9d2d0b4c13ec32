package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.simulation.FailoverStatistics;
import io.schism.tune.internal.Measurement.Consistency;
import io.schism.tune.internal.Measurement.Failover;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GridTest {
    private static final Duration PAUSE = Duration.ofMillis(300);
    private static final Conditions CONDITIONS =
            SampleConditions.of("etcd", 3, Duration.ofMillis(10), Duration.ZERO, 0, Duration.ZERO);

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
            assertThat(Grid.candidates(conditions, Duration.ofMillis(10), current))
                    .contains(conditions.defaultTimeouts(), current);
        }
    }

    @Test
    void choosesNothingWhenNoSettingToleratesPause() {
        assertThat(GRID.best(Duration.ofSeconds(2))).isEmpty();
    }

    @Test
    void findsASaferAlternative() {
        assertThat(GRID.safer(BEST)).contains(SLOW);
    }

    @Test
    void excludesDominatedSettingsFromParetoFront() {
        assertThat(GRID.paretoFront()).containsExactly(TOO_FAST, SHORT_HEARTBEAT, SLOW);
    }

    @Test
    void reportsUnknownUntilMeasurementConfirmsSetting() {
        assertThat(recommendation(20, 0).verdict()).isEqualTo(Verdict.VALID);
        assertThat(recommendation(20, 3).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(recommendation(2, 0).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void rejectsSettingThatViolatesConsistency() {
        Consistency violation = new Consistency(Verdict.INVALID, "read 3 cannot be explained", 100);

        assertThat(recommendation(20, 0, violation).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void abortedMeasurementDoesNotConfirmSetting() {
        Failover each = new Failover(Duration.ofMillis(500), Optional.empty(), Optional.empty());

        for (Optional<String> problem : List.of(Optional.<String>empty(), Optional.of("no write succeeded"))) {
            Measurement measured =
                    new Measurement(BEST.timeouts(), Collections.nCopies(20, each), 20, 0, 0, problem, LINEARIZABLE);
            assertThat(Recommendation.confirms(measured)).isEqualTo(problem.isEmpty());
        }
    }

    @Test
    void aFasterSettingNeedsDisjointIntervalsAndNoWorseTail() {
        Measurement baseline = failovers(IntStream.range(0, 20).map(i -> 1100 + 25 * i));

        assertThat(Recommendation.isSignificantlyFaster(failovers(IntStream.range(500, 520)), baseline))
                .isTrue();
        assertThat(Recommendation.isSignificantlyFaster(failovers(IntStream.range(500, 503)), baseline))
                .as("too few samples")
                .isFalse();
        assertThat(Recommendation.isSignificantlyFaster(
                        failovers(IntStream.range(0, 20).map(i -> 1000 + 25 * i)), baseline))
                .as("overlapping intervals")
                .isFalse();
        assertThat(Recommendation.isSignificantlyFaster(
                        failovers(IntStream.range(0, 20).map(i -> i < 17 ? 500 : 1840)), baseline))
                .as("worse p90")
                .isFalse();
    }

    @Test
    void aRolloutDecidesTheVerdictToo() {
        Recommendation confirmed = recommendation(20, 0);
        for (Verdict verdict : Verdict.values()) {
            Measurement rollout = new Measurement(
                    BEST.timeouts(), List.of(), 0, 0, 0, Optional.empty(), new Consistency(verdict, "", 1));

            assertThat(new Recommendation(
                                    CONDITIONS,
                                    confirmed.advisor(),
                                    confirmed.advice(),
                                    confirmed.measured(),
                                    Optional.of(rollout))
                            .verdict())
                    .isEqualTo(verdict);
        }
    }

    private static Measurement failovers(IntStream millis) {
        List<Failover> all = millis.mapToObj(
                        each -> new Failover(Duration.ofMillis(each), Optional.empty(), Optional.empty()))
                .toList();
        return new Measurement(BEST.timeouts(), all, 0, 0, 0, Optional.empty(), LINEARIZABLE);
    }

    private static Recommendation recommendation(int failovers, int elections) {
        return recommendation(failovers, elections, LINEARIZABLE);
    }

    private static Recommendation recommendation(int failovers, int elections, Consistency consistency) {
        Failover each = new Failover(Duration.ofMillis(500), Optional.empty(), Optional.empty());
        Measurement calibration =
                new Measurement(SLOW.timeouts(), List.of(each), 0, 0, 0, Optional.empty(), LINEARIZABLE);
        Measurement confirmation = new Measurement(
                BEST.timeouts(),
                Collections.nCopies(failovers, each),
                failovers,
                elections,
                0,
                Optional.empty(),
                consistency);
        Goals goals = new Goals(
                SLOW.timeouts(),
                StallProfile.ofPause(PAUSE),
                true,
                1,
                Goals.DEFAULT_MAX_OUTAGE,
                Goals.Objective.DOWNTIME);
        return new Recommendation(
                CONDITIONS,
                new Advisor(CONDITIONS, goals, FailoverStatistics.Way.KILL, Duration.ofMillis(2), 1),
                new Advice(goals, Advice.Reason.FASTER_FAILOVER, SLOW, BEST, PAUSE, List.of(), GRID),
                List.of(calibration, confirmation),
                Optional.empty());
    }

    private static Forecast forecast(int heartbeat, int election, int median, int toleratedPause) {
        return new Forecast(
                new Timeouts(Duration.ofMillis(heartbeat), Duration.ofMillis(election)),
                Duration.ofMillis(median),
                Duration.ofMillis(median * 2L),
                Duration.ofMillis(toleratedPause),
                true);
    }
}
