package io.schism.results.spi.format;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSubTypes;
import shaded.schism.com.fasterxml.jackson.annotation.JsonTypeInfo;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * A line of {@code campaign.jsonl}: one run of a campaign.
 *
 * @param target the name from which the ids of its failures are computed
 * @param test the keys of a test file
 * @param verdict the id of the verdict, or {@code failed} if the run ended without one
 */
public record CampaignLine(
        Purpose purpose,
        String target,
        String workload,
        List<String> faults,
        List<String> arguments,
        @Omissible String plugin,
        Map<String, Object> test,
        @Omissible @Nullable Tested tested,
        Instant started,
        long durationMs,
        boolean failedFast,
        String directory,
        Map<String, Double> metrics,
        List<String> verifiedFaults,
        @Omissible List<Gap> gaps,
        String verdict,
        String reason,
        List<StoredFailure> failures,
        String incomplete,
        @Omissible List<StoredFailure> starved,
        Explanation explanation) {
    public static final StoredFormat<CampaignLine> FORMAT = StoredFormat.of(CampaignLine.class)
            .amended(line -> {
                if (line.path("explanation").path("search") instanceof ObjectNode search) {
                    StoredComparison.amend(search);
                }
            });

    /** The parts of the target. */
    public record Tested(String system, String software, boolean inLockStep) {}

    /** The items of one kind that a run has left out for the same reason. */
    public record Gap(String kind, List<String> ids, String leftOut, String reason) {}

    /** Why the campaign made a run. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Canary.class, name = "canary"),
        @JsonSubTypes.Type(value = Regression.class, name = "regression"),
        @JsonSubTypes.Type(value = Planned.class, name = "planned")
    })
    public sealed interface Purpose {}

    /** A run with a seeded bug, with which early builds began a campaign. */
    public record Canary() implements Purpose {}

    /** The replay of a regression file. */
    public record Regression(String target, String file, String sha256) implements Purpose {}

    /** A run of the plan, counted from 1. */
    public record Planned(int number) implements Purpose {}

    /** What a run says about its build and its violations. */
    public record Explanation(
            String cause,
            String bug,
            String reason,
            String workaround,
            @Omissible String build,
            @Omissible String version,
            @Omissible List<StoredCards.Card> cards,
            @Omissible List<String> obstacles,
            @Omissible @Nullable StoredComparison search,
            @Omissible @Nullable Boolean referenceInconclusive,
            @Omissible Map<String, StoredComparison.Cause> diagnoses,
            @Omissible List<StoredComparison.Finding> excused,
            @Omissible @Nullable Boolean customBuild) {}
}
