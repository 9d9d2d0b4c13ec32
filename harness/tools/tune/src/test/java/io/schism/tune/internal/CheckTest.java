package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.tune.internal.Check.Result;
import io.schism.tune.internal.Measurement.Consistency;
import io.schism.tune.internal.Measurement.Failover;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CheckTest {
    private static final Timeouts DEFAULTS = timeouts(100, 1000);
    private static final Consistency LINEARIZABLE = new Consistency(Verdict.VALID, "all is explained", 100);

    @Test
    void rejectsElectionTimeoutBelowRoundTripWithoutMeasuring() {
        assertThat(check(timeouts(10, 100), 120, 0).staticProblems())
                .singleElement()
                .asString()
                .contains("is not above the round trip (120 ms)")
                .contains("Use at least 480 ms");
    }

    @Test
    void rejectsElectionTimeoutNotAboveHeartbeat() {
        assertThat(check(timeouts(100, 100), 1, 0).staticProblems())
                .singleElement()
                .asString()
                .contains("is not above the heartbeat");
    }

    @Test
    void reportsSettingThatSystemRejects() {
        assertThat(check(timeouts(100, 400), 1, 0).staticProblems())
                .singleElement()
                .asString()
                .contains("at least five heartbeats");
    }

    @Test
    void acceptsDefaultSetting() {
        assertThat(check(DEFAULTS, 40, 500).staticProblems()).isEmpty();
    }

    @Test
    void reportsValidWhenAllRequirementsAreMet() {
        // Given
        Measurement measured = measured(20, 1300, 20, 0);

        // When
        Result result = check(DEFAULTS, 40, 500).evaluate(measured, simulated(900));

        // Then
        assertThat(result).isEqualTo(new Result(Verdict.VALID, List.of()));
    }

    @Test
    void reportsInvalidWhenPauseCausesElection() {
        Result result = check(DEFAULTS, 40, 2000).evaluate(measured(5, 1300, 5, 5), simulated(900));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.findings())
                .containsExactly("A leader pause of 2 s caused an election in 5 of 5 trials."
                        + " Pauses up to 900 ms cause none (simulated).");
    }

    @Test
    void reportsInvalidWhenOnlySimulatedPauseCausesElection() {
        Result result = check(DEFAULTS, 40, 1100).evaluate(measured(5, 1300, 5, 0), simulated(900));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void reportsInvalidWhenFailoverIsTooSlow() {
        Result result = check(DEFAULTS, 40, 0).evaluate(measured(20, 6000, 0, 0), simulated(900));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.findings()).singleElement().asString().contains("6 s; the limit is 5 s.");
    }

    @Test
    void reportsUnknownWithTooFewFailovers() {
        assertThat(check(DEFAULTS, 40, 0)
                        .evaluate(measured(4, 1300, 0, 0), simulated(900))
                        .verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void reportsUnknownWhenMeasurementWasAborted() {
        Measurement aborted = new Measurement(
                DEFAULTS,
                measured(20, 1300, 0, 0).lost(),
                0,
                0,
                0,
                Optional.of("no write succeeded within 40 s"),
                LINEARIZABLE);

        Result result = check(DEFAULTS, 40, 0).evaluate(aborted, simulated(900));

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void reportsInvalidWhenHistoryIsNotLinearizable() {
        Result result =
                check(DEFAULTS, 40, 0).evaluate(withConsistency(Verdict.INVALID, "read 3 on key 1"), simulated(900));

        assertThat(result).isEqualTo(new Result(Verdict.INVALID, List.of("The run is invalid: read 3 on key 1.")));
    }

    @Test
    void reportsUnknownWhenHistoryCheckIsInconclusive() {
        assertThat(check(DEFAULTS, 40, 0)
                        .evaluate(withConsistency(Verdict.UNKNOWN, "out of time"), simulated(900))
                        .verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    private static Measurement withConsistency(Verdict verdict, String reason) {
        List<Failover> failovers = measured(20, 1300, 0, 0).lost();
        return new Measurement(DEFAULTS, failovers, 0, 0, 0, Optional.empty(), new Consistency(verdict, reason, 9));
    }

    private static Check check(Timeouts timeouts, int roundTrip, int pause) {
        Conditions conditions =
                SampleConditions.of("etcd", 3, Duration.ofMillis(roundTrip), Duration.ZERO, 0, Duration.ZERO);
        return new Check(conditions, timeouts, Duration.ofMillis(pause), Optional.of(Duration.ofSeconds(5)));
    }

    private static Timeouts timeouts(int heartbeat, int election) {
        return new Timeouts(Duration.ofMillis(heartbeat), Duration.ofMillis(election));
    }

    private static Measurement measured(int failovers, int outage, int pauses, int elections) {
        Failover each = new Failover(Duration.ofMillis(outage), Optional.empty(), Optional.empty());
        return new Measurement(
                DEFAULTS, Collections.nCopies(failovers, each), pauses, elections, 0, Optional.empty(), LINEARIZABLE);
    }

    private static Forecast simulated(int toleratedPause) {
        return new Forecast(
                DEFAULTS, Duration.ofMillis(1300), Duration.ofMillis(1900), Duration.ofMillis(toleratedPause), true);
    }
}
