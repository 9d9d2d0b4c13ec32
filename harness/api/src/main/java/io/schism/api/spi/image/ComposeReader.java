package io.schism.api.spi.image;

import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/** An environment provider that supports {@code --compose}. */
public interface ComposeReader {
    /**
     * Checks a Compose file, finds its nodes, and builds or pulls its images. Starts nothing.
     *
     * @param nodes the value of {@code --compose-nodes}; empty to infer them
     * @param system the name of the system under test
     * @param defaultPort the port on which that system usually serves clients
     * @throws IllegalArgumentException if the file is invalid, unsafe or ambiguous
     * @throws io.schism.api.environment.EnvironmentException if Compose, the engine or an image is unavailable
     */
    Compose read(Path file, List<String> nodes, String system, OptionalInt defaultPort);
}
