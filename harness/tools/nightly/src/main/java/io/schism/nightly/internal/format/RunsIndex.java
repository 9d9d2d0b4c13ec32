package io.schism.nightly.internal.format;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonFormat;

/**
 * The content of {@code .index/runs.jsonl}: what later campaigns need of {@code campaign.jsonl}. What runs have in
 * common stands once, and they refer to it by its position. The numerous records are arrays, which are faster to read.
 */
public record RunsIndex(
        List<Subject> subjects,
        List<Kind> kinds,
        List<Precedent> precedents,
        List<IndexedFinding> sightings,
        List<Run> runs) {
    /** Raise it when a key changes. An index needs no migration, because another build of Schism rebuilds it. */
    public static final int VERSION = 2;

    /** What a run has tested. */
    public record Subject(String target, String system, String build) {}

    /** The failures of a run, without their counts. */
    public record Kind(String digest, Map<String, String> failures, List<String> decisions) {}

    /** The harm of an {@link IndexedFinding}. */
    public record Precedent(String system, boolean otherSettings, String bug, List<String> anomalies) {}

    /** A finding that passes, or that a baseline may accept. */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    public record IndexedFinding(String gist, int precedent, boolean lasting, int decision) {}

    /** A line of {@code campaign.jsonl}. */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    public record Run(
            int subject,
            String workload,
            List<String> faults,
            @Nullable Long seed,
            boolean planned,
            boolean conclusive,
            boolean failedFast,
            @Nullable Findings findings) {}

    /** What a {@link Run} has found. */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    public record Findings(
            long offset,
            long startedSecond,
            int startedNano,
            String directory,
            int kind,
            List<Long> violations,
            List<String> verifiedFaults,
            List<Integer> sightings) {}
}
