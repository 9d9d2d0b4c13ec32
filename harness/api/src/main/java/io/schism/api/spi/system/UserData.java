package io.schism.api.spi.system;

import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;

/**
 * A {@link Database} that can start from the backup in {@link SystemOptions#data}. A backup holds secrets, so the system
 * keeps its clients away from that data, and the environment keeps the nodes' files out of the run directory.
 */
@FunctionalInterface
public interface UserData {
    /** Returns whether the nodes of this run start from a backup. */
    boolean startsFromBackup();

    /** Returns whether the nodes of a database hold the user's data. */
    static boolean isIn(Database database) {
        return database instanceof UserData data && data.startsFromBackup();
    }
}
