package io.schism.workloads.client;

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
}
