package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.tune.internal.Advice.Decision;
import io.schism.tune.internal.MeasuredComparison.Outcome;
import io.schism.tune.internal.MeasuredComparison.Row;
import io.schism.tune.internal.observation.Observations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The current timeout is 4 s. Unless a test says otherwise, a failover takes about as long as the timeout. */
class MeasuredComparisonTest {
    private static final Conditions PRODUCT = SampleProduct.conditions(new SampleProduct());

    @Test
    void changesToFastestTimeoutThatToleratesThePause() {
        Outcome outcome = decide(comparison(500, 0), healthy(4000), healthy(2000), healthy(1000), deposed(300));

        assertDecides(outcome, Decision.CHANGE, 1000);
    }

    @Test
    void keepsCurrentTimeoutIfNoOtherIsAThirdFaster() {
        assertDecides(decide(comparison(500, 0), healthy(4000), healthy(3000), healthy(8000)), Decision.KEEP, 4000);
    }

    @Test
    void keepsCurrentTimeoutUnlessStallsAndRoundTripAreKnown() {
        Outcome noPause = decide(comparison(0, 0), healthy(4000), healthy(2000));
        Outcome noRoundTrip = decide(comparison(100, 0), healthy(4000), healthy(500));

        assertDecides(noPause, Decision.KEEP, 4000);
        assertThat(noPause.reason()).contains("2 s would fail over faster", "--pause");
        assertDecides(noRoundTrip, Decision.KEEP, 4000);
        assertThat(noRoundTrip.reason()).contains("--rtt");
    }

    @Test
    void keepsCurrentTimeoutIfFasterOneLacksTheMargin() {
        Outcome outcome = decide(comparison(1500, 0), healthy(4000), healthy(2000));

        assertDecides(outcome, Decision.KEEP, 4000);
        assertThat(outcome.reason()).contains("2 s would fail over faster, but the margin", "2 times 1.5 s is 3 s");
        assertThat(outcome.decidedBy()).map(Drawback::cause).contains(Drawback.Cause.MARGIN);
    }

    @Test
    void keepsCurrentTimeoutIfEnoughFailoversShowNoSignificantGain() {
        Measurement scattered = SampleDeployments.measured(
                healthy(2000).timeouts(), IntStream.of(2000, 2001, 2002, 2003, 2004, 4500), 0, Verdict.VALID);

        Outcome outcome = decide(comparison(500, 0), healthy(4000), scattered);

        assertDecides(outcome, Decision.KEEP, 4000);
        assertThat(outcome.reason()).contains("not significantly so").doesNotContain("--budget");
    }

    /** In {@link #decide}, a cycle takes five timeouts, so six of each setting take 3 min before the reserve. */
    @ParameterizedTest
    @CsvSource({"5, 12", "12, 5", "12, 1"})
    void isUnknownAndNamesTheBudgetIfASettingHasTooFewFailoversToCompare(int current, int faster) {
        Outcome outcome = decide(
                comparison(500, 0),
                measured(4000, 4000, current, 0, 0, Verdict.VALID),
                measured(2000, 2000, faster, 0, 0, Verdict.VALID));

        assertUnknown(outcome, "4 s and 2 s could not be compared: they had " + current + " and " + faster);
        assertThat(outcome.reason()).endsWith("Run again with --budget 4m.");
    }

    @Test
    void isUnknownIfAFasterSettingHasNoVerdict() {
        Outcome unchecked = decide(comparison(500, 0), healthy(4000), measured(2000, 2000, 12, 0, 0, Verdict.UNKNOWN));
        Outcome openLimit = decide(comparison(500, 9000), healthy(4000), measured(2000, 2000, 12, 0, 0, Verdict.VALID));

        assertUnknown(unchecked, "No verdict on 2 s");
        assertThat(unchecked.reason()).doesNotContain("--budget");
        assertUnknown(openLimit, "Run again with --budget 34m.");
    }

    @Test
    void needsNoComparisonWithASettingThatCannotWin() {
        Measurement few = measured(4000, 4000, 5, 0, 0, Verdict.VALID);

        assertDecides(decide(comparison(500, 0), few, deposed(1000)), Decision.KEEP, 4000);
        assertDecides(decide(comparison(1500, 0), few, healthy(2000)), Decision.KEEP, 4000);
    }

