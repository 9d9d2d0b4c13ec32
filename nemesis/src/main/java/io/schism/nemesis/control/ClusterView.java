package io.schism.nemesis.control;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A read-only view of the cluster, which faults use to choose their targets. Thread-safe. */
public interface ClusterView {
    /** Returns all members, sorted by name. */
    List<Node> nodes();

    /** Returns the leader according to a majority, or empty if there is none. Uses a short timeout. */
    Optional<Node> leader();

    /** Returns why no fault can be aimed at the leader or a follower, with a hint, or empty if one can. */
    default Optional<String> rolesUnsupportedReason() {
        return Optional.empty();
    }

    /** Returns how long a follower waits for its leader before it starts an election, or empty if that is unknown. */
    default Optional<Duration> electionTimeout() {
        return Optional.empty();
    }

    /** Returns how long the run's first failover took; empty before it, or if the nodes' roles are not reported. */
    default Optional<Duration> firstFailover() {
        return Optional.empty();
    }

    /** Returns how many times slower the cluster is than the built-in timings assume; at least 1. */
    default int timeScale() {
        return 1;
    }

    /** Returns whether the node's current process has reported a Raft role. False if that is unknown. */
    default boolean reportsRole(Node node) {
        return false;
    }

    /** Returns whether the node is a healthy member, or empty if there is no health check. Uses a short timeout. */
    default Optional<Boolean> healthy(Node node) {
        return Optional.empty();
    }

    /** Like {@link #healthy(Node)}, but waits at least this long for the node's response. */
    default Optional<Boolean> healthy(Node node, Duration timeout) {
        return healthy(node);
    }

    /** Returns a one-line reason if the whole cluster is permanently lost, in which case no fault can be healed. */
    default Optional<String> lost() {
        return Optional.empty();
    }

    /** What runs beside the nodes, such as a database. The process and network controls accept these names too. */
    record Services(List<Node> names) {}

    /** Returns whether the system claims to recover from writes that a power failure has torn. */
    default boolean repairsTornWrites() {
        return false;
    }
}
