package io.schism.api.spi.system;

import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.LogPatterns;
import io.schism.api.system.LogPatterns.RoleChange;
import java.util.Optional;

/**
 * A {@link Database} whose nodes are polled for their role, so that reports show leader changes without the nodes'
 * logs. {@link LogPatterns} is more precise, and puts no load on the nodes.
 */
@FunctionalInterface
public interface RoleQuery {
    /** Returns the node's current role and term, or empty if it does not respond within the context's timeout. */
    Optional<RoleChange> role(ClientContext context);
}
