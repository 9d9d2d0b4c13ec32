package io.schism.tune.internal.command;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.results.spi.result.Result;
import io.schism.tune.internal.StallProfile;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code tune} prints instead of recommending timeouts, if the logs have several Raft groups or the cluster is too
 * small to fail over.
 */
record HealthReport(Verdict verdict, String json, String text) {

    private static final int MAX_DETAILED_GROUPS = 3;

    /** Reports the health of each Raft group, and asks which one to tune, because each has its own setting. */
    static HealthReport ofGroups(List<ClusterLogs> logs, boolean verbose) {
        record Group(String group, List<String> members, Health health) {}
        record Groups(Verdict verdict, String reason, List<Group> groups) {}
        List<Group> groups = logs.stream()
                .map(log -> new Group(
                        log.group(),
                        log.members().stream().map(ClusterLogs.Member::name).toList(),
                        Health.of(new Observations(Optional.of(log), Optional.empty()))))
                .sorted(Comparator.comparing(group -> group.health.worst().isEmpty()))
                .toList();
        String reason = "The logs have " + groups.size()
                + " Raft groups, each with its own setting. For advice, select one, such as --group "
                + groups.get(0).group + ".";
        StringBuilder text = new StringBuilder();
        for (Group group : groups) {
            List<String> lines = group.health.lines();
            text.append(group.group + " of " + ClusterDiagnosis.abbreviated(group.members) + "\n")
                    .append(String.join(
                                    "\n",
                                    verbose || groups.indexOf(group) < MAX_DETAILED_GROUPS
                                            ? lines
                                            : lines.subList(0, 1))
                            .indent(2));
        }
        return new HealthReport(
                Verdict.UNKNOWN, Json.line(new Groups(Verdict.UNKNOWN, reason, groups)), text + "\nUNKNOWN  " + reason);
    }

    /** Advises a cluster of one or two members, which needs every member to commit a write. */
    static HealthReport withoutFailover(ClusterDiagnosis diagnosis) {
        StallProfile stalls = StallProfile.observed(diagnosis.observed(), 1, Optional.empty());
        List<Objection> objections = Objection.toInput(diagnosis.observed());
        boolean stalled = stalls.longest().compareTo(StallProfile.LONG) > 0;
        Verdict verdict = Judge.verdict(stalled, !objections.isEmpty());
        boolean unknown = verdict == Verdict.UNKNOWN;
        String reason = unknown
                ? "No setting can be approved: " + objections.get(0).text()
                : "A single member, or a pair, cannot fail over, so no timeout helps"
                        + (stalled ? ": fix the " + (stalls.disk() ? "disk." : "pauses.") : ".");
        Result result =
                TuneResults.of(verdict, reason, List.of(), diagnosis.observed(), DataScope.of(diagnosis.observed()));
        List<String> lines = Stream.concat(diagnosis.input().stream(), diagnosis.sentences().stream())
                .toList();
        record Decision(
                Health health, @Nullable String decision, List<String> diagnosis, String reason, Verdict verdict) {}
        Decision data = new Decision(
                Health.of(diagnosis.observed()),
                unknown ? null : stalled ? "fix" : "keep",
                lines,
                result.reason(),
                result.verdict());
        String text = (unknown ? "UNKNOWN  " : stalled ? "FIX  " : "KEEP  ") + result.reason()
                + TuneResults.caveat(result).map(caveat -> "\n  " + caveat).orElse("") + "\n  "
                + String.join("\n  ", lines);
        return new HealthReport(result.verdict(), Json.line(data), text);
    }
}
