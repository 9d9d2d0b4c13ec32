package io.schism.results;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's transition to a role in a term. Times are in nanoseconds since the start of the run. Immutable.
 *
 * @param since the earliest time at which the change may have happened; equals {@code time} if that is exact
 * @param time the time by which the change had happened
 * @param role the new role, or null if the node did not report one
 */
public record RoleChange(
        String node, long since, long time, @Nullable Role role, long term) {
    public RoleChange {
        Objects.requireNonNull(node, "node");
    }

    /** The role of a Raft node. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE
    }
}
