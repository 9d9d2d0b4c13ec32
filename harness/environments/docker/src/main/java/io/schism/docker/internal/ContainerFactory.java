package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Volume;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Creates the node containers of {@code --env docker}. May be called concurrently for different nodes.
 */
final class ContainerFactory {
    static final String DATA = "/data";

    /** A regular file that the image's user can read, who need not be root. */
    private static final int READABLE_MODE = 0100644;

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
        String id = createNode(sidecar, image, launch);
        try {
            beforeStart.run();
            client.startContainerCmd(id).exec();
            return sidecar.withContainer(id);
        } catch (RuntimeException e) {
            throw cannotStart(image, e);
        }
    }

    /** Creates the node's container in place of any previous one, and returns its ID. */
    String createNode(Sidecar sidecar, String image, LaunchSpec launch) {
        String name = "schism-" + options.run() + "-" + sidecar.node().name();
        // Look for the previous container by name, because no ID is recorded for a container that failed to start.
        new OwnedResources(client).removeOwnContainer(name);
        HostConfig config = HostConfig.newHostConfig()
                .withNetworkMode("container:" + sidecar.sidecarId())
                .withCapDrop(Capability.ALL)
                .withSecurityOpts(List.of("no-new-privileges"))
                .withBinds(dataMount(sidecar.node()));
        try {
            String id = client.createContainerCmd(image)
                    .withName(name)
                    .withLabels(DockerCleanup.labels(options.run()))
                    .withEntrypoint(launch.command())
                    .withCmd(List.of())
                    .withEnv(launch.environment().entrySet().stream()
                            .map(entry -> entry.getKey() + "=" + entry.getValue())
                            .toList())
                    .withHostConfig(config)
                    .exec()
                    .getId();
            launch.files()
                    .forEach(file -> client.copyArchiveToContainerCmd(id)
                            .withTarInputStream(archiveOf(file))
                            .withRemotePath("/")
                            .exec());
            return id;
        } catch (RuntimeException e) {
            throw cannotStart(image, e);
        }
    }

    /** Takes any exception, because docker-java wraps a broken connection in a plain one. */
    private static EnvironmentException cannotStart(String image, RuntimeException e) {
        return new EnvironmentException(
                "cannot start a container from image " + image + ": "
                        + String.valueOf(CauseChain.root(e).getMessage()).strip(),
                e);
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

    /** Returns a tar archive that puts a local file at the same path in a container. */
    static InputStream archiveOf(Path file) {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(archive, StandardCharsets.UTF_8.name())) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            byte[] content = Files.readAllBytes(file);
            TarArchiveEntry entry = new TarArchiveEntry(file.toString());
            entry.setMode(READABLE_MODE);
            entry.setSize(content.length);
            tar.putArchiveEntry(entry);
            tar.write(content);
            tar.closeArchiveEntry();
        } catch (IOException e) {
            throw new EnvironmentException("cannot read " + file + ", which a node needs: " + e);
        }
        return new ByteArrayInputStream(archive.toByteArray());
    }
}
