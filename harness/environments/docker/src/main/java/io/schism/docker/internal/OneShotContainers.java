package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.WaitContainerResultCallback;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.HostConfig;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.admin.SnapshotFile;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.nemesis.FaultException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs programs to completion, each in a temporary container without a network. Thread-safe. */
final class OneShotContainers {

    private final DockerClient client;
    private final String run;
    private final AtomicInteger count = new AtomicInteger();

    OneShotContainers(DockerClient client, String run) {
        this.client = client;
        this.run = run;
    }

    /**
     * Runs a program to completion.
     *
     * @param label a label, such as the node name, used in the container name and in messages
     * @param hostConfig supplies the container's mounts and capabilities; networking is always disabled, and without
     *     security options it gets {@code no-new-privileges}
     * @param files local files to copy into the container's root directory
     * @return the program's output
     * @throws FaultException if the program fails or times out
     */
    String run(String label, String image, List<String> command, Supplier<HostConfig> hostConfig, List<Path> files) {
        return attempt(label, image, command, hostConfig, files).orElseThrow(FaultException::new);
    }

    /** How a program has ended. */
    record Exit(String description, int status, String output) {
        /** Returns the output if the program has succeeded, and otherwise throws the error made of a message. */
        String orElseThrow(Function<String, RuntimeException> error) {
            if (status != 0) {
                throw error.apply(description + " failed with exit code " + status + ": "
                        + output.substring(output.lastIndexOf('\n') + 1));
            }
            return output;
        }
    }

    /** Like {@link #run}, but returns whatever the exit code is. */
    Exit attempt(String label, String image, List<String> command, Supplier<HostConfig> hostConfig, List<Path> files) {
        String container = "";
        String description = "one-shot container for " + label + " (" + String.join(" ", command) + ")";
        HostConfig config = hostConfig.get();
        List<String> securityOptions =
                Objects.requireNonNullElse(config.getSecurityOpts(), List.of("no-new-privileges"));
        try {
            container = client.createContainerCmd(image)
                    .withName("schism-" + run + "-" + label + "-once-" + count.incrementAndGet())
                    .withLabels(DockerCleanup.labels(run))
                    .withEntrypoint(command)
                    .withHostConfig(config.withNetworkMode("none").withSecurityOpts(securityOptions))
                    .exec()
                    .getId();
            for (Path file : files) {
                client.copyArchiveToContainerCmd(container)
                        .withHostResource(file.toString())
                        .withRemotePath("/")
                        .exec();
            }
            client.startContainerCmd(container).exec();
            int status = client.waitContainerCmd(container)
                    .exec(new WaitContainerResultCallback())
                    .awaitStatusCode(SnapshotFile.toolTimeout(files).toSeconds(), TimeUnit.SECONDS);
            return new Exit(description, status, ContainerLogs.all(client, container));
        } catch (DockerException | DockerClientException | EnvironmentException e) {
            throw new FaultException(
                    description + " failed: " + String.valueOf(e.getMessage()).strip(), e);
        } finally {
            if (!container.isEmpty()) {
                new OwnedResources(client).removeOwnContainer(container);
            }
        }
    }
}
