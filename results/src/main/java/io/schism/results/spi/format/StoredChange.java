package io.schism.results.spi.format;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;

/** The content of {@code change.json}. */
public record StoredChange(
        Coverage change,
        long comparedEpisodes,
        @JsonInclude long cutShort,
        long unconfirmedDifferences,
        List<Difference> differences,
        List<Fix> fixed,
        int unplayedSchedules,
        @Nullable Reactions failure) {
    public static final StoredFormat<StoredChange> FORMAT = StoredFormat.of(StoredChange.class)
            .amended(change -> {
                if (change.has("unconfirmed")) {
                    change.set("unconfirmedDifferences", change.remove("unconfirmed"));
                }
            });

    /** Which of the changed lines ran. */
    public record Coverage(
            @Nullable Integer lines, @Nullable Integer reached, List<Missed> missed, String note) {}

    /** The changed lines of one file that never ran. */
    public record Missed(String file, List<Integer> lines) {}

    /** One way in which the builds react differently. */
    public record Difference(
            String kind,
            long episodes,
            String reproducer,
            int steps,
            long continuations,
            Reactions builds,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Response response) {}

    /** A difference in what a client receives. */
    public record Response(
            String id, boolean accepted, String request, String reference, String build, String trials) {}

    /** A failure that only the reference has. */
    public record Fix(
            String anomaly,
            String bug,
            String message,
            String reproducer,
            StoredFailure.Rate reference,
            StoredFailure.Rate build) {}

    /** The reactions of both builds to one schedule. */
    public record Reactions(String cluster, Map<String, String> settings, List<String> injected, List<Row> rows) {}

    /** One step on both builds. */
    public record Row(int number, String step, List<String> build, List<String> reference) {}
}
