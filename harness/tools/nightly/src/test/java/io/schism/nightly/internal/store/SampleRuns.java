package io.schism.nightly.internal.store;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.nightly.internal.assess.CampaignScope;
import io.schism.nightly.internal.assess.ListedBug;
import io.schism.nightly.internal.assess.TargetNames;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import shaded.schism.tools.jackson.databind.node.ArrayNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Runs and failures for the tests of the gate. */
public final class SampleRuns {
    public static final String ETCD = "etcd 3.7.5, local";
    public static final Failure LEASE =
            new Failure("replay", Anomaly.LEASE_EXPIRED_EARLY, "lease-bug", 3, "Lease expired.");
    public static final Failure LOST = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");
    public static final Failure CRASH = new Failure("supervisor", Anomaly.of("crash"), "crash-bug", 1, "Crash.");
    public static final Diagnosis DIAGNOSIS =
            new Diagnosis("cause", "Title", "", Anomaly.LOST_WRITE, new Needs(List.of(), Map.of(), false));

    private SampleRuns() {}

    /** Completes lines of {@code campaign.jsonl} that have only the keys that a test cares about. */
    public static String completed(String lines) {
        return lines.lines().map(line -> completed(object(line)) + "\n").collect(Collectors.joining());
    }

    private static ObjectNode completed(ObjectNode line) {
        ObjectNode run = object(CampaignDirectory.lines(List.of(run(1, "", false, List.of(), LOST))));
        ObjectNode failure = (ObjectNode) run.path("failures").get(0);
        ArrayNode failures = run.arrayNode();
        line.path("failures").forEach(given -> failures.add(failure.deepCopy().<ObjectNode>setAll((ObjectNode) given)));
        return run.<ObjectNode>setAll(line).set("failures", failures);
    }

    private static ObjectNode object(String json) {
        return Json.read(json, ObjectNode.class).orElseThrow();
    }

    public static CampaignScope scope(Optional<String> missing, List<CampaignScope.LeftOut> leftOut) {
        return scope(missing, leftOut, List.of());
    }

    /** Returns such a scope with known bugs. */
    public static CampaignScope scope(
            Optional<String> missing, List<CampaignScope.LeftOut> leftOut, List<ListedBug> bugs) {
        return new CampaignScope(
                missing,
                Scope.EMPTY,
                List.of(),
                leftOut,
                List.of(),
                bugs,
                List.of(),
                List.of(),
                TargetNames.NONE,
                List.of());
    }

    /** Returns the result that a line with these keys stands for. */
    public static Result result(Verdict verdict, String reason, List<Failure> failures, String incomplete) {
        boolean complete = incomplete.isEmpty() && verdict != Verdict.UNKNOWN;
        return CampaignRun.resultOf(
                reason,
                verdict == Verdict.INVALID && failures.isEmpty()
                        ? List.of(CampaignRun.unidentifiedFailure(reason))
                        : failures,
                complete
                        ? List.of()
                        : List.of(new Problem(Problem.Kind.SHORTFALL, incomplete.isEmpty() ? reason : incomplete)),
                Scope.EMPTY);
    }

    public static Explanation onBuild(String build, List<Failure.Card> cards) {
        return new Explanation(new Explanation.Build(build, "", false), Explanation.Cause.of(""), cards);
    }

    public static CampaignRun obstructed(int number, String incomplete, String obstacle) {
        return run(number, incomplete, false, List.of(), Explanation.NONE.withObstacles(List.of(obstacle)));
    }

    public static CampaignRun onVersion(int number, String version, Failure failure) {
        return run(
                number,
                "",
                false,
                List.of(),
                new Explanation(new Explanation.Build("", version, false), Explanation.Cause.of(""), List.of()),
                failure);
    }

    public static CampaignRun run(int number, String incomplete, Failure... failures) {
        return run(number, incomplete, false, failures);
    }

    public static CampaignRun run(int number, String incomplete, boolean failedFast, Failure... failures) {
        return run(number, incomplete, failedFast, List.of("kill@one"), failures);
    }

    static CampaignRun run(
            int number, String incomplete, boolean failedFast, List<String> verifiedFaults, Failure... failures) {
        return run(number, incomplete, failedFast, verifiedFaults, Explanation.NONE, failures);
    }

    private static CampaignRun run(
            int number,
            String incomplete,
            boolean failedFast,
            List<String> verifiedFaults,
            Explanation explanation,
            Failure... failures) {
        Verdict verdict = incomplete.isEmpty() ? Verdict.VALID : Verdict.UNKNOWN;
        return new CampaignRun(
                Purposes.of(number),
                new RunRequest(ETCD, "store", List.of("kill@one", "power@all"), List.of(), "", TestSpec.EMPTY),
                new RunExecution(
                        Instant.EPOCH.plusSeconds(number), 1, failedFast, "runs/" + number, Map.of(), verifiedFaults),
                result(failures.length > 0 ? Verdict.INVALID : verdict, incomplete, List.of(failures), incomplete),
                explanation);
    }
}
