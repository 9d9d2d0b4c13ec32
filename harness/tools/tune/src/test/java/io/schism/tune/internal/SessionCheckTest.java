package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.tune.internal.KeepAliveClients.Disruption;
import io.schism.tune.internal.KeepAliveClients.Expirations;
import io.schism.tune.internal.KeepAliveClients.Result;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionCheckTest {
    private static final Timeouts DEFAULTS = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final Conditions CONDITIONS =
            SampleConditions.of("etcd", 3, Duration.ofMillis(10), Duration.ZERO, 0, Duration.ZERO);

    @Test
    void rejectsSessionTimeoutBelowPauseWithoutMeasuring() {
        assertThat(check(2, 3).staticProblems())
                .singleElement()
                .asString()
                .contains("The session timeout (2 s) is not above the pause (3 s)", "Use at least 5 s.");
        assertThat(check(5, 3).staticProblems()).isEmpty();
    }

    @Test
    void accountsForMinimumTtl() {
        // Given a requested TTL of 1 s in a cluster whose minimum TTL is 2 s
        Duration pause = Duration.ofMillis(1500);

        // Then
        assertThat(new SessionCheck(CONDITIONS, DEFAULTS, Duration.ofSeconds(1), pause).staticProblems())
                .isEmpty();
        assertThat(check(2, 3).simulated(result(5, 0, 40), 1)).isZero();
    }

    @Test
    void roundsMinimumTtlDownToWholeHeartbeats() {
        // 1.5 election timeouts are 2.25 s, but etcd counts 4 whole ticks of 500 ms.
        Timeouts coarse = new Timeouts(Duration.ofMillis(500), Duration.ofMillis(1500));

        assertThat(new SessionCheck(CONDITIONS, coarse, Duration.ofSeconds(1), Duration.ofMillis(2500))
                        .staticProblems())
                .singleElement()
                .asString()
                .contains("The session timeout (2 s)");
    }

    @Test
    void simulatesFractionOfExpiredSessions() {
        // The last keep-alive is up to 2 s old (a third of the 6 s TTL), so a 5 s pause expires half of the leases.
        assertThat(check(6, 5).simulated(result(0, 40), 1)).isBetween(0.45, 0.55);
        assertThat(check(6, 3).simulated(result(0, 40), 1)).isZero();
        assertThat(check(6, 7).simulated(result(0, 40), 1)).isEqualTo(1);
    }

    @Test
    void reportsInvalidOnlyWhenALeaseExpired() {
        assertThat(check(5, 3).evaluate(Optional.of(result(1, 40)), 1).verdict())
                .isEqualTo(Verdict.INVALID);
        assertThat(check(5, 3).evaluate(Optional.of(result(0, 40)), 1).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(check(5, 3).evaluate(Optional.of(result(0, 2)), 1).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void reportsInvalidWhenOnlySimulatedLeasesExpire() {
        assertThat(check(4, 3).evaluate(Optional.of(result(0, 40)), 1).finding())
                .contains("(simulated)", "Use at least 5 s.");
    }

    private static SessionCheck check(int session, int pause) {
        return new SessionCheck(CONDITIONS, DEFAULTS, Duration.ofSeconds(session), Duration.ofSeconds(pause));
    }

    private static Result result(int expired, int leases) {
        return result(1, expired, leases);
    }

    private static Result result(int granted, int expired, int leases) {
        return new Result(
                Duration.ofSeconds(granted),
                Map.of(
                        Disruption.CLIENT_PAUSES, new Expirations(expired, leases),
                        Disruption.LEADER_PAUSES, new Expirations(0, leases),
                        Disruption.LEADER_LOST, new Expirations(0, leases)),
                Optional.empty(),
                new Measurement.Consistency(Verdict.VALID, "", 100));
    }
}
