package io.schism.results.spi.format;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ArrayNode;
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

    /** A verdict without a status was reached without a reference build. The earliest list no failures. */
    private static void amend(ObjectNode verdict) {
        if (verdict.has("status")) {
            return;
        }
        if (verdict.path("failures").isEmpty()) {
            JsonNode label = verdict.path("knownBug");
            String bug =
                    label.path("confirmed").asBoolean(false) ? label.path("id").asString("") : "";
            ArrayNode failures = verdict.putArray("failures");
            JsonNode checkers = verdict.path("checkers");
            (checkers.isEmpty() ? Stream.of(verdict) : StoredFormat.objectsIn(checkers))
                    .filter(check -> check.path("verdict").asString("").equals("invalid"))
                    .forEach(check -> addFailures(check, bug, failures));
        }
        StoredFormat.objectsIn(verdict.path("failures"))
                .filter(failure -> !failure.has("comparison"))
                .forEach(failure -> failure.putObject("comparison").put("basis", "no-reference"));
        String stated = verdict.path("verdict").asString("");
        verdict.put(
                "status", stated.equals("valid") && !verdict.path("failures").isEmpty() ? "accepted" : stated);
    }

    /** Adds a failure for each anomaly or limit of an invalid checker, or else one for its reason. */
    private static void addFailures(JsonNode check, String bug, ArrayNode failures) {
        String checker = check.path("checker").asString("run");
        JsonNode details = check.path("details");
        Map<String, String> messages = new LinkedHashMap<>();
        List<JsonNode> evidence = check.findValues("evidence").stream()
                .flatMap(JsonNode::valueStream)
                .toList();
        evidence.forEach(found -> messages.putIfAbsent(
                found.path("title").asString(""), found.path("message").asString("")));
        details.path("anomalies").forEachEntry((id, _) -> messages.putIfAbsent(id, id));
        details.path("exceeded").forEachEntry((id, message) -> messages.put(id, message.asString("")));
        if (messages.isEmpty()) {
            messages.put("", check.path("reason").asString(""));
        }
        messages.forEach((anomaly, message) -> {
            long listed = evidence.stream()
                    .filter(found -> found.path("title").asString("").equals(anomaly))
                    .count();
            failures.addObject()
                    .put("checker", checker)
                    .put("anomaly", anomaly)
                    .put("bug", checker.equals("limits") ? "" : bug)
                    .put("count", details.path("anomalies").path(anomaly).asLong(Math.max(1, listed)))
                    .put("message", message)
                    .set("timeNanos", details.get("firstViolationNanos"));
        });
    }
}
