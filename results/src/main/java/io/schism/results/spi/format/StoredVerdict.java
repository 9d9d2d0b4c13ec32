package io.schism.results.spi.format;

import java.util.List;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** The content of {@code verdict.json}. */
public record StoredVerdict(
        String verdict,
        String reason,
        @Omissible String status,
        @Omissible @Nullable Long firstViolationNanos,
        @Omissible @Nullable Bug knownBug,
        @Omissible String cause,
        @Omissible @Nullable Boolean failedFast,
        @Omissible @Nullable Results results,
        @Omissible List<StoredFailure> failures,
        @Omissible List<Decided> decisions,
        @Omissible List<String> notTested,
        List<String> notes,
        List<StoredCheck> checkers) {
    public static final StoredFormat<StoredVerdict> FORMAT =
            StoredFormat.of(StoredVerdict.class).amended(StoredVerdict::amend);

    /** The known bug that the run shows or resembles. */
    public record Bug(
            String id,
            boolean confirmed,
            String reason,
            String workaround,
            @Omissible String standalone,
            @Omissible @Nullable Boolean documented) {}

    /** The three results of which the verdict is the worst. */
    public record Results(Result safety, Result limits, Result completeness) {}

    /** One of the {@link Results}. */
    public record Result(String verdict, String reason) {}

    /** The status of the failures with one id. */
    public record Decided(String id, String status, String reason) {}

    /** A finding in the output of {@code --json}. */
    public record Printed(String id, String status, String reason, StoredFailure failure) {}

    /** A verdict without a status was reached without a reference build. */
    private static void amend(ObjectNode verdict) {
        if (verdict.has("status")) {
            return;
        }
        StoredFormat.objectsIn(verdict.path("failures"))
                .filter(failure -> !failure.has("comparison"))
                .forEach(failure -> failure.putObject("comparison").put("basis", "no-reference"));
        String stated = verdict.path("verdict").asString("");
        boolean failed = StoredFormat.objectsIn(verdict.path("checkers"))
                .anyMatch(check -> check.path("verdict").asString("").equals("invalid"));
        verdict.put("status", stated.equals("valid") && failed ? "accepted" : stated);
    }
}
