package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ChangeLog;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.DataFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import shaded.schism.org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Finds the directory in which a container stores its data, from the files that it has created. Needs no program in the
 * image.
 *
 * @param added the new files and directories
 * @param likeliest the volume, or else the directory, with the most new files
 */
record DataFinder(List<String> added, Optional<String> likeliest) {
    static final DataFinder NOTHING = new DataFinder(List.of(), Optional.empty());

    private static final int ADDED = 1;

    /** Directories that are written to, but hold no data, and those that a disk must not replace. */
    private static final Pattern NOT_DATA =
            Pattern.compile("/(tmp|var|var/lib|opt|usr|home|root)?|/(dev|etc|proc|run|sys|var/(cache|log|run))(/.*)?"
                    + "|.*/(hsperfdata_[^/]*|logs?|\\.cache)");

    /** Lists what a container has created so far, in its volumes and in its own layer. */
    static DataFinder inspect(DockerClient client, String container) {
        InspectContainerResponse details = client.inspectContainerCmd(container).exec();
        Instant created = Instant.parse(details.getCreated()).truncatedTo(ChronoUnit.SECONDS);
        List<String> volumes =
                Objects.requireNonNullElse(details.getMounts(), List.<InspectContainerResponse.Mount>of()).stream()
                        .filter(mount -> Boolean.TRUE.equals(mount.getRW()) && mount.getDestination() != null)
                        .map(mount -> String.valueOf(mount.getDestination()))
                        .toList();
        List<String> inLayer =
                Objects.requireNonNullElse(client.containerDiffCmd(container).exec(), List.<ChangeLog>of()).stream()
                        .filter(change -> Objects.equals(change.getKind(), ADDED))
                        .map(ChangeLog::getPath)
                        .filter(path -> volumes.stream()
                                .noneMatch(volume -> Path.of(volume).startsWith(path)))
                        .toList();
        List<String> added = new ArrayList<>(inLayer);
        Map<String, Long> files = new TreeMap<>();
        for (String volume : volumes) {
            List<String> inVolume = addedTo(client, container, Path.of(volume), created);
            added.addAll(inVolume);
            (inVolume.contains(volume) ? Optional.of(volume) : amongAdded(inVolume))
                    .ifPresent(directory -> files.put(directory, inVolume.size() - 1L));
        }
        List<String> mountPoints = Stream.concat(
                        Stream.ofNullable(details.getMounts())
                                .flatMap(List::stream)
                                .map(mount -> String.valueOf(mount.getDestination())),
                        Stream.ofNullable(details.getHostConfig().getTmpFs()).flatMap(all -> all.keySet().stream()))
                .toList();
        return new DataFinder(added, largest(files).or(() -> amongAdded(withoutMountPoints(inLayer, mountPoints))));
    }

    /**
     * Returns whether an absolute path in a container, or one of its parents, is a symbolic link.
     *
     * @throws EnvironmentException if the engine cannot tell
     */
    static boolean isLinked(DockerClient client, String container, String path) {
        return isLinked(
                path,
                file -> client.copyArchiveFromContainerCmd(container, file).exec());
    }

    /** The same, given the source of a file's tar archive. */
    static boolean isLinked(String path, Function<String, InputStream> archives) {
        for (Path each = Path.of(path); each != null && each.getNameCount() > 0; each = each.getParent()) {
            try (TarArchiveInputStream archive = new TarArchiveInputStream(archives.apply(each.toString()))) {
                var entry = archive.getNextEntry();
                if (entry != null && entry.isSymbolicLink()) {
                    return true;
                }
            } catch (NotFoundException notYetCreated) {
                // A parent may still be a link.
            } catch (IOException | DockerException e) {
                throw new EnvironmentException(
                        "cannot tell whether the data directory " + path
                                + " is on a volume,"
                                + " because the engine could not read " + each + " ("
                                + String.valueOf(e.getMessage()).strip() + "); check the engine and run again",
                        e);
            }
        }
        return false;
    }

    /** Leaves out what the engine has created, including the place of its init program. */
    static List<String> withoutMountPoints(List<String> added, List<String> mountPoints) {
        return added.stream()
                .filter(path -> !mountPoints.contains(path) && !path.endsWith("/sbin/docker-init"))
                .toList();
    }

    /**
     * Returns the directory that has the system's log files, or else the {@link #likeliest}. Empty if several have
     * them, as in a volume that the nodes share.
     */
    Optional<String> directory(DataFiles layout) {
        Set<String> matching = matching(layout);
        return withLog(layout)
                .or(() -> likeliest.filter(directory -> matching.isEmpty() || matching.contains(directory)));
    }

    /** Returns the only directory that has the system's log files. */
    Optional<String> withLog(DataFiles layout) {
        Set<String> matching = matching(layout);
        return matching.stream().findFirst().filter(_ -> matching.size() == 1);
    }

    private Set<String> matching(DataFiles layout) {
        Set<String> matching = new HashSet<>();
        for (String pattern : layout.log()) {
            PathMatcher matcher = FileSystems.getDefault().getPathMatcher(pattern);
            for (String name : added) {
                Path file = Path.of(name);
                for (Path parent = file.getParent(); parent != null; parent = parent.getParent()) {
                    if (matcher.matches(parent.relativize(file))) {
                        matching.add(parent.toString());
                    }
                }
            }
        }
        return matching;
    }

    /** Returns whether a file lies in a directory that may hold data. */
    static boolean mayBeData(String file) {
        return !NOT_DATA.matcher(String.valueOf(Path.of(file).getParent())).matches();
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

    /** Returns the paths in a volume, including its own, that neither are nor contain an older file. */
    private static List<String> addedTo(DockerClient client, String container, Path volume, Instant since) {
        List<Path> all = new ArrayList<>();
        Set<Path> old = new HashSet<>();
        try (TarArchiveInputStream archive = new TarArchiveInputStream(
                client.copyArchiveFromContainerCmd(container, volume.toString()).exec())) {
            for (var entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                Path path = volume.resolveSibling(entry.getName());
                all.add(path);
                if (!entry.isDirectory() && entry.getModTime().toInstant().isBefore(since)) {
                    for (Path holder = path; holder != null; holder = holder.getParent()) {
                        old.add(holder);
                    }
                }
            }
        } catch (IOException changing) {
            // The files so far suffice.
        }
        return all.stream()
                .filter(path -> !old.contains(path))
                .map(Path::toString)
                .toList();
    }
}
