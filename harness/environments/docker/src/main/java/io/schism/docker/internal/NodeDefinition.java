package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.ContainerConfig;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.system.NodeRequirements;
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
 */
public record NodeDefinition(LaunchSpec launch, String workingDirectory, Optional<String> data) {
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
        ContainerConfig base = Objects.requireNonNullElseGet(
                client.inspectImageCmd(image).exec().getConfig(), ContainerConfig::new);
        List<String> command =
                new ArrayList<>(Objects.requireNonNullElse(own.entrypoint, listOf(base.getEntrypoint())));
        // A new entrypoint also discards the image's command.
        command.addAll(
                Objects.requireNonNullElse(own.command, own.entrypoint == null ? listOf(base.getCmd()) : List.of()));
        Map<String, String> variables = new HashMap<>();
        for (String entry : listOf(base.getEnv())) {
            String[] nameAndValue = entry.split("=", 2);
            variables.put(nameAndValue[0], nameAndValue[nameAndValue.length - 1]);
        }
        variables.putAll(own.variables);
        return new NodeDefinition(
                new LaunchSpec(command, variables), either(own.workingDirectory, base.getWorkingDir()), data);
    }

    private static List<String> listOf(String @Nullable [] values) {
        return values == null ? List.of() : List.of(values);
    }

    private static String either(@Nullable String own, @Nullable String ofImage) {
        return own != null ? own : Objects.requireNonNullElse(ofImage, "");
    }

    /** Returns the absolute data directory: the one named, or else observed, or else recognized by the system. */
    Optional<String> data(Optional<String> observed, NodeRequirements system) {
        return data.or(() -> observed)
                .or(() -> system.dataDirectory(launch))
                .map(path -> Path.of("/")
                        .resolve(workingDirectory)
                        .resolve(path)
                        .normalize()
                        .toString())
                .filter(path -> !path.equals("/"));
    }
}
