package io.schism.api.environment;

import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.NameCache;
import io.schism.nemesis.control.NameControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the nodes of a single test run and provides the controls that inject faults.
 *
 * <p>An environment is started once and closed once. Closing it removes everything it created, whatever state it is in.
 * The controls are thread-safe.
 */
public interface Environment extends AutoCloseable {
    /** Returns the name that {@code --env} accepts, such as {@code local}. */
    String name();

    /** Returns the initial nodes, sorted by name. */
    List<Node> nodes();

    /** Returns what runs beside the nodes, such as a database. The process and network controls accept these too. */
    default List<Node> services() {
        return List.of();
    }

    /**
     * Returns the IDs of the images that the started nodes run, which are digests of their content. Empty by default.
     */
    default List<String> imageIds() {
        return List.of();
    }

    /** Returns the configuration of each node, in the order of {@link #nodes()}. Available before {@link #start}. */
    List<NodeConfig> nodeConfigs();

    /**
     * Sets up the controls that the run's faults need. Called once, before {@link #start}.
     *
     * @throws EnvironmentException if the setup fails
     */
    default void prepare(Set<Control<?>> requiredControls) {}

    /**
     * Starts every node. Returns once all processes are running, which may be before they serve requests.
     *
     * @throws EnvironmentException if a node cannot be started; the message gives the cause and a hint
     */
    void start(Launcher launcher);

    /**
     * Returns the address at which clients reach a node, such as its proxy or forwarded port. Also works for nodes
     * added during the run.
     */
    InetSocketAddress clientAddress(Node node);

    /** Returns the control that starts, kills, pauses and resumes node processes. */
    ProcessControl processes();

    /** Returns the control that impairs network links. */
    NetworkControl network();

    /** Returns the control that skews clocks, or empty if this environment has none. */
    Optional<ClockControl> clocks();

    /** Returns the control that freezes nodes, or empty if this environment has none. */
    default Optional<FreezeControl> freezer() {
        return Optional.empty();
    }

    /** Returns the control that replaces containers, or empty if the nodes run in none. */
    default Optional<ContainerControl> containerControl() {
        return Optional.empty();
    }

    /** Returns the control that hides names, or empty if the nodes are given each other's addresses. */
    default Optional<NameControl> nameControl() {
        return Optional.empty();
    }

    /** Returns how long the nodes cache the results of lookups, or empty if they are given each other's addresses. */
    default Optional<NameCache.Source> nameCaches() {
        return Optional.empty();
    }

    /** Returns the control that throttles CPU, or empty if this environment has none. */
    default Optional<CpuControl> cpu() {
        return Optional.empty();
    }

    /** Returns the control that limits memory, or empty if this environment has none. */
    default Optional<MemoryControl> memory() {
        return Optional.empty();
    }

    /** Returns the control that impairs disks and corrupts files, or empty if this environment has none. */
    default Optional<DiskControl> disks() {
        return Optional.empty();
    }

    /** Returns the control that adds nodes and manipulates their data, or empty if this environment has none. */
    default Optional<Provisioning> provisioning() {
        return Optional.empty();
    }

    /**
     * Returns a one-line reason if the nodes are permanently lost, for example because the container engine restarted.
     * After such a loss, faults cannot be healed and the cluster cannot recover.
     */
    default Optional<String> lossReason() {
        return Optional.empty();
    }

    /** Returns the first internal failure of this environment, if any. Such a failure makes the verdict unknown. */
    default Optional<InternalFailure> internalFailure() {
        return Optional.empty();
    }

    /** Registers a listener that runs, on an unspecified thread, as soon as {@link #lossReason} returns a reason. */
    default void onLoss(Runnable listener) {}

    /** Returns the log file of a running node, or empty if the log is available only after the run. */
    default Optional<Path> liveLog(Node node) {
        return Optional.empty();
    }

    /** Measures the resources that a node uses now. Never throws, and never blocks because of a fault. */
    default NodeUsage usage(Node node) {
        return NodeUsage.UNKNOWN;
    }

    /**
     * Makes {@link #close} keep the nodes' data, and returns the directory that holds it. Returns empty if this
     * environment cannot keep data.
     */
    default Optional<Path> keepData() {
        return Optional.empty();
    }

    /** Returns the last lines of a node's log, for error messages. */
    String logTail(Node node, int lines);

    /** Stops all nodes, heals all faults, and removes everything this environment created except the logs. */
    @Override
    void close();
}
