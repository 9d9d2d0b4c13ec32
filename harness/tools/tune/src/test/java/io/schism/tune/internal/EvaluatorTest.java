package io.schism.tune.internal;

import static io.schism.tune.internal.SampleDeployments.ETCD;
import static io.schism.tune.internal.SampleDeployments.evaluate;
import static io.schism.tune.internal.SampleDeployments.evaluator;
import static io.schism.tune.internal.SampleDeployments.measured;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.org.apache.commons.statistics.distribution.BinomialDistribution;

class EvaluatorTest {
    private static final Timeouts DEFAULTS = ETCD.defaultTimeouts();

    @ParameterizedTest
    @CsvSource({
        "1, 10, is not above the round trip (12 ms)",
        "100, 100, is not above the heartbeat",
        "100, 400, at least five heartbeats"
    })
    void rejectsASettingThatCannotWork(int heartbeat, int election, String finding) {
        Evaluation result =
                evaluator(ETCD, 0, 0).evaluate(new Timeouts(Duration.ofMillis(heartbeat), Duration.ofMillis(election)));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.findings()).singleElement().asString().contains(finding);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            every requirement is met,               500, 5000, 60, 1300, 0, VALID,   VALID
            a pause caused an election,             500, 5000, 60, 1300, 1, VALID,   INVALID
            only the simulated pause does,         1100, 5000, 60, 1300, 0, VALID,   UNKNOWN
            both do,                               1100, 5000, 60, 1300, 9, VALID,   INVALID
            failover is too slow,                   500, 5000,  6, 6000, 0, VALID,   INVALID
            ten failovers do not bound the p90,     500, 5000, 10, 1300, 0, VALID,   UNKNOWN
            but suffice without a limit,            500,    0, 10, 1300, 0, VALID,   VALID
            four do not,                            500,    0,  4, 1300, 0, VALID,   UNKNOWN
            the simulation fails nothing undecided, 500,  800,  1, 1300, 0, VALID,   UNKNOWN
            nor what was measured to pass,          500,  800, 60,  600, 0, VALID,   VALID
            and passes nothing,                     500, 5000,  0, 1300, 0, VALID,   UNKNOWN
            the history is not linearizable,        500, 5000, 60, 1300, 0, INVALID, INVALID
            the history could not be checked,       500, 5000, 60, 1300, 0, UNKNOWN, UNKNOWN
            """)
    void evaluatesAMeasurement(
            String name,
            int pause,
            int limit,
            int failovers,
            int outage,
            int elections,
            Verdict history,
            Verdict expected) {
        Measurement trials = measured(DEFAULTS, IntStream.range(outage, outage + failovers), elections, history);

        assertThat(evaluate(evaluator(ETCD, pause, limit), trials).verdict())
                .as(name)
                .isEqualTo(expected);
    }

    @Test
    void reportsUnknownWhenTheMeasurementWasAborted() {
        Measurement aborted = exceeding(60, 0)
                .and(new Measurement(
                        DEFAULTS,
                        List.of(),
                        List.of(),
                        0,
                        Optional.of("no write succeeded"),
                        exceeding(1, 0).consistency()));

        assertThat(evaluate(evaluator(ETCD, 0, 0), aborted).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void reportsUnknownWhenOnlyAStallInRealTimeCausedAnElection() {
        Measurement both = measured(DEFAULTS, IntStream.range(1300, 1306), 1, Verdict.VALID)
                .withVirtual(exceeding(100, 0), Duration.ZERO);

        assertThat(evaluate(evaluator(ETCD, 500, 0), both).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"1, 0, INVALID, pause of 500 ms", "0, 1, UNKNOWN, fsync of 700 ms"})
    void attributesAnElectionToTheStallThatCausedIt(int afterPause, int afterFsync, Verdict expected, String stall) {
        Measurement failovers = exceeding(6, 0);
        List<InjectedStall> stalls = List.of(
                new InjectedStall(InjectedStall.Kind.PAUSE, Duration.ofMillis(500), 6, afterPause),
                new InjectedStall(InjectedStall.Kind.FSYNC, Duration.ofMillis(700), 6, afterFsync));

        Evaluation result = evaluate(
                evaluator(ETCD, 500, 0, "700ms/1h"),
                new Measurement(DEFAULTS, failovers.lost(), stalls, 0, Optional.empty(), failovers.consistency()));

        assertThat(result.verdict()).isEqualTo(expected);
        assertThat(result.findings()).containsExactly("A leader's " + stall + " caused an election in 1 of 6 trials.");
    }

    @ParameterizedTest
    @CsvSource({"1900, VALID", "2500, VALID", "9000, UNKNOWN"})
    void virtualFailoversDoNotOutvoteARealOneThatTheyCannotExplain(int slowest, Verdict expected) {
        Measurement both = measured(DEFAULTS, IntStream.of(1300, 1300, slowest), 0, Verdict.VALID)
                .withVirtual(exceeding(200, 1), Duration.ZERO);

        assertThat(evaluate(evaluator(ETCD, 500, 2000), both).verdict()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"2000, INVALID, the limit is 2 s", "2900, UNKNOWN, depends on the load", "4500, VALID, ''"})
    void theAssumedShareOfUnevenLogsDecidesNothing(int limit, Verdict expected, String finding) {
        Conditions ratis = SampleConditions.of("ratis", 3, Duration.ofMillis(2), Duration.ZERO, 0, Duration.ZERO);
        Timeouts setting = new Timeouts(Duration.ofMillis(500), Duration.ofSeconds(2));
        IntStream alternating = IntStream.range(0, 200).map(i -> i % 2 == 0 ? 2500 : 4000);
        Measurement both = measured(setting, IntStream.range(2500, 2506), 0, Verdict.VALID)
                .withVirtual(measured(setting, alternating, 0, Verdict.VALID), Duration.ZERO);

        Requirement failover = evaluate(evaluator(ratis, 0, limit), both).rows().get(0);

        assertThat(failover.verdict()).isEqualTo(expected);
        assertThat(failover.finding()).contains(finding);
    }

    @Test
    void aimsBothKindsOfStallAtTheLeaderExceptThoseThatMayCauseAnElection() {
        FailoverTrials trials = evaluator(ETCD, 500, 0, "300ms/10s", "5s/2000h").trials(DEFAULTS);

        assertThat(trials.pause()).hasMillis(500);
        assertThat(trials.slowSync()).hasMillis(300);
    }

    /** Sums the exact probabilities over all sample sizes, which bounds the rate for any rule of stopping. */
    @Test
    @Tag("slow")
    void aSettingThatExceedsItsLimitInAFifthOfFailoversPassesAtMostOneCheckInAHundred() {
        Evaluator evaluator = evaluator(ETCD, 0, 2000);
        double passRate = 0;
        int mostThatPass = -1;
        for (int failovers = 1; failovers <= 2_000; failovers++) {
            while (evaluate(evaluator, exceeding(failovers, mostThatPass + 1)).verdict() == Verdict.VALID) {
                mostThatPass++;
            }
            passRate += BinomialDistribution.of(failovers, 0.2).cumulativeProbability(mostThatPass);
        }

        System.out.println("false passes: " + passRate);
        assertThat(passRate).isPositive().isLessThanOrEqualTo(0.01);
        assertThat(BinomialDistribution.of(2_000, 0.05).cumulativeProbability(mostThatPass))
                .as("a setting that exceeds its limit in one failover of twenty passes")
                .isGreaterThan(0.99);
    }

    private static Measurement exceeding(int failovers, int slow) {
        return measured(DEFAULTS, IntStream.range(0, failovers).map(i -> i < slow ? 2500 : 1300), 0, Verdict.VALID);
    }
}
