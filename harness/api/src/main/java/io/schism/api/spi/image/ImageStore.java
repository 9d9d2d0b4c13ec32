package io.schism.api.spi.image;

import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.spi.system.ComposeSettings.ServerOption;
import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.Packaging;
import io.schism.checkers.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The images that Schism builds from local programs, as {@code doctor --images} manages them. Thread-safe. */
public interface ImageStore {
    /** Starts the name of each image that is built for a service of a Compose file. */
    String COMPOSE_BUILD = "schism/compose:";

    /** An environment provider that builds images, from local programs or from a Compose file. */
    interface Provider {
        /**
         * Connects to the container engine.
         *
         * @param progress receives one-line progress messages
         * @throws io.schism.api.environment.EnvironmentException if no engine is available
         */
        ImageStore images(Consumer<String> progress);

        /**
         * Checks a Compose file, builds or pulls its images, and finds its nodes with a trial start. That start reports
         * its progress on standard error, and is not repeated for the same files, images and arguments.
         *
         * @param nodes the value of {@code --compose-nodes}; empty to infer them
         * @param helperImage the value of {@code --helper-image}
         * @param variables variables for the interpolation of the file, which override those of the environment
         * @param options what the nodes get in place of the file's own options
         * @param without the {@linkplain NodeOptions#id ids} of the file's options that the nodes do not get; the trial
         *     start has them all
         * @throws UsageException if the file is invalid or ambiguous, or its nodes are unsafe
         * @throws io.schism.api.environment.EnvironmentException if Compose or the engine is unavailable, or the nodes
         *     do not start
         */
        Compose readCompose(
                Path file,
                List<String> nodes,
                DatabaseProvider system,
                Optional<String> helperImage,
                Map<String, String> variables,
                List<ServerOption> options,
                List<String> without);

        /** Returns the options that the nodes of a Compose file can run without. Starts nothing. */
        NodeOptions nodeOptions(Compose compose, DatabaseProvider system);

        /**
         * Returns a Compose file as JSON, with its variables and includes resolved. Starts nothing. The text can hold
         * secrets.
         *
         * @throws UsageException if the file is invalid
         * @throws io.schism.api.environment.EnvironmentException if Compose is unavailable
         */
        String interpolate(Path file, List<String> nodes, DatabaseProvider system);

        /** Returns what an image sets for its containers; empty if the engine lacks it. Pulls nothing. */
        default Optional<Defaults> defaults(String image) {
            return Optional.empty();
        }
    }

    /**
     * Variables and flags that all nodes of a Compose file share.
     *
     * @param files the Compose file, and the others in which they may stand
     */
    record NodeOptions(List<Assignment> all, List<Path> files) {
        /** Returns the name of an option in a test's key {@code without}. */
        public static String id(Assignment option) {
            return (option.syntax() == Syntax.FLAG ? "flag:" : "variable:") + option.name();
        }
    }

    /**
     * What an image sets for its containers.
     *
     * @param workingDirectory empty for the root
     * @param volumes the paths of its {@code VOLUME}s
     */
    record Defaults(
            List<String> entrypoint,
            List<String> command,
            Map<String, String> variables,
            String workingDirectory,
            List<String> volumes) {}

    /**
     * An image that exists in the engine.
     *
     * @param reference the repository and tag, such as {@code schism/store:1.2.3-0123456789ab}
     * @param bytes the size of the image
     */
    record ImageInfo(String reference, long bytes) {}

    /** Returns the image of a system's nodes, building it if necessary. */
    String node(String system, Packaging packaging);

    /** Returns the sidecar image, building it if necessary. */
    String sidecar();

    /**
     * Returns the image of Schism itself, building it if necessary.
     *
     * @param main the main class that the image's {@code schism} command runs
     * @param systems local binaries of the systems under test, keyed by their paths in the image
     * @param variables the environment variables with which the systems find these binaries
     */
    String harness(Class<?> main, Map<String, Path> systems, Map<String, String> variables);

    /** Lists the Schism images in the engine. */
    List<ImageInfo> list();

    /** Removes all Schism images that no container uses, and returns the removed images. */
    List<ImageInfo> removeAll();
}
