package io.schism.checkers.spi.replica;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.replica.Observation.AppliedRevision;
import io.schism.checkers.spi.replica.Observation.StateHash;
import io.schism.checkers.spi.replica.ReplicaStates.Reported;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks state machine safety (Ongaro and Ousterhout, 2014, figure 3): state hashes with the same revision and the same
 * compact revision ({@code base}) are equal, and all nodes have the same revision after the same log entry. A valid
 * verdict requires that all nodes were compared after the run.
 */
record StateHashes(ReplicaObservations observations) {
    static final String NAME = "state-hashes";

    private record State(long restores, long revision, long base) {}

    public CheckResult check() {
        Map<State, List<StateHash>> states = new LinkedHashMap<>();
        for (StateHash hash : observations.hashes()) {
            State of = new State(observations.restoresBefore(hash), hash.revision(), hash.base());
            states.computeIfAbsent(of, state -> new ArrayList<>()).add(hash);
        }
        ViolationCollector findings = new ViolationCollector(NAME);
        checkAppliedRevisions(findings);
        long compared = 0;
        State last = null;
        for (Map.Entry<State, List<StateHash>> each : states.entrySet()) {
            List<StateHash> hashes = each.getValue();
            // A comparison needs two nodes, except in a single-node cluster.
            if (nodesOf(hashes).size() < Math.min(2, observations.nodes().size())) {
                continue;
            }
            compared++;
            if (differ(hashes)) {
                ReplicaStates details = digests(hashes);
                findings.addOnNodes(
                        Anomaly.REPLICAS_DIVERGED,
                        "Replicas diverged at revision " + each.getKey().revision() + ": the state hashes differ, "
                                + groups(hashes),
                        details.nodes(),
                        details);
                hashes.stream()
                        .mapToLong(hash -> hash.occasion().responseTime())
                        .max()
                        .ifPresent(findings::observedAt);
            }
            if (complete(hashes)) {
                last = each.getKey();
            }
        }
        record Details(long revisionsCompared, @Nullable Long lastRevision) {}
        findings.guarantee("replica-agreement").checked(compared);
        return findings.result(
                new Details(compared, last == null ? null : last.revision()),
                last == null ? unknownReason() : null,
                Formats.count(observations.nodes().size(), "node") + " with the same state hash at revision "
                        + (last == null ? 0 : last.revision()) + " (" + Formats.count(compared, "revision")
                        + " compared)");
    }

    /** Finds nodes that have different revisions after the same log entry, which means that one skipped a change. */
    private void checkAppliedRevisions(ViolationCollector findings) {
        Map<Long, SortedMap<Long, SortedSet<String>>> entries = new TreeMap<>();
        for (AppliedRevision appliedRevision : observations.appliedRevisions()) {
            entries.computeIfAbsent(appliedRevision.applied(), applied -> new TreeMap<>(Comparator.reverseOrder()))
                    .computeIfAbsent(appliedRevision.revision(), revision -> new TreeSet<>())
                    .add(appliedRevision.node());
        }
        entries.forEach((applied, revisions) -> {
            if (revisions.size() > 1) {
                ReplicaStates details = new ReplicaStates(revisions.entrySet().stream()
                        .flatMap(group -> group.getValue().stream()
                                .map(node -> new Reported(node, "revision " + group.getKey(), false)))
                        .toList());
                String where = revisions.entrySet().stream()
                        .map(group -> "revision " + group.getKey() + " on " + String.join(", ", group.getValue()))
                        .collect(Collectors.joining(" but "));
                findings.addOnNodes(
                        Anomaly.REPLICAS_DIVERGED,
                        "Replicas diverged at applied index " + applied + ": " + where,
                        details.nodes(),
                        details);
            }
        });
    }

    private static Set<String> nodesOf(List<StateHash> hashes) {
        return hashes.stream().map(StateHash::node).collect(Collectors.toSet());
    }

    /**
     * Returns whether every node contributed a hash that was taken after the run. Hashes taken during the run do not
     * count, even if they have the same revision.
     */
    private boolean complete(List<StateHash> hashes) {
        return nodesOf(hashes.stream().filter(hash -> hash.occasion().atRest()).toList())
                .containsAll(observations.nodes());
    }

    private static boolean differ(List<StateHash> hashes) {
        return hashes.stream().map(StateHash::hash).distinct().count() > 1;
    }

    /** Groups the nodes by hash, largest group first: {@code n1, n2 vs. n3}. */
    private static String groups(List<StateHash> hashes) {
        Map<Long, SortedSet<String>> groups = new LinkedHashMap<>();
        hashes.forEach(hash ->
                groups.computeIfAbsent(hash.hash(), digest -> new TreeSet<>()).add(hash.node()));
        return groups.values().stream()
                .sorted((one, other) -> Integer.compare(other.size(), one.size()))
                .map(group -> String.join(", ", group))
                .collect(Collectors.joining(" vs. "));
    }

    private static ReplicaStates digests(List<StateHash> hashes) {
        return new ReplicaStates(hashes.stream()
                .sorted(Comparator.comparing(StateHash::node))
                .map(hash -> new Reported(
                        hash.node(),
                        "hash " + Long.toHexString(hash.hash()),
                        hash.occasion().atRest()))
                .toList());
    }

    private String unknownReason() {
        SortedSet<String> absent = new TreeSet<>(observations.nodes());
        observations.hashes().stream()
                .filter(hash -> hash.occasion().atRest())
                .forEach(hash -> absent.remove(hash.node()));
        if (observations.hashes().stream().noneMatch(hash -> hash.occasion().atRest())) {
            return "no state hash was collected after the run" + lastError(absent);
        }
        return absent.isEmpty()
                ? "the state hashes are not comparable: they have different revisions or compact revisions"
                : "no state hash after the run from " + String.join(", ", absent) + lastError(absent);
    }

    private String lastError(SortedSet<String> absent) {
        return observations.noResponses().stream()
                .filter(noResponse -> noResponse.occasion().atRest() && absent.contains(noResponse.node()))
                .reduce((first, second) -> second)
                .map(noResponse -> " (" + noResponse.node() + ": " + noResponse.error() + ")")
                .orElse("");
    }
}
