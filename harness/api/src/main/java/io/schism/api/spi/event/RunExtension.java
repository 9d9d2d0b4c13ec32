package io.schism.api.spi.event;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import java.nio.file.Path;

/**
 * Adds sources and subscribers to a run. An {@link Environment} or a {@link Database} simply implements this interface.
 * Any other class is listed in {@code META-INF/services/io.schism.api.spi.event.RunExtension}, and instantiated once
 * per run.
 */
public interface RunExtension {
    /** Called once, before the environment is prepared and the first node starts. An exception aborts the run. */
    void attach(Run run);

    /**
     * Stops this extension's sources. Called once if {@link #attach} returned, after the nodes have stopped. Events
     * that it publishes are still checked. If it throws, the run cannot be valid.
     */
    default void detach() {}

    /**
     * The run that is being extended.
     *
     * @param directory the run directory, in which an extension may store files of its own
     */
    record Run(EventStream events, Environment environment, Database system, Path directory) {}
}
