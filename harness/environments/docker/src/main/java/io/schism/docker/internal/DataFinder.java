package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ChangeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Finds the directory in which a running container stores its data. Needs no program in the image. */
final class DataFinder {
    private static final int ADDED = 1;

    /** Directories that are written to, but hold no data, and those that a disk must not replace. */
    private static final Pattern NOT_DATA =
            Pattern.compile("/(tmp|var|var/lib|opt|usr|home|root)?|/(dev|etc|proc|run|sys|var/(cache|log|run))(/.*)?"
                    + "|.*/(hsperfdata_[^/]*|logs?|\\.cache)");

    private DataFinder() {}

    /** Returns the volume with the most files, or else the directory with the most new ones. Empty if none has any. */
    static Optional<String> find(DockerClient client, String container) {
        List<String> volumes = Objects.requireNonNullElse(
                        client.inspectContainerCmd(container).exec().getMounts(),
                        List.<InspectContainerResponse.Mount>of())
                .stream()
                .filter(mount -> Boolean.TRUE.equals(mount.getRW()) && mount.getDestination() != null)
                .map(mount -> String.valueOf(mount.getDestination()))
                .toList();
        Map<String, Long> files = new TreeMap<>();
        volumes.forEach(volume -> files.put(volume, entries(client, container, volume)));
        return largest(files).or(() -> {
            List<ChangeLog> changes = client.containerDiffCmd(container).exec();
            return amongAdded(Objects.requireNonNullElse(changes, List.<ChangeLog>of()).stream()
                    .filter(change -> Objects.equals(change.getKind(), ADDED))
                    .map(ChangeLog::getPath)
                    .filter(path ->
                            volumes.stream().noneMatch(volume -> Path.of(volume).startsWith(path)))
                    .toList());
        });
    }

    /** Counts each new path for its outermost new directory, or else for the directory that holds it. */
    static Optional<String> amongAdded(List<String> added) {
        Map<String, Long> files = new TreeMap<>();
        for (String path : added) {
            Path directory = Objects.requireNonNull(Path.of(path).getParent());
            boolean isDirectory = added.stream().anyMatch(other -> other.startsWith(path + "/"));
            while (added.contains(directory.toString()) && added.contains(String.valueOf(directory.getParent()))) {
                directory = Objects.requireNonNull(directory.getParent());
            }
            if (!isDirectory) {
                files.merge(directory.toString(), 1L, Long::sum);
            }
        }
        return largest(files);
    }

    private static Optional<String> largest(Map<String, Long> files) {
        return files.entrySet().stream()
                .filter(entry -> entry.getValue() > 0
                        && !NOT_DATA.matcher(entry.getKey()).matches())
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    private static long entries(DockerClient client, String container, String directory) {
        long count = -1; // the archive starts with the directory itself
        try (TarArchiveInputStream archive = new TarArchiveInputStream(
                client.copyArchiveFromContainerCmd(container, directory).exec())) {
            while (archive.getNextEntry() != null) {
                count++;
            }
        } catch (IOException changing) {
            // The files so far suffice.
        }
        return count;
    }
}