    @Test
    void saysWhyTheChangeBeatsEachShorterTimeout() {
        Outcome outcome = decide(comparison(700, 0), healthy(4000), healthy(2000), healthy(1000), deposed(300));

        assertDecides(outcome, Decision.CHANGE, 2000);
        assertThat(outcome.reason())
                .contains(
                        "1 s would fail over faster, but the margin", "300 ms would fail over faster, but it fails on");
    }

    @Test
    void givesALongerTimeoutMoreTime() {
        ComparisonBudget budget = budget(600, 4, 2);

        assertThat(budget.share()).isBetween(Duration.ofSeconds(360), Duration.ofSeconds(400));
    }

    @Test
    void exceedsItsShareOnlyForTheFailoversOfAComparison() {
        ComparisonBudget budget = budget(300, 4, 2);

        assertThat(budget.allowsMore(pace(4, 5, 40), false)).isTrue();
        assertThat(budget.allowsMore(pace(4, 5, 40), true)).isFalse();
        assertThat(budget.allowsMore(pace(4, 6, 40), false)).isFalse();
        assertThat(budget.allowsMore(pace(4, 5, 61), false)).isFalse();
    }

    @Test
    void leavesLaterSettingsTheFailoversOfAComparison() {
        assertThat(budget(600, 4, 2).allowsMore(pace(4, 6, 45), false)).isTrue();
        assertThat(budget(600, 4, 2).allowsMore(pace(4, 7, 45), false)).isFalse();
    }

    @Test
    void doesNotCountTheStartOfTheClusterForEachFailover() {
        Pace pace = Pace.of(Duration.ofSeconds(1))
                .withFailoverAt(Duration.ofSeconds(40))
                .withFailoverAt(Duration.ofSeconds(48))
                .withFailoverAt(Duration.ofSeconds(60));

        assertThat(pace.timeFor(6)).hasSeconds(90);
    }

    private static ComparisonBudget budget(int seconds, int next, int later) {
        return new ComparisonBudget(
                Duration.ofSeconds(seconds),
                List.of(Duration.ofSeconds(next), Duration.ofSeconds(later)),
                Duration.ZERO);
    }

    private static Pace pace(int election, int failovers, int cycle) {
        return new Pace(
                Duration.ofSeconds(election),
                Duration.ofSeconds((long) failovers * cycle),
                failovers,
                Duration.ofSeconds(cycle));
    }

    @Test
    void keepsCurrentTimeoutIfFasterOneHasMoreElectionsWithoutFault() {
        Outcome outcome = decide(comparison(500, 0), healthy(4000), measured(2000, 2000, 60, 0, 3, Verdict.VALID));

        assertDecides(outcome, Decision.KEEP, 4000);
    }

    @Test
    void replacesFailingTimeoutWithOneThatHasTheMargin() {
        Outcome outcome = decide(comparison(5000, 0), deposed(4000), healthy(6000), healthy(10_000), healthy(20_000));

        assertDecides(outcome, Decision.CHANGE, 10_000);
        assertThat(outcome.reason())
                .contains(
                        "The current setting fails",
                        "caused an election",
                        "6 s would fail over faster, but the margin");
    }

    @Test
    void shortensAsLittleAsTheLimitDemandsIfStallsAreUnknown() {
        Outcome outcome = decide(comparison(0, 3000), healthy(4000), healthy(1000), healthy(2000));

        assertDecides(outcome, Decision.CHANGE, 2000);
        assertThat(outcome.reason()).contains("the longest stall is unknown");
    }

