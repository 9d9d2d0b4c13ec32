package io.schism.api.environment.provider;

import io.schism.api.environment.Endpoint;
import io.schism.api.system.Database;
import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a run needs from its environment.
 *
 * @param database the system, whose optional interfaces say how it is packaged and what its nodes require
 * @param nodes the initial members
 * @param directory the run directory. Its name identifies the run, and node logs belong in {@code nodes/NAME} below it.
 * @param hosts the value of {@code --hosts}; those beyond the initial members are spares
 * @param endpoints the value of {@code --endpoints}; one for each node, or none
 * @param containers the options for nodes in containers
 * @param disks whether each node needs a disk that injects faults and shows its syncs
 * @param proxied whether the nodes' traffic should pass through a proxy, even where network faults need none
 * @param keepData whether to keep the nodes' data after the run
 * @param progress receives one-line progress messages about slow steps
 */
public record EnvironmentRequest(
        Database database,
        List<Node> nodes,
        Path directory,
        List<String> hosts,
        List<Endpoint> endpoints,
        Containers containers,
        boolean disks,
        boolean proxied,
        boolean keepData,
        Consumer<String> progress) {
    public EnvironmentRequest {
        nodes = List.copyOf(nodes);
        hosts = List.copyOf(hosts);
        endpoints = List.copyOf(endpoints);
    }

    /**
     * The options for nodes in containers.
     *
     * @param image the value of {@code --image}
     * @param helperImage the value of {@code --helper-image}
     * @param compose the file that defines the nodes, if Schism does not
     * @param supplied the containers of a test that defines the nodes itself
     * @param confined whether the run must start no root-equivalent container, even if it then lacks faults or checks
     */
    public record Containers(
            Optional<String> image,
            Optional<String> helperImage,
            Optional<Compose> compose,
            Optional<OwnEnvironment> supplied,
            boolean confined) {
        /** No option is set. */
        public static final Containers DEFAULTS =
                new Containers(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false);

        /** Returns whether the user has configured the nodes, so that Schism chooses none of their flags. */
        public boolean definedByUser() {
            return compose.isPresent() || supplied.isPresent();
        }
    }

    /**
     * The nodes of a Compose file.
     *
     * @param services the services whose containers are the nodes, in order, each as {@code SERVICE:PORT}
     * @param nodes the number of those containers
     * @param image the image of the first node
     * @param variables the variables that Schism adds for the interpolation of the file
     * @param settings the settings without which a run could not use the nodes, according to them
     * @param contentHash a hash code of the file after interpolation
     * @param instance creates a new instance of the file for each run
     */
    public record Compose(
            Path file,
            List<String> services,
            int nodes,
            String image,
            Map<String, String> variables,
            Map<String, String> settings,
            int contentHash,
            OwnEnvironment instance) {
        /** Returns the variable that holds a setting, such as {@code SCHISM_ELECTION_MS} for {@code election-ms}. */
        public static String variableFor(String setting) {
            return "SCHISM_" + setting.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
        }
    }
}
