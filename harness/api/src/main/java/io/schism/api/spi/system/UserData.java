package io.schism.api.spi.system;

import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A {@link Database} that can start from the backup in {@link SystemOptions#data}. A backup holds secrets, so the system
 * keeps its clients away from that data, and the environment keeps the nodes' files out of the run directory.
 */
@FunctionalInterface
public interface UserData {
    /** Returns whether the nodes of this run start from a backup. */
    boolean startsFromBackup();

    /**
     * Checks the value of {@code --data}.
     *
     * @throws UsageException if it is no readable file
     */
    static void requireReadable(Path backup) {
        if (Files.isDirectory(backup)) {
            throw new UsageException("--data " + backup + " is a directory; pass a snapshot or a database file");
        }
        if (!Files.isReadable(backup)) {
            throw new UsageException("--data " + backup + " does not exist or cannot be read; check the path");
        }
    }

    /** Returns whether the nodes of a database hold the user's data. */
    static boolean isIn(Database database) {
        return database instanceof UserData data && data.startsFromBackup();
    }
}
