package io.schism.checkers.spi.replica;

import io.schism.checkers.spi.history.Restores;
import io.schism.checkers.spi.replica.Observation.AppliedRevision;
import io.schism.checkers.spi.replica.Observation.MemberList;
import io.schism.checkers.spi.replica.Observation.NoResponse;
import io.schism.checkers.spi.replica.Observation.StateHash;
import io.schism.checkers.spi.replica.Observation.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Observation}s of a run, grouped by kind. Those of each node are in time order.
 *
 * @param nodes all nodes that were queried
 * @param statuses the status responses, by node
 * @param hashes all state hashes
 * @param appliedRevisions the pairs of applied index and revision that nodes reported after the run
 * @param memberLists the member lists of all nodes, in time order
 * @param noResponses all queries that got no response
 * @param restores the restores of the whole cluster; responses during a restore are excluded
 */
record ReplicaObservations(
        SortedSet<String> nodes,
        Map<String, List<Status>> statuses,
        List<StateHash> hashes,
        List<AppliedRevision> appliedRevisions,
        List<MemberList> memberLists,
        List<NoResponse> noResponses,
        Restores restores) {

    static ReplicaObservations of(List<Observation> observations, Restores restores) {
        SortedSet<String> nodes = new TreeSet<>();
        Map<String, List<Status>> statuses = new TreeMap<>();
        List<StateHash> hashes = new ArrayList<>();
        List<AppliedRevision> appliedRevisions = new ArrayList<>();
        List<MemberList> memberLists = new ArrayList<>();
        List<NoResponse> noResponses = new ArrayList<>();
        for (Observation observation : inOrder(observations)) {
            nodes.add(observation.node());
            if (observation instanceof NoResponse noResponse) {
                noResponses.add(noResponse);
            }
            if (restores.during(
                    observation.occasion().requestTime(), observation.occasion().responseTime())) {
                continue;
            }
            switch (observation) {
                case Status status ->
                    statuses.computeIfAbsent(status.node(), node -> new ArrayList<>())
                            .add(status);
                case StateHash hash -> hashes.add(hash);
                case AppliedRevision appliedRevision -> appliedRevisions.add(appliedRevision);
                case MemberList memberList -> memberLists.add(memberList);
                case NoResponse _ -> {}
            }
        }
        return new ReplicaObservations(nodes, statuses, hashes, appliedRevisions, memberLists, noResponses, restores);
    }

    private static List<Observation> inOrder(List<Observation> observations) {
        return observations.stream()
                .sorted(Comparator.comparingLong(one -> one.occasion().requestTime()))
                .toList();
    }

    /**
     * Returns how often the cluster was restored from a snapshot before an observation. Two observations are comparable
     * only if no restore lies between them.
     */
    public long restoresBefore(Observation observation) {
        return restores.before(observation.occasion().requestTime());
    }

    /** Returns the status responses of a node, in order. */
    public List<Status> statuses(String node) {
        return statuses.getOrDefault(node, List.of());
    }

    /** Returns the status responses of a node in which term, vote and leadership were read atomically, in order. */
    public List<Status> coherent(String node) {
        return statuses(node).stream().filter(Status::coherent).toList();
    }

    /** Returns whether any node reported term, vote and leadership atomically. Not all systems and versions can. */
    public boolean reportsTerms() {
        return nodes.stream().anyMatch(node -> !coherent(node).isEmpty());
    }

    /** Returns whether the nodes report their commit index. True if no node has responded. */
    public boolean reportsCommitIndex() {
        return statuses.isEmpty()
                || statuses.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(status -> status.commit() != Status.NOT_REPORTED);
    }

    /** Returns a message suffix that names the nodes whose terms were not checked, or an empty string. */
    public String uncheckedTermsSuffix() {
        String describeNodes =
                describeNodes(node -> coherent(node).isEmpty(), "reported term and leadership atomically");
        return describeNodes == null ? "" : "; not checked: " + describeNodes;
    }

    /** Returns a message that names the nodes that never reported their status, or null if all did. */
    public @Nullable String missingStatusReason() {
        return describeNodes(node -> statuses(node).isEmpty(), "reported its status");
    }

    private @Nullable String describeNodes(Predicate<String> which, String what) {
        List<String> describeNodes = nodes.stream().filter(which).toList();
        if (describeNodes.isEmpty()) {
            return null;
        }
        return (describeNodes.size() == 1
                        ? describeNodes.get(0) + " never "
                        : "none of " + String.join(", ", describeNodes) + " ever ")
                + what;
    }

    /** Formats status responses as the details of a violation. */
    static Record details(Status... statuses) {
        record Responses(List<Record> responses) {}
        return new Responses(Stream.of(statuses).map(ReplicaObservations::row).toList());
    }

    /** Formats one status response as a table row. */
    static Record row(Status status) {
        record Applied(String node, long requestMs, long responseMs, long applied) {}
        record RaftState(
                String node,
                long requestMs,
                long responseMs,
                long term,
                boolean isLeader,
                String leader,
                String vote,
                long commit,
                long applied) {}
        long sent = status.occasion().requestTime() / 1_000_000;
        long received = status.occasion().responseTime() / 1_000_000;
        if (status.commit() == Status.NOT_REPORTED) {
            return new Applied(status.node(), sent, received, status.applied());
        }
        String leader = Objects.requireNonNullElse(status.leader(), "");
        String vote = Objects.requireNonNullElse(status.vote(), "");
        return new RaftState(
                status.node(),
                sent,
                received,
                status.term(),
                status.leads(),
                leader,
                vote,
                status.commit(),
                status.applied());
    }
}
