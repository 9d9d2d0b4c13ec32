package io.schism.api.system;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A {@link Database} whose nodes need something unusual from the environment. Every method is optional. */
public interface NodeRequirements {
    /**
     * Returns how many ports each node opens for peers that connect with plain TCP; 0 by default. Local nodes can be
     * partitioned only if their peers use these ports or the forward proxy. SSH hosts support one such port.
     *
     * @see io.schism.api.environment.NodeConfig#tcpPeerPort
     */
    default int tcpPeerPorts() {
        return 0;
    }

    /**
     * Returns whether nodes send UDP to each other; false by default. The proxies between local nodes see only TCP, so
     * such a system has no network faults under {@code --env local}, and campaigns plan none there.
     */
    default boolean peersUseUdp() {
        return false;
    }

    /** Returns the delay between consecutive node starts when the cluster first boots; zero by default. */
    default Duration startInterval() {
        return Duration.ZERO;
    }

    /**
     * Returns the beginning of every node's command if it can be started ahead of time, to shorten restarts; empty by
     * default. The local environment then keeps two spare processes for each node.
     *
     * <p>A spare gets one more argument: a directory that it may create and use. It warms up without any output, reads
     * the rest of the node's command from standard input, one argument per line until the end, and becomes that node.
     * It must not touch the node's data or ports before.
     */
    default List<String> spareCommand() {
        return List.of();
    }

    /** Returns a one-line reason if faults must not change the nodes' monotonic clock. Empty by default. */
    default Optional<String> monotonicClockUnsupportedReason() {
        return Optional.empty();
    }

    /**
     * Returns the data directory of a container that the user has defined, if its command or variables tell. A relative
     * path starts at the working directory. Empty by default. What a trial start shows takes precedence.
     */
    default Optional<String> dataDirectory(LaunchSpec container) {
        return Optional.empty();
    }

    /** Returns the requirements of the nodes that a launcher starts, or the defaults. */
    static NodeRequirements of(Launcher launcher) {
        return launcher instanceof NodeRequirements requirements ? requirements : new NodeRequirements() {};
    }
}
