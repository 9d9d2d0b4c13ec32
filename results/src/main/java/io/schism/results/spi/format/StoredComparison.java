package io.schism.results.spi.format;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** The content of {@code comparison.json}. */
public record StoredComparison(
        Build reference,
        long episodes,
        long oldEpisodes,
        long slipped,
        long undecidedEpisodes,
        List<Finding> old,
        List<Finding> undecided) {
    public static final StoredFormat<StoredComparison> FORMAT =
            StoredFormat.of(StoredComparison.class).amended(StoredComparison::amend);

    /** The reference build. */
    public record Build(
            String software,
            String sha256,
            boolean unchanged,
            @JsonInclude String program) {}

    /** The violations that have one cause. */
    public record Finding(
            String anomaly,
            long episodes,
            String message,
            String reproducer,
            int steps,
            List<String> otherAnomalies,
            String bug,
            String caveat,
            StoredFailure.Basis comparison,
            Cause diagnosis) {}

    /** The cause of a finding. */
    public record Cause(
            String cause,
            String title,
            String advice,
            String leadsTo,
            Needs needs,
            @Omissible @Nullable Boolean documented) {}

    /** The faults and settings that a reproducer needs. */
    public record Needs(List<String> faults, Map<String, String> settings, boolean shrunk) {}

    /** Completes the findings that were written without a diagnosis. */
    public static void amend(ObjectNode comparison) {
        StoredFormat.objectsIn(comparison.path("old")).forEach(finding -> diagnose(finding, true));
        StoredFormat.objectsIn(comparison.path("undecided")).forEach(finding -> diagnose(finding, false));
    }

    private static void diagnose(ObjectNode finding, boolean old) {
        if (finding.has("diagnosis")) {
            return;
        }
        if (finding.remove("harm") != null) {
            finding.putArray("otherAnomalies");
        }
        if (!finding.has("comparison") && !finding.has("bug")) {
            finding.put("bug", "");
            ObjectNode basis = finding.putObject("comparison").put("basis", old ? "reproduced" : "sampled");
            if (!old) {
                basis.put("seenOnReference", false).put("ordinal", 1);
                List.of("build", "reference")
                        .forEach(key -> basis.putObject(key).put("failed", 0).put("played", 0));
            }
        }
        String anomaly = finding.path("anomaly").asString("");
        String bug = finding.path("bug").asString("");
        String cause = bug.isEmpty() ? anomaly : bug;
        finding.put("caveat", finding.path("caveat").asString(""));
        ObjectNode needs = finding.putObject("diagnosis")
                .put("cause", cause)
                .put("title", cause)
                .put("advice", "")
                .put("leadsTo", anomaly)
                .putObject("needs")
                .put("shrunk", false);
        needs.putArray("faults");
        needs.putObject("settings");
    }
}
