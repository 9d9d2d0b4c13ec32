package io.schism.api.spi.system;

import io.schism.api.system.DatabaseProvider;
import java.util.List;
import java.util.Map;

/**
 * A {@link DatabaseProvider} with settings that override what a Compose file gives its nodes, so that {@code tune} can
 * measure other timeouts on the user's containers. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface ComposeSettings {
    /**
     * An option of a server. It replaces the flag where a service has one, and is otherwise set as a variable.
     *
     * @param flag the name of the flag, without dashes
     */
    record ServerOption(String flag, String variable, String value) {}

    /** Returns the options for the values of {@code --set}; empty to start the nodes as the file has them. */
    List<ServerOption> serverOptions(Map<String, String> explicit);
}
