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
        NO_QUORUM("No leader at the end of the data", "Check that the other members run and are reachable."),
        DEPOSED_LEADER("A follower's higher term deposed a working leader", "Enable pre-vote on every member."),
        NO_PRE_VOTE("No pre-vote, so a member that returns deposes the leader", "Enable it on every member."),
        SHARED_STALLS("Members stall together, so none can take over", "Give each its own disk and host."),
        SLOW_DISK("Slow disk, with fsyncs above 1 s", "Use a faster or a dedicated disk."),
        SLOW_FSYNC("Slow disk, with a WAL fsync p99 above the 10 ms of etcd's FAQ", "Use a faster disk."),
        SLOW_COMMIT("Slow disk, with a backend commit p99 above the 25 ms of etcd's FAQ", "Use a faster disk."),
        PAUSES("Pauses or late heartbeats", "Look for CPU limits, swapping, garbage collection and a busy disk."),
        SILENT_LEADER("A leader was paused or briefly isolated", "Look at its host at that time."),
        FLAPPING_LINK("Lost contact with running members", "Check the network for packet loss and resets."),
        CLOCK_SKEW("Clocks differ, or probes are slow", "Synchronize the clocks, for example with NTP."),
        LEADER_CHANGES("Leader changes", "The members' logs for that time show their cause."),
        REMOVED_LEADER("The leader was removed from the cluster", "Next time, transfer the leadership first.");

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
