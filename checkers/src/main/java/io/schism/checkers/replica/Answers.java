package io.schism.checkers.replica;

import io.schism.checkers.history.Restores;
import io.schism.checkers.replica.Observation.Copy;
import io.schism.checkers.replica.Observation.Place;
import io.schism.checkers.replica.Observation.Silence;
import io.schism.checkers.replica.Observation.Standing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Observations, sorted by who made which. Within one node they are in order of time.
 *
 * @param nodes every node that was asked
 * @param standings by node
 * @param copies all digests
 * @param places where the copies were after which log entry
 * @param silences all questions without an answer
 * @param restores of the whole cluster; what a node said during one is left out
 */
record Answers(
        SortedSet<String> nodes,
        Map<String, List<Standing>> standings,
        List<Copy> copies,
        List<Place> places,
        List<Silence> silences,
        Restores restores) {

    static Answers of(List<Observation> observations, Restores restores) {
        SortedSet<String> nodes = new TreeSet<>();
        Map<String, List<Standing>> standings = new TreeMap<>();
        List<Copy> copies = new ArrayList<>();
        List<Place> places = new ArrayList<>();
        List<Silence> silences = new ArrayList<>();
        for (Observation observation : inOrder(observations)) {
            nodes.add(observation.node());
            if (observation instanceof Silence silence) {
                silences.add(silence);
            }
            if (restores.during(
                    observation.occasion().asked(), observation.occasion().answered())) {
                continue;
            }
            if (observation instanceof Standing standing) {
                standings
                        .computeIfAbsent(standing.node(), node -> new ArrayList<>())
                        .add(standing);
            }
            if (observation instanceof Copy copy) {
                copies.add(copy);
            }
            if (observation instanceof Place place) {
                places.add(place);
            }
        }
        return new Answers(nodes, standings, copies, places, silences, restores);
    }

    private static List<Observation> inOrder(List<Observation> observations) {
        return observations.stream()
                .sorted(Comparator.comparingLong(one -> one.occasion().asked()))
                .toList();
    }

    /** How often the whole cluster had been restored when this was said. Only answers with equal numbers can be compared. */
    long restoresBefore(Observation observation) {
        return restores.before(observation.occasion().asked());
    }

    /** What a node said of itself, in order. */
    List<Standing> standings(String node) {
        return standings.getOrDefault(node, List.of());
    }

    /** Those of its answers in which term, vote and leader belong together, in order. */
    List<Standing> coherent(String node) {
        return standings(node).stream().filter(Standing::coherent).toList();
    }

    /** Whether any node told its term, vote and leader together. Not every system or version can. */
    boolean tellTerms() {
        return nodes.stream().anyMatch(node -> !coherent(node).isEmpty());
    }

    /** Whether the nodes of this system say what they know to be committed; true as long as none has answered. */
    boolean tellCommits() {
        return standings.isEmpty()
                || standings.values().stream().flatMap(List::stream).anyMatch(said -> said.commit() != Standing.UNTOLD);
    }

    /** Who never told its term, vote and leader together, as the end of a sentence; empty when all did. */
    String withoutTerms() {
        String silent =
                silent(node -> coherent(node).isEmpty(), "said in one answer which term it is in and whether it leads");
        return silent == null ? "" : "; left out: " + silent;
    }

    /** Who never told how it stands, as a sentence; null when all did. */
    @Nullable String missingStandings() {
        return silent(node -> standings(node).isEmpty(), "said how it stands");
    }

    private @Nullable String silent(Predicate<String> which, String what) {
        List<String> silent = nodes.stream().filter(which).toList();
        if (silent.isEmpty()) {
            return null;
        }
        return (silent.size() == 1 ? silent.get(0) + " never " : "none of " + String.join(", ", silent) + " ever ")
                + what;
    }

    /** These answers, as the details of a finding. */
    static Map<String, @Nullable Object> shown(Standing... standings) {
        return Map.of("responses", Stream.of(standings).map(Answers::line).toList());
    }

    /** One answer, as a line of a table. */
    static Map<String, @Nullable Object> line(Standing standing) {
        Map<String, @Nullable Object> line = new LinkedHashMap<>();
        line.put("node", standing.node());
        line.put("requestMs", standing.occasion().asked() / 1_000_000);
        line.put("responseMs", standing.occasion().answered() / 1_000_000);
        if (standing.commit() == Standing.UNTOLD) {
            line.put("applied", standing.applied());
            return line;
        }
        line.put("term", standing.term());
        line.put("isLeader", standing.leads());
        line.put("leader", standing.leader() == null ? "" : standing.leader());
        line.put("vote", standing.vote() == null ? "" : standing.vote());
        line.put("commit", standing.commit());
        line.put("applied", standing.applied());
        return line;
    }
}
