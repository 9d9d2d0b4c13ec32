package io.schism.api.spi.system;

import java.nio.file.Path;

/**
 * Exercises code that should start quickly. The launcher runs all implementations once per JDK in a separate JVM, and
 * stores the classes that they load in a class-data archive, which the command line and local nodes on the same class
 * path share. Implementations are found with {@link java.util.ServiceLoader}.
 */
public interface Warmup {
    /**
     * Runs the code, ideally for no more than a few seconds. It need not stop its threads, because the JVM halts
     * afterwards. A failure only makes the archive less complete.
     *
     * @param directory an empty directory, which the launcher deletes
     */
    void run(Path directory) throws Exception;
}
