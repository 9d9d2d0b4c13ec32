package io.schism.workloads.client;

import java.util.Optional;

/** Opens sessions to the system under test. Thread-safe. */
public interface SessionFactory {
    /** Returns the number of nodes. Session {@code i} is pinned to node {@code i mod nodes}. */
    int nodes();

    /**
     * Opens a session that is pinned to one node, without load balancing or retries. Opening succeeds even if the node
     * is down; the session's calls then fail.
     *
     * @param node the zero-based node number
     */
    Session open(int node);

    /**
     * Returns what a workload needs to reach a node without a session, or empty if there is nothing of this type. A run
     * supplies a {@code ClientContext}.
     */
    default <T> Optional<T> context(int node, Class<T> type) {
        return Optional.empty();
    }
}
