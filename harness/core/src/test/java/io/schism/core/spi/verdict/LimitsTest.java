package io.schism.core.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.checkers.spi.stats.UnexpectedErrors;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LimitsTest {
    private static final Limits LIMITS =
            new Limits(Optional.of(Duration.ofSeconds(2)), Optional.of(Duration.ofSeconds(5)), Optional.of(0.5));
    private static final Problem NOT_RECOVERED = new Problem(Problem.Kind.RECOVERY, "the cluster did not recover");

    @Test
    void passesAtExactlyTheLimits() {
        Result result = resultOf(run(2000, 5000, 0.005));

        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(result.observed().failures()).isEmpty();
    }

    @Test
    void reportsEveryExceededLimitWithoutBlamingSafety() {
        Result result = resultOf(run(2001, 5001, 0.0123));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).endsWith("the error rate outside faults was 1.23 %, over the limit of 0.5 %");
        assertThat(result.observed().failures())
                .extracting(found -> found.anomaly().id())
                .containsExactly("p99", "outage", "errors");
        assertThat(verdicts(result)).containsExactly("valid", "invalid", "valid");
    }

    @Test
    void keepsTheReasonOfAnIncompleteRun() {
        Result result = resultOf(run(3000, 0, 0), NOT_RECOVERED);

        assertThat(result.reason()).startsWith("recovery: the cluster did not recover; p99 latency was ");
        assertThat(verdicts(result)).containsExactly("unknown", "invalid", "unknown");
    }

    @Test
    void keepsAllThreeResultsApart() {
        CheckResult lost = CheckResult.invalid("set", "Lost write.", Map.of(), List.of());

        Result result = resultOf(run(3000, 0, 0, lost), NOT_RECOVERED);

        assertThat(result.reason()).isEqualTo("Lost write.");
        assertThat(verdicts(result)).containsExactly("invalid", "invalid", "unknown");
        assertThat(result.observed().failures()).extracting(Failure::checker).containsExactly("set", "limits");
    }

    @Test
    void doesNotBlameTheSystemAfterAHarnessFailure() {
        Result result = resultOf(run(3000, 0, 0), new Problem(Problem.Kind.HARNESS, "the proxy died"));

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).isEqualTo("harness: the proxy died");
    }

    @Test
    void isUnknownIfALimitWasNotMeasured() {
        CheckResult unmeasured = CheckResult.compose("run", List.of(CheckResult.valid("linearizable", "fine")));

        Result result = resultOf(unmeasured);

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).startsWith("not checked: limit max-p99");
        assertThat(result.assessment().limits().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(LIMITS.scope(run(1, 1, 0)).gaps()).isEmpty();
    }

    private static Result resultOf(CheckResult checks, Problem... problems) {
        Observed run = Observed.of(checks, List.of(problems), false).withScope(LIMITS.scope(checks));
        return Judge.run(LIMITS.addTo(run), TestTarget.ofHistory("history.jsonl"));
    }

    private static List<String> verdicts(Result result) {
        return result.assessment().rows().stream().map(Assessment.Row::verdict).toList();
    }

    private static CheckResult run(double p99Ms, double outageMs, double errors, CheckResult... others) {
        List<CheckResult> parts = new ArrayList<>(List.of(others));
        StatisticsMetrics.Outcomes all = new StatisticsMetrics.Outcomes(
                100, 0, 0, 0, new StatisticsMetrics.Latencies(1, 1, 1, 1, p99Ms, 9999, 9999));
        StatisticsMetrics statistics = new StatisticsMetrics(
                100, 0, 1, 100.0, all, Map.of(), new UnexpectedErrors.Summary(0, List.of()), Optional.empty());
        AvailabilityMetrics availability = new AvailabilityMetrics(
                null, outageMs, null, Optional.empty(), Optional.empty(), errors, 0, Map.of(), List.of());
        parts.add(CheckResult.of("statistics", Verdict.VALID, "", statistics));
        parts.add(CheckResult.of("availability", Verdict.VALID, "", availability));
        return CheckResult.compose("run", parts);
    }
}
