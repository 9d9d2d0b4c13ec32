package io.schism.results.spi.format;

import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSetter;
import shaded.schism.com.fasterxml.jackson.annotation.Nulls;

/** A line of {@code crash-points.jsonl}: a point that was discovered, or an attempt to crash a node there. */
public record CrashPointLine(Point point, @Nullable Attempt attempt) {
    public static final StoredFormat<CrashPointLine> FORMAT = StoredFormat.of(CrashPointLine.class);

    /** A step in a situation. */
    public record Point(String situation, Step step) {}

    /** A file operation, or a log line if the operation is null. */
    public record Step(
            @JsonSetter(nulls = Nulls.SET) @Nullable String operation, String pattern) {}

    /** How a node was crashed, and with what outcome. */
    public record Attempt(String mode, String node, int fault, String outcome) {}
}
