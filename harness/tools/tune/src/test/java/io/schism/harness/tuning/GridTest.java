package io.schism.harness.tuning;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.harness.tuning.Measurement.Consistency;
import io.schism.harness.tuning.Measurement.Failover;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GridTest {
    private static final Duration PAUSE = Duration.ofMillis(300);
    private static final Conditions CONDITIONS =
            new Conditions("etcd", 3, Duration.ofMillis(10), Duration.ZERO, 0, Duration.ZERO);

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

    /**
     * For pauses of 335 ms, the best timeouts tolerate only 340 ms. That margin is too small, so slower timeouts are
     * recommended.
     */
    @Test
    void recommendsWithAMargin() {
        assertThat(GRID.best(Duration.ofMillis(335))).contains(BEST);
        assertThat(GRID.recommended(Duration.ofMillis(335))).contains(SLOW);
    }

    @Test
    void includesDefaultInCandidates() {
        for (String system : List.of("etcd", "ratis")) {
            Conditions conditions = new Conditions(system, 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);

            assertThat(Grid.candidates(conditions, Duration.ofMillis(10))).contains(conditions.defaultTimeouts());
        }
    }

    @Test
    void choosesNothingWhenNoSettingToleratesPause() {
        assertThat(GRID.best(Duration.ofSeconds(2))).isEmpty();
    }

    @Test
    void findsSaferAndFasterAlternatives() {
        assertThat(GRID.safer(BEST)).contains(SLOW);
        assertThat(GRID.faster(BEST)).contains(TOO_FAST);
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
    void classifiesRulesOfThumb() {
        // Given
        Conditions highLatency = new Conditions("etcd", 3, Duration.ofMillis(100), Duration.ZERO, 0, Duration.ZERO);

        // When
        List<String> outcomes = RuleOfThumb.evaluate(highLatency, BEST, PAUSE, GridTest::byTimeout, 1).stream()
                .map(RuleOfThumb::outcome)
                .toList();

        // Then
        assertThat(outcomes.get(0)).startsWith("Holds");
        assertThat(outcomes.get(1)).startsWith("Safe but slow: 100 ms/1 s fails over in 1.25 s");
        assertThat(RuleOfThumb.evaluate(CONDITIONS, BEST, PAUSE, GridTest::byTimeout, 1)
                        .get(1)
                        .outcome())
                .startsWith("Not enough");
        assertThat(outcomes.get(2)).startsWith("Not enough");
    }

    @Test
    void sessionRuleFailsWhenClientsPause() {
        assertThat(sessionRule(PAUSE))
                .startsWith(
                        "Not enough: with 91 ms, a client that pauses for 300 ms loses its session in 100% of trials");
        assertThat(sessionRule(Duration.ZERO)).startsWith("Holds");
    }

    private static String sessionRule(Duration pause) {
        List<RuleOfThumb> rules = RuleOfThumb.evaluate(CONDITIONS, BEST, pause, GridTest::byTimeout, 1);
        return rules.get(rules.size() - 1).outcome();
    }

    /** Returns a forecast in which failover time and tolerated pause depend only on the election timeout. */
    private static Forecast byTimeout(Timeouts timeouts) {
        Duration election = timeouts.election();
        return new Forecast(
                timeouts,
                election.multipliedBy(5).dividedBy(4),
                election.multipliedBy(2),
                election.multipliedBy(4).dividedBy(5),
                true);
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
        return new Recommendation(
                CONDITIONS,
                PAUSE,
                Duration.ofMillis(2),
                GRID,
                Optional.of(BEST),
                List.of(calibration, confirmation),
                List.of());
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
