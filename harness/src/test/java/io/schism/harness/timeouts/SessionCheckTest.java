package io.schism.harness.timeouts;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.harness.Needs;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.timeouts.LivingClients.Ended;
import io.schism.harness.timeouts.LivingClients.Found;
import io.schism.harness.timeouts.LivingClients.Trouble;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class SessionCheckTest {
    private static final Timeouts USUAL = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final Conditions CONDITIONS =
            new Conditions("etcd", 3, Duration.ofMillis(10), Duration.ZERO, 0, Duration.ZERO);

    @Test
    void namesASessionTimeoutBelowThePauseWithoutMeasuring() {
        assertThat(check(2, 3).wrongByItself())
                .singleElement()
                .asString()
                .contains("The session timeout (2 s) is not above the pause (3 s)", "Use at least 5 s.");
        assertThat(check(5, 3).wrongByItself()).isEmpty();
    }

    @Test
    void knowsThatEtcdLengthensShortLeases() {
        // Given a lease of 1 s in a cluster that grants none below 2 s
        Duration pause = Duration.ofMillis(1500);

        // Then
        assertThat(new SessionCheck(CONDITIONS, USUAL, Duration.ofSeconds(1), pause).wrongByItself())
                .isEmpty();
        assertThat(check(2, 3).simulated(found(5, 0, 40), 1)).isZero();
    }

    @Test
    void simulatesHowOftenAPauseEndsASession() {
        // The last keep-alive is up to a third of the TTL old, so this pause expires half of the leases.
        assertThat(check(6, 5).simulated(found(0, 40), 1)).isBetween(0.45, 0.55);
        assertThat(check(6, 3).simulated(found(0, 40), 1)).isZero();
        assertThat(check(6, 7).simulated(found(0, 40), 1)).isEqualTo(1);
    }

    @Test
    void convictsATimeoutThatEndedOneLeaseAndPassesOneThatEndedNone() {
        assertThat(check(5, 3).judge(found(1, 40), 1).verdict()).isEqualTo(Verdict.INVALID);
        assertThat(check(5, 3).judge(found(0, 40), 1).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(5, 3).judge(found(0, 2), 1).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void convictsAPauseThatHappenedToBeHarmless() {
        assertThat(check(4, 3).judge(found(0, 40), 1).findings())
                .singleElement()
                .asString()
                .contains("(simulated)", "Use at least 5 s.");
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void losesRealLeasesToAPauseThatIsTooLongAndNoneToALostLeader(@TempDir Path directory) {
        Needs.etcd();
        try (LivingClients clients = new LivingClients(CONDITIONS, USUAL, directory, 1)) {
            // When the clients pause for longer than the TTL, and then only the leader fails
            Ended paused = counted(clients, 2, Duration.ofSeconds(4), Trouble.CLIENT_PAUSES);
            Ended healthy = counted(clients, 20, Duration.ZERO, Trouble.LEADER_LOST);

            // Then
            assertThat(paused.leases()).isEqualTo(paused.of());
            assertThat(healthy.leases()).isZero();
        }
    }

    /** Repeats the measurement until a client obtains its lease before the disruption, even on a slow machine. */
    private static Ended counted(LivingClients clients, int session, Duration pause, Trouble trouble) {
        while (true) {
            Found found = clients.measure(Way.KILL, Duration.ofSeconds(session), pause, Duration.ofMillis(1));
            assertThat(found.problem()).isEmpty();
            if (found.ended(trouble).of() > 0) {
                return found.ended(trouble);
            }
        }
    }

    private static SessionCheck check(int session, int pause) {
        return new SessionCheck(CONDITIONS, USUAL, Duration.ofSeconds(session), Duration.ofSeconds(pause));
    }

    private static Found found(int ended, int leases) {
        return found(1, ended, leases);
    }

    private static Found found(int granted, int ended, int leases) {
        return new Found(
                Duration.ofSeconds(granted),
                Map.of(
                        Trouble.CLIENT_PAUSES, new Ended(ended, leases),
                        Trouble.LEADER_PAUSES, new Ended(0, leases),
                        Trouble.LEADER_LOST, new Ended(0, leases)),
                Optional.empty());
    }
}
