package io.schism.tune.internal.observation;

import java.util.Optional;

/**
 * A problem that the logs or metrics of one member show. Immutable.
 *
 * @param subject the member or link, with a measurement, as in {@code cp1 (3 times)}
 * @param count how often it occurred
 * @param evidence a log line that shows it, as {@code FILE:LINE: TEXT}
 */
public record Finding(Kind kind, String subject, long count, Optional<String> evidence) {
    /** A symptom, with the next action. */
    public enum Kind {
        CRASH("Crashes, or restarts with no logged shutdown", "Look for panics, OOM kills and failed liveness probes."),
        FATAL_ERROR("Exits with an error, or is killed", "Fix the cause of the quoted line; no timeout helps."),
        RESTARTS("Restarts more often than the others", "Look for failed liveness probes and restart policies."),
        NO_QUORUM("No leader at the end of the data", "Check that the other members run and are reachable."),
        UNSAFE_CHANGE("A membership change cost the quorum", "Start the new member. Next time, add it as a learner."),
        DEPOSED_LEADER(
                "A follower's higher term deposed a working leader",
                "Enable pre-vote on every member, and check that follower's link."),
        NO_PRE_VOTE("No pre-vote, so a member that returns deposes the leader", "Enable it on every member."),
        SHARED_STALLS("Members stall together, so none can take over", "Give each its own disk and host."),
        SLOW_DISK("Slow disk, with fsyncs above 1 s", "Use a faster or a dedicated disk."),
        SLOW_FSYNC("Slow disk, with a WAL fsync p99 above the 10 ms of etcd's FAQ", "Use a faster disk."),
        SLOW_COMMIT("Slow disk, with a backend commit p99 above the 25 ms of etcd's FAQ", "Use a faster disk."),
        SLOW_REQUESTS(
                "Requests above the 100 ms of etcd's FAQ, counted once a minute",
                "Check the disk's commit latency, the CPU, and large ranges."),
        PAUSES("Pauses or late heartbeats", "Look for CPU limits, swapping, garbage collection and a busy disk."),
        SILENT_LEADER("A leader was paused or briefly isolated", "Look at its host at that time."),
        FLAPPING_LINK(
                "Lost contact between members", "Check that both run, and the network for packet loss and resets."),
        CLOCK_SKEW("Clocks differ, or probes are slow", "Synchronize the clocks, for example with NTP."),
        LEADER_CHANGES("Leader changes", "The members' logs for that time show their cause."),
        REMOVED_LEADER("The leader was removed from the cluster", "Next time, transfer the leadership first."),
        MEMBERSHIP_CHANGE("Members were added or removed", "Check that this was intended.");

        public final String title;
        public final String action;

        Kind(String title, String action) {
            this.title = title;
            this.action = action;
        }
    }

    /** Returns a finding whose only measurement is its count. */
    public static Finding counted(Kind kind, String member, long count, Optional<String> evidence) {
        String name = member.isEmpty() ? "an unknown member" : member;
        return new Finding(kind, name + (count == 1 ? "" : " (" + count + " times)"), count, evidence);
    }
}
