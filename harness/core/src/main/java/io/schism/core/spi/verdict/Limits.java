package io.schism.core.spi.verdict;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.results.spi.result.MeasuredLimits;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits on the quality of service. A run that exceeds one is invalid even without a violation. Immutable.
 *
 * @param p99 the maximum p99 latency of successful operations
 * @param outage the maximum unavailability of reads or writes while a majority of the nodes is up
 * @param errors the maximum percentage of operations that no node served although no fault affected them
 */
public record Limits(Optional<Duration> p99, Optional<Duration> outage, Optional<Double> errors) {
    public static final Limits NONE = new Limits(Optional.empty(), Optional.empty(), Optional.empty());

    private static final Pattern PERCENTAGE = Pattern.compile("(\\d+(?:\\.\\d+)?) ?%");

    /** The problems after which a measurement may reflect the harness rather than the system. */
    private static final Set<Problem.Kind> HARNESS_FAILURES =
            Set.of(Problem.Kind.HARNESS, Problem.Kind.ENVIRONMENT, Problem.Kind.ENGINE);

    /** Parses a percentage from 0 to 100, such as {@code 0.5%}; empty if the text is not one. */
    public static Optional<Double> percentage(String text) {
        Matcher matcher = PERCENTAGE.matcher(text);
        return matcher.matches()
                ? Optional.of(Double.valueOf(matcher.group(1))).filter(percent -> percent <= 100)
                : Optional.empty();
    }

    /** Formats a percentage without the sign, an exponent or trailing zeros. */
    public static String plain(double percent) {
        return BigDecimal.valueOf(percent).stripTrailingZeros().toPlainString();
    }

    /** Returns what a run has observed, with the measurements of these limits. */
    public Observed addTo(Observed run) {
        if (equals(NONE)) {
            return run;
        }
        if (run.problems().stream().map(Problem::kind).anyMatch(HARNESS_FAILURES::contains)) {
            return run.withLimits(new MeasuredLimits("not checked, because the harness failed", Map.of(), true));
        }
        List<Measurement> all = measure(run.checks());
        Map<String, String> exceeded = new LinkedHashMap<>();
        all.stream().filter(Measurement::exceeded).forEach(limit -> exceeded.put(limit.id, limit.describe()));
        return run.withLimits(new MeasuredLimits(
                String.join(
                        "; ",
                        exceeded.isEmpty()
                                ? all.stream().map(Measurement::describe).toList()
                                : exceeded.values()),
                exceeded,
                exceeded.isEmpty() && all.stream().anyMatch(limit -> limit.value.isEmpty())));
    }

    /** Returns the limits as items that the user has asked for. One without a measurement has no checked case. */
    public Scope scope(CheckResult run) {
        return new Scope(measure(run).stream()
                .map(limit -> ScopeItem.checked(
                                ScopeItem.Kind.LIMIT, "max-" + limit.id, limit.value.isPresent() ? 1 : 0)
                        .because(
                                Omission.Cause.NOT_REACHED,
                                "too few operations to measure it; raise the time limit or the rate")
                        .requested())
                .toList());
    }

    private List<Measurement> measure(CheckResult run) {
        AvailabilityMetrics availability = AvailabilityMetrics.in(run);
        List<Measurement> measurements = new ArrayList<>();
        p99.ifPresent(limit -> measurements.add(
                time("p99", "p99 latency", limit, StatisticsMetrics.in(run).map(StatisticsMetrics::p99))));
        outage.ifPresent(limit -> measurements.add(time(
                "outage", "the longest outage", limit, Optional.ofNullable(availability.longestGapWithMajorityMs()))));
        errors.ifPresent(limit -> measurements.add(new Measurement(
                "errors",
                "the error rate outside faults",
                plain(limit) + " %",
                Optional.ofNullable(availability.errorsWithoutFault())
                        .map(share ->
                                new Value(String.format(Locale.ROOT, "%.2f %%", share * 100), share > limit / 100)))));
        return measurements;
    }

    private static Measurement time(String id, String label, Duration limit, Optional<Double> millis) {
        return new Measurement(
                id,
                label,
                Formats.duration(limit.toNanos()),
                millis.map(value -> new Value(Formats.millis(value), value > limit.toNanos() / 1e6)));
    }

    private record Value(String text, boolean exceeded) {}

    /** A limit and the measured value, which is empty if the run had too few operations to measure it. */
    private record Measurement(String id, String label, String limit, Optional<Value> value) {
        boolean exceeded() {
            return value.filter(Value::exceeded).isPresent();
        }

        String describe() {
            return value.map(measured -> label + " was " + measured.text + (measured.exceeded ? ", over" : ", within")
                            + " the limit of " + limit)
                    .orElse(label + " was not measured (too few operations)");
        }
    }
}
