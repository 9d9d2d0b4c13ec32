package io.schism.checkers.replica;

import io.schism.checkers.Amounts;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Findings;
import io.schism.checkers.replica.Observation.Copy;
import io.schism.checkers.replica.Observation.Place;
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
 * Checks state machine safety (Ongaro and Ousterhout, 2014, figure 3): state hashes with the same revision and base are
 * equal, and all nodes have the same revision after the same log entry. A valid verdict requires that all nodes were
 * compared after the run.
 */
record Copies(Answers answers) {
    static final String NAME = "state-hashes";

    private record State(long restores, long position, long base) {}

    CheckResult check() {
        Map<State, List<Copy>> states = new LinkedHashMap<>();
        for (Copy copy : answers.copies()) {
            State of = new State(answers.restoresBefore(copy), copy.position(), copy.base());
            states.computeIfAbsent(of, state -> new ArrayList<>()).add(copy);
        }
        Findings findings = new Findings(NAME);
        skipped(findings);
        long compared = 0;
        State last = null;
        for (Map.Entry<State, List<Copy>> each : states.entrySet()) {
            List<Copy> copies = each.getValue();
            // A comparison needs two nodes, except in a single-node cluster.
            if (askedOf(copies).size() < Math.min(2, answers.nodes().size())) {
                continue;
            }
            compared++;
            if (differ(copies)) {
                findings.add(
                        "replicas-diverged",
                        "Replicas diverged at revision " + each.getKey().position() + ": the state hashes differ, "
                                + camps(copies),
                        List.of(),
                        digests(copies));
            }
            if (complete(copies)) {
                last = each.getKey();
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("revisionsCompared", compared);
        details.put("lastRevision", last == null ? null : last.position());
        return findings.result(
                details,
                last == null ? missing() : null,
                Amounts.count(answers.nodes().size(), "node") + " with the same state hash at revision "
                        + (last == null ? 0 : last.position()) + " (" + Amounts.count(compared, "revision")
                        + " compared)");
    }

    /** Finds nodes that have different revisions after the same log entry, which means that one skipped a change. */
    private void skipped(Findings findings) {
        Map<Long, SortedMap<Long, SortedSet<String>>> entries = new TreeMap<>();
        for (Place place : answers.places()) {
            entries.computeIfAbsent(place.applied(), applied -> new TreeMap<>(Comparator.reverseOrder()))
                    .computeIfAbsent(place.position(), position -> new TreeSet<>())
                    .add(place.node());
        }
        entries.forEach((applied, positions) -> {
            if (positions.size() > 1) {
                Map<String, @Nullable Object> details = new TreeMap<>();
                positions.forEach((position, nodes) -> nodes.forEach(
                        node -> details.put(node, "revision " + position + " at applied index " + applied)));
                String where = positions.entrySet().stream()
                        .map(each -> "revision " + each.getKey() + " on " + String.join(", ", each.getValue()))
                        .collect(Collectors.joining(" but "));
                findings.add(
                        "replicas-diverged",
                        "Replicas diverged at applied index " + applied + ": " + where,
                        List.of(),
                        details);
            }
        });
    }

    private static Set<String> askedOf(List<Copy> copies) {
        return copies.stream().map(Copy::node).collect(Collectors.toSet());
    }

    /**
     * Returns whether every node reported this hash after the run. Earlier samples of the same revision do not count.
     */
    private boolean complete(List<Copy> copies) {
        return askedOf(copies.stream().filter(copy -> copy.occasion().atRest()).toList())
                .containsAll(answers.nodes());
    }

    private static boolean differ(List<Copy> copies) {
        return copies.stream().map(Copy::digest).distinct().count() > 1;
    }

    /** Groups the nodes by hash, largest group first: {@code n1, n2 vs. n3}. */
    private static String camps(List<Copy> copies) {
        Map<Long, SortedSet<String>> camps = new LinkedHashMap<>();
        copies.forEach(copy ->
                camps.computeIfAbsent(copy.digest(), digest -> new TreeSet<>()).add(copy.node()));
        return camps.values().stream()
                .sorted((one, other) -> Integer.compare(other.size(), one.size()))
                .map(camp -> String.join(", ", camp))
                .collect(Collectors.joining(" vs. "));
    }

    private static Map<String, @Nullable Object> digests(List<Copy> copies) {
        Map<String, @Nullable Object> details = new TreeMap<>();
        copies.forEach(copy -> details.merge(
                copy.node(),
                "hash " + Long.toHexString(copy.digest()) + (copy.occasion().atRest() ? " after the run" : ""),
                (first, later) -> first.equals(later) ? first : first + ", " + later));
        return details;
    }

    private String missing() {
        SortedSet<String> absent = new TreeSet<>(answers.nodes());
        answers.copies().stream().filter(copy -> copy.occasion().atRest()).forEach(copy -> absent.remove(copy.node()));
        if (answers.copies().stream().noneMatch(copy -> copy.occasion().atRest())) {
            return "no state hash was collected after the run" + why(absent);
        }
        return absent.isEmpty()
                ? "the state hashes are not comparable: they have different revisions or compact revisions"
                : "no state hash after the run from " + String.join(", ", absent) + why(absent);
    }

    private String why(SortedSet<String> absent) {
        return answers.silences().stream()
                .filter(silence -> silence.occasion().atRest() && absent.contains(silence.node()))
                .reduce((first, second) -> second)
                .map(silence -> " (" + silence.node() + ": " + silence.why() + ")")
                .orElse("");
    }
}
