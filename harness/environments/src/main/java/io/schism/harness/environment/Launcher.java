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
     * @param site the configuration of the node
     * @param all the configurations of all nodes, including this one
     */
    Launch launch(Site site, List<Site> all);

    /** Returns the delay between consecutive node starts when the cluster first boots. */
    default Duration startsApart() {
        return Duration.ZERO;
    }

    /** Identifies the log and snapshot files in a node's data directory, for faults that corrupt them. */
    default DataFiles dataFiles() {
        return DataFiles.UNKNOWN;
    }
}
