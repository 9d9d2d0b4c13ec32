package io.schism.core.spi.verdict;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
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
import java.util.stream.Collectors;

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

    /** The findings after which a measurement may reflect the harness rather than the system. */
    private static final Set<String> HARNESS_FAILURES = Set.of("harness", "environment", "engine");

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

    /**
     * Adds the result of these limits to the combined result of a run. The run's reason is never replaced: an exceeded
     * limit is appended to the reason of a run that is otherwise unknown.
     */
    public CheckResult addTo(CheckResult run) {
        if (equals(NONE)) {
            return run;
        }
        CheckResult limits = check(run);
        List<CheckResult> parts = new ArrayList<>(run.parts().isEmpty() ? List.of(run) : run.parts());
        parts.add(limits);
        String reason = run.reason();
        if (limits.verdict() != Verdict.VALID && run.verdict() == Verdict.VALID) {
            reason = limits.reason();
        } else if (limits.verdict() == Verdict.INVALID && run.verdict() == Verdict.UNKNOWN) {
            reason += "; " + limits.reason();
        }
        return CheckResult.of(run.checker(), run.verdict().and(limits.verdict()), reason, Map.of())
                .withParts(parts);
    }

    private CheckResult check(CheckResult run) {
        if (run.parts().stream()
                .anyMatch(part -> part.verdict() == Verdict.UNKNOWN && HARNESS_FAILURES.contains(part.checker()))) {
            return CheckResult.unknown(Assessment.LIMITS, "not checked, because the harness failed");
        }
        List<Measurement> measurements = measure(run);
        Map<String, String> exceeded = new LinkedHashMap<>();
        measurements.stream().filter(Measurement::exceeded).forEach(limit -> exceeded.put(limit.id, limit.describe()));
        if (exceeded.isEmpty()) {
            return CheckResult.of(
                    Assessment.LIMITS,
                    measurements.stream().allMatch(limit -> limit.value.isPresent()) ? Verdict.VALID : Verdict.UNKNOWN,
                    measurements.stream().map(Measurement::describe).collect(Collectors.joining("; ")),
                    Map.of());
        }
        return CheckResult.of(
                Assessment.LIMITS,
                Verdict.INVALID,
                String.join("; ", exceeded.values()),
                new Failure.ExceededLimits(exceeded));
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
