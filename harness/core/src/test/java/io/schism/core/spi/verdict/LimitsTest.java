package io.schism.core.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.checkers.spi.stats.UnexpectedErrors;
import io.schism.results.spi.result.RunScope;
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
    private static final CheckResult NOT_RECOVERED = CheckResult.unknown("recovery", "the cluster did not recover");

    @Test
    void passesAtExactlyTheLimits() {
        CheckResult result = LIMITS.addTo(run(2000, 5000, 0.005));

        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(Failure.in(result)).isEmpty();
    }

    @Test
    void reportsEveryExceededLimitWithoutBlamingSafety() {
        CheckResult result = LIMITS.addTo(run(2001, 5001, 0.0123));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).endsWith("the error rate outside faults was 1.23 %, over the limit of 0.5 %");
        assertThat(Failure.in(result))
                .extracting(found -> found.anomaly().id())
                .containsExactly("p99", "outage", "errors");
        assertThat(verdicts(result)).containsExactly("valid", "invalid", "valid");
    }

    @Test
    void keepsTheReasonOfAnIncompleteRun() {
        CheckResult result = LIMITS.addTo(run(3000, 0, 0, NOT_RECOVERED));

        assertThat(result.reason()).startsWith("recovery: the cluster did not recover; p99 latency was ");
        assertThat(verdicts(result)).containsExactly("unknown", "invalid", "unknown");
    }

    @Test
    void keepsAllThreeResultsApart() {
        CheckResult lost = CheckResult.invalid("set", "Lost write.", Map.of(), List.of());

        CheckResult result = LIMITS.addTo(run(3000, 0, 0, NOT_RECOVERED, lost));

        assertThat(result.reason()).isEqualTo("Lost write.");
        assertThat(verdicts(result)).containsExactly("invalid", "invalid", "unknown");
        assertThat(Failure.in(result)).extracting(Failure::checker).containsExactly("set", "limits");
    }

    @Test
    void doesNotBlameTheSystemAfterAHarnessFailure() {
        CheckResult result = LIMITS.addTo(run(3000, 0, 0, CheckResult.unknown("harness", "the proxy died")));

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).isEqualTo("harness: the proxy died");
    }

    @Test
    void isUnknownIfALimitWasNotMeasured() {
        CheckResult unmeasured = CheckResult.compose("run", List.of(CheckResult.valid("linearizable", "fine")));

        CheckResult result = LIMITS.addTo(RunScope.add(unmeasured, LIMITS.scope(unmeasured)));

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).startsWith("not checked: limit max-p99");
        assertThat(Assessment.of(result).limits().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(LIMITS.scope(run(1, 1, 0)).gaps()).isEmpty();
    }

    private static List<String> verdicts(CheckResult result) {
        return Assessment.of(result).rows().stream()
                .map(Assessment.Row::verdict)
                .toList();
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
