package io.schism.api.system;

import io.schism.results.RoleChange.Role;
import java.util.Optional;

/**
 * A {@link Database} whose nodes log their role changes. Reading the logs puts no load on the nodes, and lets reports
 * show which node led in which term.
 */
@FunctionalInterface
public interface LogPatterns {
    /** Returns the role change that a log line reports, if any. Called for every line, so it must be fast. */
    Optional<RoleChange> parseRoleChange(String logLine);

    /** Returns whether {@link #parseRoleChange} can match a line; true by default. */
    default boolean logsRoles() {
        return true;
    }

    /** Returns the text that a node logs after installing a snapshot from the leader. Empty by default. */
    default Optional<String> snapshotInstalledMarker() {
        return Optional.empty();
    }

    /** A node's transition to a role in a term. */
    record RoleChange(Role role, long term) {}

    /** Returns the database's implementation, or one that matches no line. */
    static LogPatterns of(Database database) {
        return database instanceof LogPatterns patterns ? patterns : line -> Optional.empty();
    }
}
