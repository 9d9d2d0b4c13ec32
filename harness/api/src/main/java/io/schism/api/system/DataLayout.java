package io.schism.api.system;

import io.schism.api.environment.Launcher;

/** A {@link Database} that identifies the files in a node's data directory. Enables the {@code corrupt-file} fault. */
@FunctionalInterface
public interface DataLayout {
    /** Returns the patterns of the write-ahead log and snapshot files. */
    DataFiles dataFiles();

    /**
     * Returns whether a node recovers by itself if a power failure keeps only the first sectors of its unsynced writes.
     * Half of all power failures then do that. False by default.
     */
    default boolean repairsTornWrites() {
        return false;
    }

    /** Returns the data files of the nodes that a launcher starts, or {@link DataFiles#UNKNOWN}. */
    static DataFiles of(Launcher launcher) {
        return launcher instanceof DataLayout layout ? layout.dataFiles() : DataFiles.UNKNOWN;
    }
}
