package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Volume;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.checkers.spi.linkage.CauseChain;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * Creates the node containers of {@code --env docker}. May be called concurrently for different nodes.
 */
final class ContainerFactory {
    static final String DATA = "/data";

    /** A regular file with mode 0600. */
    private static final int OWNER_ONLY_MODE = 0100600;

    private final DockerClient client;
    private final DockerOptions options;
    private final Optional<AgentDisks> disks;

    private final OneShotContainers oneShots;

    ContainerFactory(DockerClient client, DockerOptions options, Optional<AgentDisks> disks) {
        this.client = client;
        this.options = options;
        this.disks = disks;
        this.oneShots = new OneShotContainers(client, options.run());
    }

    /** Returns the mount of a node's data directory, shared by the node's container and one-shot tool containers. */
    private Bind dataMount(Node node) {
        // To fill a disk from the image, the engine would read it, and block if it hangs.
        return disks.map(all -> new Bind(all.volume(node), new Volume(DATA), /* noCopy= */ true))
                .orElseGet(() -> new Bind(volume(node), new Volume(DATA)));
    }

    private String volume(Node node) {
        String volume = "schism-" + options.run() + "-" + node;
        try {
            client.createVolumeCmd()
                    .withName(volume)
                    .withLabels(DockerCleanup.labels(options.run()))
                    .exec();
        } catch (DockerException e) {
            throw new EnvironmentException("cannot create volume " + volume + ": " + e.getMessage(), e);
        }
        return volume;
    }

    /**
     * Creates and starts the node's container, replacing any previous one, and returns the updated sidecar record.
     *
     * @param launch how to start the node inside the image
     * @param beforeStart called between creating and starting the container
     */
    Sidecar launchNode(Sidecar sidecar, String image, LaunchSpec launch, Runnable beforeStart) {
        String name = sidecar.node().name();
        // Remove the previous container by name, because no ID is recorded for a container that failed to start.
        OneShotContainers.removeIfExists(client, "schism-" + options.run() + "-" + name);
        Bind dataMount = dataMount(sidecar.node());
        GenericContainer<?> node = container(image, name, beforeStart, command -> {
                    command.withEntrypoint(launch.command())
                            .withCmd(List.of())
                            .withEnv(launch.environment().entrySet().stream()
                                    .map(entry -> entry.getKey() + "=" + entry.getValue())
                                    .toList());
                    hostConfig(command)
                            .withCapDrop(Capability.ALL)
                            .withSecurityOpts(List.of("no-new-privileges"))
                            .withBinds(dataMount);
                })
                .withNetworkMode("container:" + sidecar.sidecarId());
        launch.files().forEach(file -> node.withCopyToContainer(ownerOnlyCopy(file), file.toString()));
        start(node);
        return sidecar.withContainer(node.getContainerId());
    }

    /**
     * Runs a program to completion in a container that mounts the node's data directory.
     *
     * @param files local files to copy into the container's root directory
     * @return the program's output
     * @throws FaultException if the program fails or times out
     */
    String runOnce(Node node, String image, List<String> command, List<Path> files) {
        String output = oneShots.run(
                node.name(), image, command, () -> HostConfig.newHostConfig().withBinds(dataMount(node)), files);
        disks.ifPresent(all -> all.commit(node));
        return output;
    }

    /**
     * Reads a local file into memory for copying into a container, which also works with a remote engine. The copy has
     * mode 0600 and is owned by the node's user.
     */
    private static Transferable ownerOnlyCopy(Path file) {
        try {
            return Transferable.of(Files.readAllBytes(file), OWNER_ONLY_MODE);
        } catch (IOException e) {
            throw new EnvironmentException("cannot read " + file + ", which a node needs: " + e.getMessage(), e);
        }
    }

    private GenericContainer<?> container(
            String image, String name, Runnable beforeStart, Consumer<CreateContainerCmd> customizer) {
        return new HookedContainer(DockerImageName.parse(image), beforeStart)
                .withLabels(DockerCleanup.labels(options.run()))
                .withCreateContainerCmdModifier(command -> {
                    command.withName("schism-" + options.run() + "-" + name);
                    customizer.accept(command);
                })
                .waitingFor(new NoWaitStrategy());
    }

    private static void start(GenericContainer<?> container) {
        try {
            container.start();
        } catch (RuntimeException e) {
            // Testcontainers wraps every exception, so report the root cause.
            Throwable root = CauseChain.root(e);
            throw new EnvironmentException(
                    "cannot start a container from image " + container.getDockerImageName() + ": " + root.getMessage(),
                    e);
        }
    }

    private static HostConfig hostConfig(CreateContainerCmd command) {
        HostConfig config = command.getHostConfig();
        if (config == null) {
            throw new EnvironmentException("the Docker client returned no HostConfig");
        }
        return config;
    }

    /** A container that runs a hook between creation and start. */
    private static final class HookedContainer extends GenericContainer<HookedContainer> {
        private final Runnable beforeStart;

        HookedContainer(DockerImageName image, Runnable beforeStart) {
            super(image);
            this.beforeStart = beforeStart;
        }

        @Override
        protected void containerIsCreated(String id) {
            beforeStart.run();
        }
    }

    /** A wait strategy that does not wait. The harness checks the node's readiness later. */
    static final class NoWaitStrategy extends AbstractWaitStrategy {
        @Override
        protected void waitUntilReady() {}
    }
}
