package io.schism.tune.internal.format;

import io.schism.results.spi.format.StoredFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The content of {@code trials.json}: the leader faults of one run, with times in nanoseconds on its clock. */
public record TrialsFile(
        List<Event> events, List<RoleChange> roles, boolean over, String problem, Consistency consistency) {
    public static final StoredFormat<TrialsFile> FORMAT = StoredFormat.of(TrialsFile.class);

    /**
     * A leader fault.
     *
     * @param stall null for a failure
     */
    public record Event(long from, long until, @Nullable Stall stall, long stallNanos, boolean election) {}

    /**
     * A new role of a node.
     *
     * @param role null if it is unknown
     */
    public record RoleChange(
            String node, long since, long time, @Nullable Role role, long term) {}

    /** What a leader was stalled by. */
    public enum Stall {
        PAUSE,
        FSYNC
    }

    /** The role of a node. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE
    }

    /** The verdict on the history of the run. */
    public record Consistency(String verdict, String reason, int operations) {}
}
