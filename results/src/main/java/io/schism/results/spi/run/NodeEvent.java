package io.schism.results.spi.run;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.results.RoleChange;

/**
 * Something that a node logged, other than a {@link RoleChange}, and that can explain a violation. Immutable.
 *
 * @param time when the first line was logged, in nanoseconds since the start of the run
 * @param count the number of such lines in quick succession
 * @param source the first line, as {@code nodes/n1/output.log:120}
 */
public record NodeEvent(String node, Kind kind, long time, int count, String source) {
    /** What a log line reports. */
    public enum Kind {
        /** The node replaced its state with a snapshot from the leader. */
        SNAPSHOT_INSTALLED,
        /** The node tried to revoke a lease that had expired by its clock, and the request failed or timed out. */
        REVOCATION_FAILED,
        /** The node did not revoke leases that had expired by its clock, because it was no longer the leader. */
        REVOCATION_SKIPPED,
        /** The node refused a delete that it had issued itself. */
        DELETE_REFUSED
    }

    /** Returns a clause that follows the node's name, such as {@code installed a snapshot at 4.120 s (FILE:LINE)}. */
    public String describe(TimeFormat times) {
        return action() + times.at(time) + " (" + source + ")";
    }

    /** Returns what the node did, such as {@code installed a snapshot}. */
    public String action() {
        return switch (kind) {
            case SNAPSHOT_INSTALLED -> "installed a snapshot";
            case REVOCATION_FAILED -> "logged " + Formats.count(count, "failed lease revocation");
            case REVOCATION_SKIPPED -> "declined to revoke expired leases";
            case DELETE_REFUSED -> "refused a delete of its own";
        };
    }
}
