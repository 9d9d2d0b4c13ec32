package io.schism.harness.environment;

import io.schism.harness.disk.DataFiles;
import java.time.Duration;
import java.util.List;

/**
 * Builds the command line of a node, on every start and restart. Implemented by each system under test. Must be
 * thread-safe.
 */
@FunctionalInterface
public interface Launcher {
    /**
     * Returns how to start one node.
     *
     * @param config the configuration of the node
     * @param allConfigs the configurations of all nodes, including this one
     */
    LaunchSpec launch(NodeConfig config, List<NodeConfig> allConfigs);

    /** Returns the delay between consecutive node starts when the cluster first boots. */
    default Duration startInterval() {
        return Duration.ZERO;
    }

    /** Identifies the log and snapshot files in a node's data directory, for faults that corrupt them. */
    default DataFiles dataFiles() {
        return DataFiles.UNKNOWN;
    }
}
