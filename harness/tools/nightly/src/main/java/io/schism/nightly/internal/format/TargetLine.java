package io.schism.nightly.internal.format;

import io.schism.results.spi.format.Omissible;
import io.schism.results.spi.format.StoredFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A line of {@code targets.jsonl}, and a target in {@link CampaignPlanFile}. A change needs a migration of both formats. */
public record TargetLine(
        String name,
        Map<String, Object> options,
        List<String> workloads,
        List<String> faults,
        int weight,
        Map<String, String> leftOut,
        String exploredAs,
        Builds builds,
        @Omissible String software,
        @Omissible Map<String, String> causes,
        @Omissible Map<String, Object> lockStep,
        @Omissible List<Origin> origins,
        @Omissible List<Dropped> dropped) {
    public static final StoredFormat<TargetLine> FORMAT = StoredFormat.of(TargetLine.class);

    /** Where the user has written a setting. */
    public record Origin(String id, String part, String otherwise, String spelling, String file) {}

    /** A part of the user's configuration that the runs lack. */
    public record Dropped(String name, String cause, String reason) {}

    /** The tested build and its reference. */
    public record Builds(
            Build tested,
            Build reference,
            String against,
            boolean released,
            boolean identical,
            String problem,
            @Omissible @Nullable Upgrade upgrade) {}

    /** The upgrade between two {@link Builds} of different versions. */
    public record Upgrade(
            String from,
            String to,
            String start,
            Map<String, String> settings,
            String noUpgrade,
            String noRollback,
            int flags,
            List<RejectedFlag> rejected,
            @Omissible List<String> unchecked) {}

    /** A flag that one version of an {@link Upgrade} rejects. */
    public record RejectedFlag(String version, String flag, String replacement) {}

    /** One of the {@link Builds}. */
    public record Build(String description, String version, String sha256) {}
}
