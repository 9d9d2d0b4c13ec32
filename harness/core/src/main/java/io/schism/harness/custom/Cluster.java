package io.schism.harness.custom;

import java.util.Optional;

/**
 * A user-defined system under test. Only {@link #start} and {@link #client} are required; the other methods enable
 * faults.
 *
 * <p>Nodes are named {@code n1}, {@code n2}, and so on. Implementations must be thread-safe. An exception either ends
 * the run or is reported with the fault that caused it.
 */
public interface Cluster {
    /** Starts all nodes and returns once they are running. The harness then polls {@link #ready}. */
    void start() throws Exception;

    /** Returns a new, unopened client. Each logical process of a run gets its own client. */
    ClusterClient client();

    /**
     * Returns the reason why the cluster cannot run on this machine, such as a missing container engine. Tests are
     * skipped with this reason. Empty by default.
     */
    default Optional<String> unsupportedReason() {
        return missing();
    }

    /**
     * Former name of {@link #unsupportedReason}, which calls this method unless it is overridden.
     *
     * @deprecated override {@link #unsupportedReason} instead
     */
    @Deprecated
    default Optional<String> missing() {
        return Optional.empty();
    }

    /** Returns the number of nodes; 1 by default. */
    default int nodes() {
        return 1;
    }

    /** Stops all nodes and removes their data. Does nothing by default. */
    default void stop() throws Exception {}

    /**
     * Checks whether a node serves requests; true by default. Implementations should query the node itself.
     *
     * <p>This method also verifies faults: a node that is ready after {@link #kill} was not killed. It is therefore
     * required for {@code kill} and {@code pause}. A call that takes longer than a second counts as false.
     */
    default boolean ready(String node) throws Exception {
        return true;
    }

    /** Returns the current leader, for faults that target it. Empty by default. */
    default Optional<String> leader() throws Exception {
        return Optional.empty();
    }

    /** Kills a node without a graceful shutdown. Required for the {@code kill} fault. */
    default void kill(String node) throws Exception {
        throw new UnsupportedOperationException("kill");
    }

    /** Restarts a killed node with the data on its disk. */
    default void restart(String node) throws Exception {
        throw new UnsupportedOperationException("restart");
    }

    /** Suspends a node, as SIGSTOP does. Required for the {@code pause} fault. */
    default void pause(String node) throws Exception {
        throw new UnsupportedOperationException("pause");
    }

    /** Resumes a paused node. */
    default void resume(String node) throws Exception {
        throw new UnsupportedOperationException("resume");
    }

    /** Drops all messages from one node to another until {@link #heal}. Required for the {@code partition} fault. */
    default void cut(String from, String to) throws Exception {
        throw new UnsupportedOperationException("cut");
    }

    /**
     * Restores the link from one node to another after a {@link #cut}. If this method throws, it is retried for up to a
     * minute.
     */
    default void heal(String from, String to) throws Exception {
        mend(from, to);
    }

    /**
     * Former name of {@link #heal}, which calls this method unless it is overridden.
     *
     * @deprecated override {@link #heal} instead
     */
    @Deprecated
    default void mend(String from, String to) throws Exception {
        throw new UnsupportedOperationException("heal");
    }

    /**
     * Returns how many messages from one node to another {@link #cut} has dropped since the cluster started. A
     * partition is verified only if this count increases.
     */
    default long droppedMessages(String from, String to) {
        return lost(from, to);
    }

    /**
     * Former name of {@link #droppedMessages}, which calls this method unless it is overridden.
     *
     * @deprecated override {@link #droppedMessages} instead
     */
    @Deprecated
    default long lost(String from, String to) {
        throw new UnsupportedOperationException("droppedMessages");
    }
}
