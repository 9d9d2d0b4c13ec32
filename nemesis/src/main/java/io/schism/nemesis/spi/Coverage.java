package io.schism.nemesis.spi;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A condition under which replicated systems tend to fail. Every run counts how often each occurred, and the scenarios
 * of {@code --faults targeted} and the workload provoke those that are {@linkplain #isLacking lacking}. The constants
 * are ordered by significance, because summaries show only the first few.
 */
public enum Coverage {
    RACING_WRITE("racing-write", "write racing another on its key", "writes racing another on their key"),
    STALE_LEADER_READ("stale-leader-read", "read at a stale leader", "reads at a stale leader"),
    WRITE_IN_FLIGHT("write-in-flight", "write in flight at a leader change", "writes in flight at a leader change"),
    ISOLATED_NODE_READ(
            "isolated-node-read",
            "read at an isolated node that missed writes",
            "reads at an isolated node that missed writes"),
    WRITE_BEFORE_POWER_FAILURE(
            "write-before-power-failure",
            "write acknowledged just before a power failure",
            "writes acknowledged just before a power failure"),
    SNAPSHOT_INSTALLED("snapshot-installed", "snapshot installed", "snapshots installed"),
    LEASE_ACROSS_LEADERS(
            "lease-across-leaders",
            "lease kept alive across a leader change",
            "leases kept alive across a leader change"),
    WATCH_RESUMED("watch-resumed", "watch resumed after an interruption", "watches resumed after an interruption"),
    CLOSE_ELECTION("close-election", "back-to-back election", "back-to-back elections"),
    CONTENDED_LOCK("contended-lock", "lock acquired behind two waiters", "locks acquired behind two waiters", 5),
    RANGE_DURING_WRITE(
            "range-during-write", "range read racing a multi-key write", "range reads racing a multi-key write", 40),
    SUCCESSIVE_READ("successive-read", "read right after an outdated one", "reads right after an outdated one", 40),
    MEMBERSHIP_CHANGE("membership-change", "membership change", "membership changes"),
    LEADER_CHANGE("leader-change", "leader change", "leader changes"),
    STALE_LEADER("stale-leader", "stale leader", "stale leaders"),
    RESPONSE_AFTER_RESTART(
            "response-after-restart", "response within 1 s of a restart", "responses within 1 s of a restart"),
    RESPONSE_AFTER_PAUSE("response-after-pause", "response within 1 s of a pause", "responses within 1 s of a pause"),
    FULL_CLUSTER_STOP("full-cluster-stop", "full-cluster stop", "full-cluster stops"),
    WRITE_WITHOUT_QUORUM(
            "write-without-quorum", "write attempted with a majority down", "writes attempted with a majority down"),
    INDETERMINATE_WRITE("indeterminate-write", "indeterminate write", "indeterminate writes"),
    LAGGING_WATCH("lagging-watch", "watch over 1,000 revisions behind", "watches over 1,000 revisions behind"),
    QUIET_PROGRESS("quiet-progress", "watch progress after a burst", "times watch progress followed a burst"),
    COMPACTION("compaction", "compaction", "compactions"),
    CLOCK_FAULT("clock-fault", "clock fault", "clock faults"),
    DISK_FAULT("disk-fault", "disk fault", "disk faults"),
    PACKET_FAULT("packet-fault", "packet fault", "packet faults"),
    NODE_WIPED("node-wiped", "node wiped", "nodes wiped"),
    VERSION_CHANGE("version-change", "version change", "version changes"),
    SNAPSHOT_RESTORE("snapshot-restore", "restore from a snapshot", "restores from a snapshot");

    private static final Map<String, Coverage> BY_ID =
            Arrays.stream(values()).collect(Collectors.toMap(item -> item.id, item -> item));

    private final String id;
    private final String singular;
    private final String plural;

    /** How often per second the workload should provoke the condition, or 0 if faults provoke it. */
    private final int goalPerSecond;

    Coverage(String id, String singular, String plural) {
        this(id, singular, plural, 0);
    }

    Coverage(String id, String singular, String plural, int goalPerSecond) {
        this.goalPerSecond = goalPerSecond;
        this.id = id;
        this.singular = singular;
        this.plural = plural;
    }

    /** Returns the stable key used in {@code verdict.json} and {@code campaign.jsonl}. */
    public String id() {
        return id;
    }

    /** Returns the label in the plural, such as {@code leader changes}. */
    public String label() {
        return plural;
    }

    /**
     * Returns the label to print after this count: the singular, such as {@code leader change}, for 1, otherwise the
     * plural.
     */
    public String label(long count) {
        return count == 1 ? singular : plural;
    }

    /**
     * Returns whether a run should provoke this condition more. A condition that takes a fault must occur once. One
     * that depends on a race between requests must keep occurring, because few races expose a bug.
     *
     * @param count how often it has occurred
     * @param elapsed the time since the start of the run
     */
    public boolean isLacking(long count, Duration elapsed) {
        return count <= goalPerSecond * elapsed.toSeconds();
    }

    /**
     * Returns the value of {@code --faults} that reliably provokes this condition. Empty if it takes a combination of
     * faults, as in {@code --faults targeted}, or depends on the workload.
     */
    public Optional<String> provokedBy() {
        return Optional.ofNullable(
                switch (this) {
                    case STALE_LEADER, STALE_LEADER_READ -> "pause@leader";
                    case LEADER_CHANGE, WRITE_IN_FLIGHT, ISOLATED_NODE_READ -> "partition@leader";
                    case FULL_CLUSTER_STOP, WRITE_WITHOUT_QUORUM -> "kill@all";
                    case WRITE_BEFORE_POWER_FAILURE -> "power@all";
                    case MEMBERSHIP_CHANGE -> "membership";
                    case CLOCK_FAULT -> "clock";
                    case DISK_FAULT -> "disk";
                    case PACKET_FAULT -> "packet";
                    case NODE_WIPED -> "wipe";
                    case VERSION_CHANGE -> "upgrade";
                    case SNAPSHOT_RESTORE -> "restore";
                    default -> null;
                });
    }

    /** Returns the condition with this id, or empty if there is none. */
    public static Optional<Coverage> fromKey(String key) {
        return Optional.ofNullable(BY_ID.get(key));
    }
}
