package io.schism.core.internal.options;

import io.schism.core.spi.verdict.Limits;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that set the {@link Limits} of a run. Picocli fills them in. Not thread-safe. */
public final class LimitOptions {
    @Option(
            names = "--max-p99",
            paramLabel = "TIME",
            description = "Fail if the p99 latency of successful operations exceeds this, such as 500ms.")
    private @Nullable Duration p99;

    @Option(
            names = "--max-outage",
            paramLabel = "TIME",
            description = "Fail if reads or writes are unavailable for longer while a majority of the nodes is up.")
    private @Nullable Duration outage;

    @Option(
            names = "--max-errors",
            paramLabel = "PERCENT",
            description = "Fail if a larger share of the operations outside faults is not served, such as 1%%.")
    private @Nullable String errors;

    public Limits build() {
        return new Limits(
                Optional.ofNullable(p99),
                Optional.ofNullable(outage),
                Optional.ofNullable(errors)
                        .map(text -> Limits.percentage(text)
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "--max-errors (" + text + ") is not a percentage; write it as 1% or 0.5%"))));
    }
}
