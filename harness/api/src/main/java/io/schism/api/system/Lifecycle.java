package io.schism.api.system;

import io.schism.api.environment.Environment;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A {@link Database} that takes part in the setup and cleanup of a run. Every method is optional. */
public interface Lifecycle {
    /**
     * Prepares the run, for example by writing certificates to the run directory. Called once, before the first node
     * starts.
     *
     * @throws UsageException if an option of the run is unusable; the run directory is then removed
     * @throws io.schism.api.environment.EnvironmentException if the preparation fails
     */
    default void prepare(Environment environment, Path runDirectory) {}

    /**
     * Returns a one-line reason if a node that is not ready can never become ready, so that the harness stops waiting
     * for it. Empty by default.
     */
    default Optional<String> fatalError(Node node) {
        return Optional.empty();
    }

    /**
     * Returns a one-line reason if a node's client itself failed within the past {@code period}, for example because
     * its process exited. A stall of that node in that period then does not count against the system. Empty by default.
     */
    default Optional<String> clientFailure(Node node, Duration period) {
        return Optional.empty();
    }

    /**
     * Prepares a new cluster for the workload, for example by creating its tables. Called once, when the cluster is
     * ready.
     *
     * @param leader the leader, or any ready node if the system does not tell
     * @param timeout how long this may take
     * @throws UsageException if the user's own set-up step fails
     */
    default void setUp(Environment environment, Node leader, Duration timeout) {}

    /**
     * Prepares the clients, for example by loading a library's classes, so that the first calls of the workload do not
     * time out. Called once, when the cluster is ready and before the workload starts. Must not change any data. If the
     * {@link ElectionTimeout} differs afterwards, because the nodes have reported theirs, the faults are fitted to it.
     */
    default void warmUp(Environment environment) {}

    /**
     * Returns the exits, since the previous call, of the programs under test that the system runs and restarts itself,
     * such as proxies. Each is treated like the exit of a node. Called periodically during the run; empty by default.
     */
    default List<ProcessExit> takeExits() {
        return List.of();
    }

    /**
     * Returns whether a node is restarted after its crash was reported, so that the run can find more. True by default.
     * Return false if nodes need not persist their state, because a restart would then cause anomalies.
     */
    default boolean restartsAfterCrash() {
        return true;
    }

    /**
     * Examines the cluster after all faults are healed and the final reads are done, for example to publish events for
     * a checker of the system's own. Called at most once. Must not change any data, or wait long for a node.
     */
    default void inspect(Environment environment) {}

    /**
     * Releases the system's resources and returns checkers to run in addition to the workload's. Called once, after all
     * nodes have stopped, even if the cluster never became ready.
     */
    default List<Checker> finish() {
        return List.of();
    }

    /** Returns the database's implementation, or one that does nothing. */
    static Lifecycle of(Database database) {
        return database instanceof Lifecycle lifecycle ? lifecycle : new Lifecycle() {};
    }
}
