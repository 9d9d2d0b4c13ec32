package io.schism.checkers.spi.stats;

import io.schism.checkers.CheckResult;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The details of the {@link Statistics} checker. They are read from the verdict, so that listing runs needs no
 * histories.
 *
 * @param operations the number of invoked operations, excluding bookkeeping
 * @param okPerSecond the successful operations per second, or null if not measured
 * @param unsupported the number of requests that the server does not implement, by kind
 */
public record StatisticsMetrics(
        long operations,
        long bookkeeping,
        double seconds,
        @Nullable Double okPerSecond,
        Outcomes all,
        Map<String, Outcomes> byF,
        UnexpectedErrors.Summary unexpectedErrors,
        Optional<Map<String, Long>> unsupported) {
    /** The number of operations by outcome, and the latencies of the successful ones if there are any. */
    public record Outcomes(
            long ok,
            long fail,
            long info,
            long open,
            @Nullable Latencies latencyMs) {}

    /** Quantiles of the latency. */
    public record Latencies(double min, double p50, double p90, double p95, double p99, double p999, double max) {}

    /** Returns the metrics in a result or its parts; empty if it has none. */
    public static Optional<StatisticsMetrics> in(@Nullable CheckResult result) {
        return Optional.ofNullable(result)
                .flatMap(run -> run.find(Statistics.NAME))
                .flatMap(part -> part.details(StatisticsMetrics.class));
    }

    /** Returns the number of invocations and completions, including those of bookkeeping operations. */
    public long historyLines() {
        return byF.values().stream()
                .mapToLong(f -> 2 * (f.ok + f.fail + f.info) + f.open)
                .sum();
    }

    /** Returns the median latency of successful operations in milliseconds, or null if there are none. */
    public @Nullable Double p50() {
        return all.latencyMs == null ? null : all.latencyMs.p50;
    }

    /** Returns the p99 latency of successful operations in milliseconds, or null if there are none. */
    public @Nullable Double p99() {
        return all.latencyMs == null ? null : all.latencyMs.p99;
    }
}
