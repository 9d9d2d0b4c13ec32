package io.schism.api.spi.system;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A {@link io.schism.api.system.DatabaseProvider} that recognizes its nodes in a Compose file by their variables, where
 * one image also runs servers that are no nodes. Implementations must be thread-safe.
 *
 * @see ClusterIdentity
 */
@FunctionalInterface
public interface ComposeServers {
    /**
     * What the variables of a service say about its server.
     *
     * @param cluster a text that only the members of one cluster share
     * @param clusterSize the number of voting members, if the variables list them
     * @param port its client port, if the variables state it
     * @param settings the system's settings to which the variables amount
     * @param takesOptions whether it reads the variables that {@link ComposeSettings} sets
     * @param unsupportedReason why it cannot be tested, with a hint; continues a sentence that starts with its name
     */
    record Server(
            String cluster,
            OptionalInt clusterSize,
            OptionalInt port,
            Map<String, String> settings,
            boolean takesOptions,
            Optional<String> unsupportedReason) {
        public Server {
            settings = Map.copyOf(settings);
        }
    }

    /** Returns the server that a service with these variables runs, or empty if they do not make it a node. */
    Optional<Server> serverOf(Map<String, String> variables);
}
