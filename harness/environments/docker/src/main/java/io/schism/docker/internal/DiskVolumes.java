package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import io.schism.api.environment.EnvironmentException;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Offers Schism's disks to the user's containers as volumes, so that the engine fills them from the image as usual. */
final class DiskVolumes {
    private DiskVolumes() {}

    /** Returns why the nodes cannot have disks at these directories, with a hint, or empty if they can. */
    static Optional<String> unsupportedReason(
            UserContainers containers, Map<Node, NodeDefinition> definitions, Map<Node, String> directories) {
        for (var entry : new TreeMap<>(definitions).entrySet()) {
            Node node = entry.getKey();
            String directory = directories.get(node);
            if (directory == null) {
                return Optional.of("the data directory of " + node + " is not known; name it " + containers.dataHint());
            }
            if (!entry.getValue().runsAsRoot() && !harnessIsRoot()) {
                return Optional.of(node + " runs as user " + entry.getValue().user()
                        + ", and only root can give it files; run Schism as root");
            }
            Optional<String> reason = containers.diskUnsupportedReason(node, directory);
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    /** Returns whether Schism runs as root. Otherwise all files on its disks belong to its own user. */
    static boolean harnessIsRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** Creates the volume of a mounted disk, and returns its name. It is removed with the run's other resources. */
    static String create(DockerClient client, String run, Node node, Path disk) {
        String name = "schism-" + run + "-" + node + "-disk";
        try {
            // The node may run as any user, but the other users of this machine must stay out.
            Path mounts = Objects.requireNonNull(disk.getParent());
            for (Path parent : List.of(mounts, mounts.resolveSibling("data"))) {
                Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwx------"));
            }
            Files.setPosixFilePermissions(disk, PosixFilePermissions.fromString("rwxrwxrwx"));
            client.createVolumeCmd()
                    .withName(name)
                    .withLabels(DockerCleanup.labels(run))
                    .withDriverOpts(Map.of("type", "none", "o", "bind", "device", disk.toString()))
                    .exec();
            return name;
        } catch (IOException | DockerException e) {
            throw new EnvironmentException("cannot create volume " + name + ": " + e.getMessage(), e);
        }
    }
}
