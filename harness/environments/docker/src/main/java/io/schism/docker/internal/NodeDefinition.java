package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ContainerConfig;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.image.ImageStore.Defaults;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a container of the user's will be started.
 *
 * @param data the data directory, if the user has named it
 * @param imageVolumes the {@code VOLUME}s of the image
 */
public record NodeDefinition(
        LaunchSpec launch, String workingDirectory, Optional<String> data, List<String> imageVolumes) {
    /**
     * What a container sets in place of its image. A null value leaves the image's.
     *
     * @param variables added to those of the image
     */
    public record Overrides(
            @Nullable List<String> entrypoint,
            @Nullable List<String> command,
            Map<String, String> variables,
            @Nullable String workingDirectory) {}

    /** Completes the settings of a container with those of its image, which the engine must have. */
    public static NodeDefinition of(DockerClient client, String image, Overrides own, Optional<String> data) {
        Defaults base = defaults(client, image);
        List<String> command = new ArrayList<>(Objects.requireNonNullElse(own.entrypoint, base.entrypoint()));
        // A new entrypoint also discards the image's command.
        command.addAll(Objects.requireNonNullElse(own.command, own.entrypoint == null ? base.command() : List.of()));
        Map<String, String> variables = new HashMap<>(base.variables());
        variables.putAll(own.variables);
        return new NodeDefinition(
                new LaunchSpec(command, variables),
                Objects.requireNonNullElse(own.workingDirectory, base.workingDirectory()),
                data,
                base.volumes());
    }

    /** Implements {@link io.schism.api.spi.image.ImageStore.Provider#defaults}. */
    static Optional<Defaults> defaultsIfPresent(DockerClient client, String image) {
        try {
            return Optional.of(defaults(client, image));
        } catch (DockerException missingOrMalformed) {
            return Optional.empty();
        }
    }

    /** Returns what an image, which the engine must have, sets for its containers. */
    private static Defaults defaults(DockerClient client, String image) {
        ContainerConfig config = Objects.requireNonNullElseGet(
                client.inspectImageCmd(image).exec().getConfig(), ContainerConfig::new);
        Map<String, String> variables = new HashMap<>();
        for (String entry : listOf(config.getEnv())) {
            String[] nameAndValue = entry.split("=", 2);
            variables.put(nameAndValue[0], nameAndValue[nameAndValue.length - 1]);
        }
        return new Defaults(
                listOf(config.getEntrypoint()),
                listOf(config.getCmd()),
                variables,
                Objects.requireNonNullElse(config.getWorkingDir(), ""),
                config.getVolumes() == null
                        ? List.of()
                        : List.copyOf(config.getVolumes().keySet()));
    }

    private static List<String> listOf(String @Nullable [] values) {
        return values == null ? List.of() : List.of(values);
    }

    /** Resolves a path against the working directory. Empty for the root, which no disk can replace. */
    Optional<String> absolute(String path) {
        return Optional.of(Path.of("/")
                        .resolve(workingDirectory)
                        .resolve(path)
                        .normalize()
                        .toString())
                .filter(directory -> !directory.equals("/"));
    }
}
