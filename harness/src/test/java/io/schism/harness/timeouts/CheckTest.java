package io.schism.harness.timeouts;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.harness.timeouts.Check.Judgement;
import io.schism.harness.timeouts.Measurement.Consistency;
import io.schism.harness.timeouts.Measurement.LostLeader;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CheckTest {
    private static final Timeouts USUAL = timeouts(100, 1000);
    private static final Consistency FINE = new Consistency(Verdict.VALID, "all is explained", 100);

    @Test
    void namesAnElectionTimeoutBelowTheRoundTripWithoutMeasuring() {
        assertThat(check(timeouts(10, 100), 120, 0).wrongByItself())
                .singleElement()
                .asString()
                .contains("is not above the round trip (120 ms)")
                .contains("Use at least 480 ms");
    }

    @Test
    void namesAnElectionTimeoutThatIsNotAboveTheHeartbeat() {
        assertThat(check(timeouts(100, 100), 1, 0).wrongByItself())
                .singleElement()
                .asString()
                .contains("is not above the heartbeat");
    }

    @Test
    void namesWhatTheSystemRefuses() {
        assertThat(check(timeouts(100, 400), 1, 0).wrongByItself())
                .singleElement()
                .asString()
                .contains("at least five heartbeats");
    }

    @Test
    void findsNothingWrongWithAUsualSetting() {
        assertThat(check(USUAL, 40, 500).wrongByItself()).isEmpty();
    }

    @Test
    void passesASettingThatMeetsAllDemands() {
        // Given
        Measurement measured = measured(20, 1300, 20, 0);

        // When
        Judgement judgement = check(USUAL, 40, 500).judge(measured, simulated(900));

        // Then
        assertThat(judgement).isEqualTo(new Judgement(Verdict.VALID, List.of()));
    }

    @Test
    void convictsASettingWhoseLeaderIsReplacedWhenItPauses() {
        Judgement judgement = check(USUAL, 40, 2000).judge(measured(5, 1300, 5, 5), simulated(900));

        assertThat(judgement.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(judgement.findings())
                .containsExactly("A leader pause of 2 s caused an election in 5 of 5 trials."
                        + " Pauses up to 900 ms cause none (simulated).");
    }

    @Test
    void convictsAPauseThatOnlyTheSimulationShows() {
        Judgement judgement = check(USUAL, 40, 1100).judge(measured(5, 1300, 5, 0), simulated(900));

        assertThat(judgement.verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void convictsASettingWhoseOutagesAreTooLong() {
        Judgement judgement = check(USUAL, 40, 0).judge(measured(20, 6000, 0, 0), simulated(900));

        assertThat(judgement.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(judgement.findings()).singleElement().asString().contains("6 s; the limit is 5 s.");
    }

    @Test
    void doesNotKnowWhenTooFewLeadersWereLost() {
        assertThat(check(USUAL, 40, 0)
                        .judge(measured(4, 1300, 0, 0), simulated(900))
                        .verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void doesNotKnowWhenTheMeasurementBrokeOff() {
        Measurement broken = new Measurement(
                USUAL, measured(20, 1300, 0, 0).lost(), 0, 0, 0, Optional.of("no write succeeded within 40 s"), FINE);

        Judgement judgement = check(USUAL, 40, 0).judge(broken, simulated(900));

        assertThat(judgement.verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void convictsASettingWhereClientsSawWhatCannotBe() {
        Judgement judgement = check(USUAL, 40, 0).judge(judged(Verdict.INVALID, "read 3 on key 1"), simulated(900));

        assertThat(judgement)
                .isEqualTo(new Judgement(
                        Verdict.INVALID, List.of("The cluster violated linearizability: read 3 on key 1.")));
    }

    @Test
    void doesNotKnowWhenTheHistoryCouldNotBeJudged() {
        assertThat(check(USUAL, 40, 0)
                        .judge(judged(Verdict.UNKNOWN, "out of time"), simulated(900))
                        .verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    private static Measurement judged(Verdict verdict, String reason) {
        List<LostLeader> lost = measured(20, 1300, 0, 0).lost();
        return new Measurement(USUAL, lost, 0, 0, 0, Optional.empty(), new Consistency(verdict, reason, 9));
    }

    private static Check check(Timeouts timeouts, int roundTrip, int pause) {
        Conditions conditions =
                new Conditions("etcd", 3, Duration.ofMillis(roundTrip), Duration.ZERO, 0, Duration.ZERO);
        return new Check(conditions, timeouts, Duration.ofMillis(pause), Optional.of(Duration.ofSeconds(5)));
    }

    private static Timeouts timeouts(int heartbeat, int election) {
        return new Timeouts(Duration.ofMillis(heartbeat), Duration.ofMillis(election));
    }

    private static Measurement measured(int lost, int outage, int pauses, int elections) {
        LostLeader each = new LostLeader(Duration.ofMillis(outage), Optional.empty(), Optional.empty());
        return new Measurement(USUAL, Collections.nCopies(lost, each), pauses, elections, 0, Optional.empty(), FINE);
    }

    private static Forecast simulated(int riddenOut) {
        return new Forecast(
                USUAL, Duration.ofMillis(1300), Duration.ofMillis(1900), Duration.ofMillis(riddenOut), true);
    }
}
