package io.schism.harness.system;

import io.schism.checkers.Checker;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Launcher;
import io.schism.harness.environment.docker.image.ImageSpec;
import io.schism.nemesis.target.AdminControl;
import io.schism.nemesis.target.ApiServerControl;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.SnapshotControl;
import io.schism.nemesis.target.UpgradeControl;
import io.schism.results.RoleChange.Role;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The system under test in one run, with its settings. Created by a {@link SystemType}. Thread-safe. */
public interface TestedSystem extends Launcher {
    /** Returns the {@linkplain SystemType#name name of the system type}. */
    String name();

    /**
     * Returns the properties of the system that the run records: {@code software}, {@code version}, the binary or
     * image, and the effective settings.
     */
    Map<String, String> description();

    /** Returns a prebuilt container image for the nodes. If empty, an image is built from {@link #imageSpec}. */
    default Optional<String> image() {
        return Optional.empty();
    }

    /**
     * Returns the specification for building the node image.
     *
     * @param program the binary to include, as named in the command that {@link #launch} returns; empty for the binary
     *     that nodes initially run
     * @throws EnvironmentException if the image cannot be built on this machine
     */
    default ImageSpec imageSpec(Optional<String> program) {
        throw new EnvironmentException(
                name() + " does not define an image for its nodes; use --env local, or --env docker with --image");
    }

    /** Returns a one-line reason if faults must not change the nodes' monotonic clock, otherwise empty. */
    default Optional<String> monotonicClockUnsupportedReason() {
        return Optional.empty();
    }

    /**
     * Writes the files that nodes and clients need to the run directory. Called before the first node starts.
     *
     * @throws io.schism.harness.environment.EnvironmentException if a file cannot be written
     */
    default void prepare(Path runDirectory) {}

    /**
     * Returns the environment of a system that starts its own nodes. Empty if the harness starts them with
     * {@link #launch}.
     */
    default Optional<Environment> environment() {
        return Optional.empty();
    }

    /**
     * Returns how many additional ports each node opens for peers that connect with plain TCP; 0 for most systems.
     *
     * @see io.schism.harness.environment.NodeConfig#peerPorts
     */
    default int peerPorts() {
        return 0;
    }

    /** Returns the leader that most nodes report within the timeout, or empty if none does. */
    Optional<Node> leader(Environment environment, Duration timeout);

    /**
     * Returns whether nodes report their leader. If not, {@link #leader} is only a guess for faults that target the
     * leader.
     */
    default boolean knowsLeader() {
        return true;
    }

    /** Parses a line of a node's log and returns the role change that it reports, if any. */
    default Optional<RoleChange> parseRoleChange(String logLine) {
        return Optional.empty();
    }

    /** Returns the text that a node logs after installing a snapshot from the leader. Empty if it logs none. */
    default Optional<String> snapshotInstalledMarker() {
        return Optional.empty();
    }

    /** A node's transition to a role in a term. */
    record RoleChange(Role role, long term) {}

    /** Returns whether the node responds as a healthy member within the timeout. */
    boolean healthy(Environment environment, Node node, Duration timeout);

    /** Returns a one-line reason if an unhealthy node can never recover, otherwise empty. */
    default Optional<String> fatalError(Node node) {
        return Optional.empty();
    }

    /** Returns the control for network faults. Systems whose nodes bypass the environment's network override this. */
    default NetworkControl network(Environment environment) {
        return environment.network();
    }

    /**
     * Called once when the cluster is ready and the history starts, so that the system can align its own timestamps
     * with the history.
     *
     * @param nanos the current history time, in nanoseconds
     */
    default void onHistoryStart(long nanos) {}

    /**
     * Releases the system's resources and returns checkers to run in addition to the workload's. Called once, after all
     * nodes have stopped.
     */
    default List<Checker> finish() {
        return List.of();
    }

    /** Returns the control for membership changes, or empty if the system does not support them. */
    default Optional<MembershipControl> membership(Environment environment) {
        return Optional.empty();
    }

    /** Returns the control for administrative operations, or empty if the system does not support them. */
    default Optional<AdminControl> admin(Environment environment) {
        return Optional.empty();
    }

    /** Returns the control for saving and restoring snapshots, or empty if the system does not support them. */
    default Optional<SnapshotControl> snapshots(Environment environment) {
        return Optional.empty();
    }

    /** Returns the control for upgrades and downgrades, or empty if the system does not support them. */
    default Optional<UpgradeControl> upgrades(Environment environment) {
        return Optional.empty();
    }

    /** Returns the control that kills and pauses Kubernetes API servers, or empty if the system never has any. */
    default Optional<ApiServerControl> apiServerControl() {
        return Optional.empty();
    }

    /** Returns the capability interfaces that sessions offer, such as {@link io.schism.workloads.client.Leases}. */
    Set<Class<?>> capabilities();

    /**
     * Opens a session to the node at this address. Succeeds even if the node is down; its calls fail instead. Systems
     * whose nodes have no addresses override {@link #sessionFactory} instead.
     *
     * @param callTimeout timeout of each call
     */
    default Session session(InetSocketAddress address, Duration callTimeout) {
        throw new IllegalStateException(
                name() + " cannot open a session by address; its clients locate the nodes themselves");
    }

    /**
     * Opens a session for inspecting one node's internal state.
     *
     * @see io.schism.workloads.client.Replica
     */
    default Session inspect(Environment environment, Node node, Duration callTimeout) {
        return session(environment.clientAddress(node), callTimeout);
    }

    /** Returns the optional {@link RevisionedStore} features that clients may use. */
    default Set<RevisionedStore.Feature> extras() {
        return Set.of();
    }

    /**
     * Returns the session factory for the clients of a run.
     *
     * @param callTimeout timeout of each call
     */
    default SessionFactory sessionFactory(Environment environment, Duration callTimeout) {
        return new PinnedSessionFactory<>(
                environment.nodes().stream().map(environment::clientAddress).toList(),
                address -> session(address, callTimeout));
    }
}
