package io.schism.harness.environment;

import io.schism.nemesis.target.ClockControl;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.CpuControl;
import io.schism.nemesis.target.DiskControl;
import io.schism.nemesis.target.FreezeControl;
import io.schism.nemesis.target.MemoryControl;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Where the nodes of one run live. Made for one run, started once, closed once; closing removes everything it made, in whatever state it is. The
 * controls are safe for several threads.
 */
public interface Environment extends AutoCloseable {
    /** {@code local}, {@code docker} or {@code ssh}. */
    String name();

    /** All nodes, in order of name. */
    List<Node> nodes();

    /** The site of each node, in order of {@link #nodes()}; known from the beginning. */
    List<Site> sites();

    /**
     * Prepares what the faults of the run will need. Called once, before {@link #start}.
     *
     * @throws EnvironmentException when it cannot be made
     */
    default void prepare(Set<Control<?>> needs) {}

    /**
     * Starts every node as the launcher says; returns when all processes run, not when they serve.
     *
     * @throws EnvironmentException when it cannot be done; the message says what and how to mend it
     */
    void start(Launcher launcher);

    /** Where clients of the harness reach a node, also one that was added later: through the proxy or the published port. */
    InetSocketAddress clientAddress(Node node);

    /** Starts, stops and freezes node processes. */
    ProcessControl processes();

    /** Impairs the network. */
    NetworkControl network();

    /** Skews clocks; empty when this environment never can. */
    Optional<ClockControl> clocks();

    /** Freezes nodes; empty when this environment never can. */
    default Optional<FreezeControl> freezer() {
        return Optional.empty();
    }

    /** Takes processor time away; empty when this environment never can. */
    default Optional<CpuControl> cpu() {
        return Optional.empty();
    }

    /** Takes memory away; empty when this environment never can. */
    default Optional<MemoryControl> memory() {
        return Optional.empty();
    }

    /** Impairs disks and damages files; empty when this environment never can. */
    default Optional<DiskControl> disks() {
        return Optional.empty();
    }

    /** Adds nodes and works on the data of dead ones; empty when this environment never can. */
    default Optional<Provisioning> provisioning() {
        return Optional.empty();
    }

    /**
     * Why the nodes are gone for good, in one line, or empty. A container engine that restarts takes its containers with it. Then nothing can be healed,
     * and nothing recovers.
     */
    default Optional<String> lost() {
        return Optional.empty();
    }

    /** Returns the first internal failure of this environment, if there was one. It makes the run unknown. */
    default Optional<InternalFailure> internalFailure() {
        return Optional.empty();
    }

    /** Runs the listener, on some thread, as soon as {@link #lost} has an answer. */
    default void onLoss(Runnable listener) {}

    /** The log that a node writes while it runs; empty when it can be had only afterwards. */
    default Optional<Path> liveLog(Node node) {
        return Optional.empty();
    }

    /** The last lines of a node's log, for error messages. */
    String logTail(Node node, int lines);

    /** Stops all nodes, undoes all faults, and removes everything it made but the logs. */
    @Override
    void close();
}
