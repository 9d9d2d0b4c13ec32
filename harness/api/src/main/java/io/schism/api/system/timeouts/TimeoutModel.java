package io.schism.api.system.timeouts;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes how a system times its elections, and how its users spell the timeouts. Must be stateless. */
public interface TimeoutModel {
    /** How a follower decides that its leader has failed. */
    enum Timer {
        /**
         * It counts ticks of one heartbeat interval, and campaigns after one to two election timeouts. An fsync of the
         * log blocks the ticks, and a leader transfers its leadership before a graceful shutdown.
         */
        TICKING,
        /**
         * It sleeps for between two heartbeat intervals and the election timeout, and campaigns if it heard nothing
         * from the leader in that time. The log is written in the background.
         */
        SLEEPING
    }

    /**
     * The names of the system's Prometheus metrics. Histograms are in seconds, and named without {@code _bucket}.
     *
     * @param logSync the histogram of fsyncs of the write-ahead log
     * @param databaseCommit the histogram of commits of the state machine's database
     * @param peerRoundTrip the histogram of round trips to the other members
     * @param leaderChanges the counter of the leaders that a member has seen, including the first
     * @param lateHeartbeats the counter of the heartbeats that a leader sent late, one per follower
     * @param memberId a gauge that is labeled with the member's own ID
     * @param knownMembers a gauge that is 1 for each member of the cluster
     * @param activePeers a gauge that is 0 for each unreachable peer
     * @param hasLeader a gauge that is 0 while the member knows no leader
     * @param memberLabels the labels that hold the ID of the member that a series is about
     */
    record MetricNames(
            String logSync,
            String databaseCommit,
            String peerRoundTrip,
            String leaderChanges,
            String lateHeartbeats,
            String memberId,
            String knownMembers,
            String activePeers,
            String hasLeader,
            List<String> memberLabels) {}

    /** Returns the product name for messages, such as {@code Apache Ratis}. */
    String displayName();

    /** Returns the kind of election timer to simulate. */
    Timer timer();

    /** Returns the timeouts that the system uses unless it is configured otherwise. */
    default Timeouts defaults() {
        return deployments().get(0).defaults();
    }

    /** Returns the {@code --set} values that start a cluster with these timeouts and with pre-vote. */
    Map<String, String> settings(Timeouts timeouts);

    /**
     * Returns the {@code --set} name that passes a key of the user's configuration to the servers; empty by default.
     */
    default Optional<String> settingFor(String configurationKey) {
        return Optional.empty();
    }

    /**
     * Returns sentences on where {@link #settings} departs from the system's defaults, apart from the timeouts.
     *
     * @param stated the user's {@code --set} values, which take precedence
     */
    default List<String> departures(Map<String, String> stated) {
        return List.of();
    }

    /**
     * Returns whether the system has a {@link io.schism.nemesis.control.SettingsControl} that accepts these
     * {@link #settings}, so that a change can be rolled out member by member. False by default.
     */
    default boolean supportsRollout() {
        return false;
    }

    /** Returns the ways to run and configure the system, beginning with the plain system. Never empty. */
    List<DeploymentProfile> deployments();

    /** Formats the timeouts briefly, in the terms of the system's documentation. */
    default String describe(Timeouts timeouts) {
        return timeouts.toString();
    }

    /** Returns sentences on what else changes with the timeouts, such as a minimum lease TTL. */
    default List<String> sideEffects(Timeouts current, Timeouts proposed) {
        return List.of();
    }

    /**
     * Returns the shortest lease TTL that the system grants with these timeouts, or empty if it has no leases. A system
     * that returns one supports {@code tune --check session-timeout}, and its sessions must offer
     * {@link io.schism.workloads.client.Leases}.
     */
    default Optional<Duration> minLeaseTtl(Timeouts timeouts) {
        return Optional.empty();
    }

    /** Returns a sentence on what a pause of this length does to a node at any timeout, if anything. */
    default Optional<String> pauseWarning(Duration pause) {
        return Optional.empty();
    }

    /**
     * Returns what a line of a node's log reports. Known envelopes of log collectors have been removed. A warning or an
     * error must yield an event, if only an unknown {@link LogEvent.Symptom}. Must be thread-safe, and accept the
     * lines in any order.
     */
    default List<LogEvent> parseLog(String line) {
        return List.of();
    }

    /** Returns a sentence on the stalls that are too short to be logged, or an empty string. */
    default String unloggedStalls() {
        return "";
    }

    /** Returns the metrics that the client port serves at {@code /metrics}, or empty if there are none. */
    default Optional<MetricNames> metrics() {
        return Optional.empty();
    }
}
