package io.schism.harness.system;

import io.schism.checkers.Checker;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Launcher;
import io.schism.harness.environment.docker.image.Recipe;
import io.schism.nemesis.target.AdminControl;
import io.schism.nemesis.target.ApiServerControl;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.SnapshotControl;
import io.schism.nemesis.target.UpgradeControl;
import io.schism.results.RoleChange.Role;
import io.schism.workloads.client.PositionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Stores;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The system of one run, with its settings. Made by its {@link SystemType}. Safe for several threads. */
public interface TestedSystem extends Launcher {
    /** As in {@link SystemType#name}. */
    String name();

    /** What is tested exactly, for the record: {@code software}, {@code version}, program or image, settings in force. */
    Map<String, String> description();

    /** The image of its nodes in containers, when the system has chosen one that is taken as it is; otherwise {@link #recipe} makes one. */
    default Optional<String> image() {
        return Optional.empty();
    }

    /**
     * How the image of its nodes is made.
     *
     * @param program the program that must be in it, as {@link #launch} names it; empty for the one that all nodes begin with
     * @throws EnvironmentException when it cannot be made here
     */
    default Recipe recipe(Optional<String> program) {
        throw new EnvironmentException(
                name() + " does not say what its nodes need elsewhere; take --env local, or --env docker with --image");
    }

    /** Why the monotonic clock of its nodes should be left alone, in one line, or empty when it can be changed. */
    default Optional<String> monotonicRefusal() {
        return Optional.empty();
    }

    /**
     * Writes files that nodes and clients need into the run's directory, before the first node is started.
     *
     * @throws io.schism.harness.environment.EnvironmentException when it cannot be written
     */
    default void prepare(Path runDirectory) {}

    /** Where its nodes live when it starts them itself; empty when they are what {@link #launch} describes. */
    default Optional<Environment> environment() {
        return Optional.empty();
    }

    /** How many ports each node opens for peers that connect by plain TCP, see {@link io.schism.harness.environment.Site#peerPorts}; 0 for most. */
    default int peerPorts() {
        return 0;
    }

    /** The leader as most nodes see it, asked within the deadline, or empty. */
    Optional<Node> leader(Environment environment, Duration deadline);

    /** Whether its nodes say who leads. Otherwise {@link #leader} is a guess, for faults that want one. */
    default boolean knowsLeader() {
        return true;
    }

    /** The role that a node has taken, when it says so in this line of its log. */
    default Optional<RoleTaken> roleTaken(String logLine) {
        return Optional.empty();
    }

    /** What a node logs when it has installed a snapshot from its leader; empty when it says nothing of that. */
    default Optional<String> snapshotInstalled() {
        return Optional.empty();
    }

    /** A role in a term. */
    record RoleTaken(Role role, long term) {}

    /** Whether this node answers as a healthy member, asked within the deadline. */
    boolean healthy(Environment environment, Node node, Duration deadline);

    /** Why a node that is not healthy will never be, in one line; empty while it may still become so. */
    default Optional<String> hopeless(Node node) {
        return Optional.empty();
    }

    /** Impairs the traffic of its nodes: that of the environment, unless they talk in another way. */
    default NetworkControl network(Environment environment) {
        return environment.network();
    }

    /**
     * Called once, when the cluster is ready and the history has begun; what the system records by itself is to have the same times.
     *
     * @param nanos the time in the history now
     */
    default void historyBegins(long nanos) {}

    /** Called once, when all nodes are gone: ends what the system has open, and returns what judges the run beside the checkers of its workload. */
    default List<Checker> conclude() {
        return List.of();
    }

    /** Changes who belongs to the cluster in this environment; empty when this system never can. */
    default Optional<MembershipControl> membership(Environment environment) {
        return Optional.empty();
    }

    /** What operators can ask of running nodes in this environment; empty when this system never can. */
    default Optional<AdminControl> admin(Environment environment) {
        return Optional.empty();
    }

    /** Saves the state of nodes in this environment and puts them back to it; empty when this system never can. */
    default Optional<SnapshotControl> snapshots(Environment environment) {
        return Optional.empty();
    }

    /** Changes the versions that nodes in this environment run; empty when this system never can. */
    default Optional<UpgradeControl> upgrades(Environment environment) {
        return Optional.empty();
    }

    /** Kills and pauses the API servers in front of its nodes; empty when this system never has any. */
    default Optional<ApiServerControl> apiServerControl() {
        return Optional.empty();
    }

    /** What sessions of this system can do: interfaces such as {@link io.schism.workloads.client.Leases}. */
    Set<Class<?>> abilities();

    /**
     * Opens a session with the node at this address. Opening does not fail when the node is down; its calls do. Only systems whose nodes have no
     * addresses leave it out, and have {@link #stores} of their own.
     *
     * @param callDeadline deadline of every call
     */
    default Session session(InetSocketAddress address, Duration callDeadline) {
        throw new IllegalStateException(name() + " has no addresses; its clients know where its nodes are");
    }

    /** Opens a session with one node that can look inside it, see {@link io.schism.workloads.client.Replica}. */
    default Session look(Environment environment, Node node, Duration callDeadline) {
        return session(environment.clientAddress(node), callDeadline);
    }

    /** What clients may send beyond what every {@link PositionedStore} takes. */
    default Set<PositionedStore.Extra> extras() {
        return Set.of();
    }

    /**
     * Opens sessions for the clients of a run.
     *
     * @param callDeadline deadline of every call
     */
    default Stores stores(Environment environment, Duration callDeadline) {
        return new PinnedStores<>(
                environment.nodes().stream().map(environment::clientAddress).toList(),
                address -> session(address, callDeadline));
    }
}