    @Test
    void asksForAFixIfEverySettingFails() {
        Outcome outcome = decide(comparison(5000, 7000), deposed(4000), healthy(10_000));

        assertThat(outcome.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(outcome.decision()).contains(Decision.FIX);
    }

    @Test
    void isUnknownIfEvidenceIsTooThin() {
        MeasuredComparison comparison = comparison(500, 0);

        assertUnknown(
                decide(comparison, measured(4000, 4000, 4, 0, 0, Verdict.VALID), healthy(1000)), "Too few failovers");
        assertUnknown(
                decide(comparison, deposed(4000), measured(8000, 8000, 4, 0, 0, Verdict.VALID)), "No verdict on 8 s");
        assertUnknown(decide(comparison, measured(4000, 4000, 60, 0, 0, Verdict.UNKNOWN)), "could not be checked");
        assertUnknown(decide(comparison, measured(4000, 4000, 6, 0, 7, Verdict.VALID)), "without a fault");
    }

    @Test
    void isUnknownIfTimeoutHasNoEffectOnFailover() {
        Outcome outcome = decide(comparison(500, 0), healthy(4000), measured(1000, 4000, 12, 0, 0, Verdict.VALID));

        assertUnknown(outcome, "Check that the settings reach the nodes");
    }

    @Test
    void isInvalidIfAnySettingViolatesConsistency() {
        Outcome outcome = decide(comparison(500, 0), healthy(4000), measured(2000, 2000, 60, 0, 0, Verdict.INVALID));

        assertThat(outcome.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(outcome.decision()).isEmpty();
    }

    @Test
    void derivesCandidatesFromRequirements() {
        assertThat(comparison(0, 0).candidates()).map(Duration::toMillis).containsExactly(2000L, 8000L);
        assertThat(comparison(700, 0).candidates()).map(Duration::toMillis).containsExactly(1400L, 2800L);
        assertThat(comparison(5000, 0).candidates()).map(Duration::toMillis).containsExactly(10_000L, 20_000L);
        assertThat(comparison(0, 3000).candidates()).map(Duration::toMillis).containsExactly(1000L, 2000L);
    }

    @Test
    void measuresLongerOnlyWhileTheLimitOnFailoverIsUndecided() {
        Measurement twelve = measured(4000, 4000, 12, 0, 0, Verdict.VALID);

        assertThat(comparison(500, 0).needsMore(twelve)).isFalse();
        assertThat(comparison(500, 9000).needsMore(twelve)).isTrue();
        assertThat(comparison(500, 2000).needsMore(twelve)).isFalse();
    }

    private static void assertDecides(Outcome outcome, Decision decision, int timeoutMillis) {
        assertThat(outcome.verdict()).isEqualTo(Verdict.VALID);
        assertThat(outcome.decision()).contains(decision);
        assertThat(outcome.chosen().map(row -> row.setting().election())).contains(Duration.ofMillis(timeoutMillis));
    }

    private static void assertUnknown(Outcome outcome, String reason) {
        assertThat(outcome.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(outcome.chosen()).isEmpty();
        assertThat(outcome.reason()).contains(reason);
    }

    /** Zero stands for no pause, or no limit on failover time. */
    private static MeasuredComparison comparison(int pauseMillis, int maxOutageMillis) {
        TunedDeployment deployment = TunedDeployment.of(
                PRODUCT,
                TimeoutSetting.current(PRODUCT).timeouts(),
                Observations.NONE,
                SampleDeployments.unlessZero(pauseMillis),
                List.of(),
                PRODUCT.defaultLeaderFault(),
                SampleDeployments.evaluator(PRODUCT, pauseMillis, maxOutageMillis)
                        .deployment()
                        .limits());
        return new MeasuredComparison(new Evaluator(deployment, 1), SearchPreferences.DEFAULT_MARGIN);
    }

    private static Outcome decide(MeasuredComparison comparison, Measurement... measurements) {
        List<Row> rows = Stream.of(measurements)
                .map(measured -> comparison.row(setting(measured), measured, SampleDeployments.pace(measured)))
                .toList();
        return comparison.decide(rows);
    }

    private static TimeoutSetting setting(Measurement measured) {
        return new TimeoutSetting(measured.timeouts().election(), Map.of());
    }

    private static Measurement healthy(int timeoutMillis) {
        return measured(timeoutMillis, timeoutMillis, 60, 0, 0, Verdict.VALID);
    }

    /** Returns trials in which a pause cost the leader its role. */
    private static Measurement deposed(int timeoutMillis) {
        return measured(timeoutMillis, timeoutMillis, 60, 1, 0, Verdict.VALID);
    }

    private static Measurement measured(
            int timeoutMillis, int outageMillis, int failovers, int elections, int spurious, Verdict consistency) {
        return new Measurement(
                new TimeoutSetting(Duration.ofMillis(timeoutMillis), Map.of()).timeouts(),
                IntStream.range(outageMillis, outageMillis + failovers)
                        .mapToObj(each ->
                                new Measurement.Failover(Duration.ofMillis(each), Optional.empty(), Optional.empty()))
                        .toList(),
                SampleDeployments.pauses(failovers, elections),
                spurious,
                Optional.empty(),
                new Measurement.Consistency(consistency, "reason", 100));
    }
}
