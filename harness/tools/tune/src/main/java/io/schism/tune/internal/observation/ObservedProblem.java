package io.schism.tune.internal.observation;

import java.time.Duration;
import java.util.Optional;

/**
 * A problem that the logs or metrics of one member show. Immutable.
 *
 * @param member the member that is to blame; empty if unknown
 * @param subject the member or link, with a measurement, as in {@code cp1 (3 times)}
 * @param count how often it occurred
 * @param longest the length of its longest occurrence; zero if unknown
 * @param evidence a log line that shows it, as {@code FILE:LINE: TEXT}
 */
public record ObservedProblem(
        Kind kind, String member, String subject, long count, Duration longest, Optional<String> evidence) {
    /** Clients time out during a problem of this length, so it matters however rare it is. */
    public static final Duration OUTAGE = Duration.ofSeconds(5);

    /** A symptom, with the next action. Damaged data is first, and then causes precede their effects. */
    public enum Kind {
        CORRUPTION("Data is corrupt, or differs between members", "Back up all members, and replace the damaged one."),
        QUOTA(
                "The database exceeds its quota, so every write fails",
                "Compact and defragment it, or raise the quota; then disarm the alarm."),
        DISK_ERROR("The disk is full or fails", "Free space, or repair the disk."),
        CERTIFICATE("TLS certificates are rejected", "Renew them, or check their names, their CA and the clocks."),
        RESOURCES("Memory or file descriptors run out", "Raise the limit, or reduce the load."),
        MISMATCH(
                "Members disagree about the cluster or its protocol",
                "Compare their peer lists, URLs, versions and data directories."),
        FATAL_ERROR("Exits with an error, or is killed", "Fix the cause of the quoted line; no timeout helps."),
        CRASH("Crashes, or restarts with no logged shutdown", "Look for panics, OOM kills and failed liveness probes."),
        DOWN("A member was down", "Check that it runs, and read its log from that time."),
        UNLOGGED_RESTART("A member was down before its log begins", "Add the log of its previous process."),
        RESTARTS("Restarts more often than the others", "Look for failed liveness probes and restart policies."),
        UNEXPLAINED_RESTARTS("Restarts, whose cause metrics do not show", "Read the logs from that time."),
        CUT_OFF(
                "Members are cut off, and the quorum is intact",
                "Check their links to the leader, and that they still are members."),
        NO_QUORUM(
                "Members have no leader at the end of their data",
                "Check that the other members run and are reachable."),
        UNSAFE_CHANGE("A membership change cost the quorum", "Start the new member. Next time, add it as a learner."),
        DEPOSED_LEADER(
                "A follower's higher term deposed a working leader",
                "Enable pre-vote on every member, and check that follower's link."),
        NO_PRE_VOTE("No pre-vote, so a member that returns deposes the leader", "Enable it on every member."),
        SHARED_STALLS("Members stall together, so none can take over", "Give each its own disk and host."),
        SLOW_DISK("Slow disk, with fsyncs above 1 s", "Use a faster or a dedicated disk."),
        SLOW_FSYNC("Slow disk, with a WAL fsync p99 above the 10 ms of etcd's FAQ", "Use a faster disk."),
        SLOW_COMMIT("Slow disk, with a backend commit p99 above the 25 ms of etcd's FAQ", "Use a faster disk."),
        MAINTENANCE(
                "Defragmentation blocks requests",
                "Defragment one member at a time, less often, and move its clients away first."),
        PAUSES("Pauses or late heartbeats", "Look for CPU limits, swapping, garbage collection and a busy disk."),
        SILENT_LEADER("A leader was paused or briefly isolated", "Look at its host at that time."),
        UNRESPONSIVE(
                "A member did not respond, but did not miss its leader either",
                "Look for a pause of its process or host, or for lost outbound traffic."),
        FLAPPING_LINK(
                "Lost contact between members", "Check both for exits and stalls, and their link for packet loss."),
        MISSED_HEARTBEATS("A follower heard nothing from its leader", "Check their link, and both for pauses."),
        SLOW_FOLLOWER("A follower responds to heartbeats, but stores entries late", "Check its disk."),
        CLOCK_SKEW("Clocks differ, or probes are slow", "Synchronize the clocks, for example with NTP."),
        LEADERLESS("Members had no leader", "Check their links, and whether the others had one."),
        FAILED_REQUESTS("Requests time out or are rejected", "Check the quorum, the disks and the load."),
        SLOW_REQUESTS(
                "Slow requests, counted once a minute",
                "Check the disk's commit latency, the CPU, the network, and large ranges."),
        UNKNOWN_ERRORS("Errors that no rule explains", "Look them up; tune cannot assess them."),
        UNKNOWN_WARNINGS("Warnings that no rule explains", "Look them up; tune cannot assess them."),
        UNEXPLAINED_ELECTIONS(
                "Leaders were replaced for no logged reason", "Look at their hosts and links at that time."),
        LEADER_CHANGES("Leader changes", "The members' logs for that time show their cause."),
        APPLICATION_MESSAGES("Messages of the application, apart from Raft", "Look them up; tune cannot assess them."),
        REMOVED_LEADER("The leader was removed from the cluster", "Next time, transfer the leadership first."),
        MEMBERSHIP_CHANGE("Members were added or removed", "Check that this was intended.");

        public final String title;
        public final String action;

        Kind(String title, String action) {
            this.title = title;
            this.action = action;
        }
    }

    /** Returns the same evidence as a finding of another kind. */
    public ObservedProblem as(Kind other) {
        return new ObservedProblem(other, member, subject, count, longest, evidence);
    }

    /** Returns a finding whose only measurement is its count. */
    public static ObservedProblem counted(Kind kind, String member, long count, Optional<String> evidence) {
        String name = member.isEmpty() ? "an unknown member" : member;
        return new ObservedProblem(
                kind, member, name + (count == 1 ? "" : " (" + count + " times)"), count, Duration.ZERO, evidence);
    }
}
