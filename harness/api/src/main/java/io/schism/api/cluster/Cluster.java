package io.schism.api.cluster;

import java.util.Optional;
import java.util.Set;

/**
 * A cluster that starts its own nodes, for example in the test's JVM or with Testcontainers. It takes the place of the
 * environment, so {@code --env} and {@code --nodes} do not apply. Only {@link #start} and {@link #client} are required.
 * To enable faults, also implement {@link Killable}, {@link Pausable} or {@link Partitionable}. Implement
 * {@link io.schism.api.system.ElectionTimeout} for faults that last long enough to cause an election.
 *
 * <p>Nodes are named {@code n1}, {@code n2}, and so on. Implementations must be thread-safe. An exception either ends
 * the run or is reported with the fault that caused it.
 */
public interface Cluster extends Adapter {
    /** Starts all nodes and returns once they are running. The harness then polls {@link #ready}. */
    void start() throws Exception;

    /** Returns a new, unopened client. Each logical process of a run gets its own client. */
    ClusterClient client();

    /**
     * Returns the interfaces of the {@link #client} that workloads may use; only {@link ClusterClient} by default. Add
     * a typed one, such as {@link io.schism.workloads.client.KeyValue}, to enable the workloads that need it. Those
     * workloads expect {@link #start} to leave the cluster empty.
     */
    default Set<Class<?>> capabilities() {
        return Set.of(ClusterClient.class);
    }

    /**
     * Returns the reason why the cluster cannot run on this machine, such as a missing container engine. Tests are
     * skipped with this reason. Empty by default.
     */
    default Optional<String> unsupportedReason() {
        return Optional.empty();
    }

    /** Returns the number of nodes; 1 by default. */
    default int nodes() {
        return 1;
    }

    /** Returns the version of the software under test, for reports; empty by default. Called before {@link #start}. */
    default String softwareVersion() {
        return "";
    }

    /** Stops all nodes and removes their data. Does nothing by default. */
    default void stop() throws Exception {}

    /**
     * Checks whether a node serves requests; true by default. Implementations should query the node itself.
     *
     * <p>This method also verifies faults: a node that is ready after {@link Killable#kill} was not killed. A
     * call that takes longer than a second counts as false.
     */
    default boolean ready(String node) throws Exception {
        return true;
    }

    /** Returns the current leader, for faults that target it. Empty by default. */
    default Optional<String> leader() throws Exception {
        return Optional.empty();
    }
}
