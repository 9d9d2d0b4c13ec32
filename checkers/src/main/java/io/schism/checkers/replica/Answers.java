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
 * Observations grouped by kind. The observations of each node are in time order.
 *
 * @param nodes all nodes that were queried
 * @param standings the status responses, by node
 * @param copies all state hashes
 * @param places the revision of each node after a log entry
 * @param silences all queries that got no response
 * @param restores the restores of the whole cluster; responses during a restore are excluded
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

    /**
     * Returns the number of cluster restores before an observation. Observations are comparable only if it is equal.
     */
    long restoresBefore(Observation observation) {
        return restores.before(observation.occasion().asked());
    }

    /** Returns the status responses of a node, in order. */
    List<Standing> standings(String node) {
        return standings.getOrDefault(node, List.of());
    }

    /** Returns the status responses of a node in which term, vote and leadership were read atomically, in order. */
    List<Standing> coherent(String node) {
        return standings(node).stream().filter(Standing::coherent).toList();
    }

    /** Returns whether any node reported term, vote and leadership atomically. Not all systems and versions can. */
    boolean tellTerms() {
        return nodes.stream().anyMatch(node -> !coherent(node).isEmpty());
    }

    /** Returns whether the nodes report their commit index. True if no node has responded. */
    boolean tellCommits() {
        return standings.isEmpty()
                || standings.values().stream().flatMap(List::stream).anyMatch(said -> said.commit() != Standing.UNTOLD);
    }

    /** Returns a message suffix that names the nodes whose terms were not checked, or an empty string. */
    String withoutTerms() {
        String silent = silent(node -> coherent(node).isEmpty(), "reported term and leadership atomically");
        return silent == null ? "" : "; not checked: " + silent;
    }

    /** Returns a message that names the nodes that never reported their status, or null if all did. */
    @Nullable String missingStandings() {
        return silent(node -> standings(node).isEmpty(), "reported its status");
    }

    private @Nullable String silent(Predicate<String> which, String what) {
        List<String> silent = nodes.stream().filter(which).toList();
        if (silent.isEmpty()) {
            return null;
        }
        return (silent.size() == 1 ? silent.get(0) + " never " : "none of " + String.join(", ", silent) + " ever ")
                + what;
    }

    /** Formats status responses as the details of a violation. */
    static Map<String, @Nullable Object> shown(Standing... standings) {
        return Map.of("responses", Stream.of(standings).map(Answers::line).toList());
    }

    /** Formats one status response as a table row. */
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
