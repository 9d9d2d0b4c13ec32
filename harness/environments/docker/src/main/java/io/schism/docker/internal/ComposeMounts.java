package io.schism.docker.internal;

import io.schism.api.spi.storage.ComposeVolumes;
import io.schism.api.spi.storage.Mounts;
import io.schism.base.spi.json.Json;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import shaded.schism.tools.jackson.databind.JsonNode;

/** What the services of a Compose file mount, and what takes the place of their writable directories. */
final class ComposeMounts {
    /** The largest directory that is copied. Configuration is smaller, and the data of an earlier start larger. */
    private static final long MAX_COPIED_BYTES = 50_000_000;

    private static final int MAX_COPIED_FILES = 10_000;

    private static final String PLACEHOLDER = "\\.(git)?keep|\\.gitignore";

    private final ComposeModel model;

    ComposeMounts(ComposeModel model) {
        this.model = model;
    }

    /**
     * Returns a service whose files a disk at this directory of a node could hide. Nodes may share a volume if each has
     * a directory of its own in it. Jobs do not count; see {@link ComposeOverlay#mount}.
     */
    Optional<String> otherUserOf(String name, String directory, Set<String> nodes, Set<String> jobs) {
        JsonNode lender = model.service(name).at("/volumes_from/0");
        if (lender.isString()) {
            return Optional.of(lender.asString("").split(":", 2)[0]);
        }
        for (JsonNode mount : model.service(name).path("volumes")) {
            Path target = Path.of(mount.path("target").asString(""));
            if (!mount.has("source") || !Path.of(directory).startsWith(target)) {
                continue;
            }
            for (String other : model.services()) {
                boolean mountsIt = ComposeModel.textsBelow(model.service(other).path("volumes"), "source")
                        .contains(mount.path("source").asString(""));
                boolean separate = other.equals(name) ? model.replicas(name) > 1 : !jobs.contains(other);
                if (mountsIt && separate && (!nodes.contains(other) || target.equals(Path.of(directory)))) {
                    return Optional.of(other);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns how durable the file declares the directories of a service. */
    Mounts declaredBy(String name) {
        Path project = model.file().toAbsolutePath().normalize().resolveSibling("");
        return new ComposeVolumes(plain(model.root()), path -> path.startsWith(project)).of(plain(model.service(name)));
    }

    /** Returns whether a volume is a tmpfs. Its options reach nothing outside the run, so a copy can keep them. */
    static boolean isInMemory(JsonNode volume) {
        return volume.path("driver").asString("local").equals("local")
                && volume.path("driver_opts").isObject()
                && ComposeVolumes.isInMemory(plain(volume.path("driver_opts")));
    }

    private static Map<?, ?> plain(JsonNode object) {
        return Json.plainMapper().treeToValue(object, Map.class);
    }

    static List<JsonNode> binds(JsonNode service) {
        return service.path("volumes")
                .valueStream()
                .filter(mount -> mount.path("type").asString("").equals("bind"))
                .toList();
    }

    static File source(JsonNode mount) {
        return new File(mount.path("source").asString(""));
    }

    /** What a service gets in place of a directory that it mounts writable. */
    enum Substitute {
        /** The directory has no files. */
        EMPTY,
        COPY,
        /** The directory is too large or cannot be read, so the service gets an empty one. */
        NOT_COPIED;

        static Substitute of(File directory) {
            if (!directory.exists()) {
                return EMPTY;
            }
            // A placeholder only keeps the directory in Git.
            return filesToCopy(directory)
                    .map(files -> files.stream()
                                    .skip(1)
                                    .allMatch(file -> file.getName().matches(PLACEHOLDER))
                            ? EMPTY
                            : COPY)
                    .orElse(NOT_COPIED);
        }
    }

    /** Returns a directory, followed by all that it contains; empty if it is too large or cannot be read. */
    private static Optional<List<File>> filesToCopy(File directory) {
        try (Stream<Path> tree = Files.walk(directory.toPath().toRealPath())) {
            List<File> files = tree.limit(MAX_COPIED_FILES).map(Path::toFile).toList();
            return files.size() == MAX_COPIED_FILES
                            || files.stream().mapToLong(File::length).sum() > MAX_COPIED_BYTES
                    ? Optional.empty()
                    : Optional.of(files);
        } catch (IOException | UncheckedIOException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the sorted files of which the services get copies. Old data may be among them. */
    List<File> copiedFiles() {
        return model.services().stream()
                .flatMap(name -> ComposeModel.withHooks(model.service(name)).stream())
                .flatMap(container -> binds(container).stream())
                .filter(ComposeMounts::isReplaced)
                .flatMap(mount -> filesToCopy(source(mount)).orElse(List.of()).stream())
                .sorted()
                .toList();
    }

    /** Returns the targets of the writable bind mounts of a service that get a given substitute. */
    List<String> mounts(String name, Substitute substitute) {
        return binds(model.service(name)).stream()
                .filter(mount -> isReplaced(mount) && Substitute.of(source(mount)) == substitute)
                .map(mount -> mount.path("target").asString(""))
                .toList();
    }

    /** Returns whether a directory of a service starts with copied files. It may lie inside a mount. */
    boolean hasCopiedFiles(String name, String directory) {
        Path path = Path.of(directory);
        return binds(model.service(name)).stream()
                .filter(ComposeMounts::isReplaced)
                .anyMatch(mount -> {
                    Path target = Path.of(mount.path("target").asString(""));
                    return path.startsWith(target)
                            && Substitute.of(source(mount)) == Substitute.COPY
                            && Substitute.of(new File(
                                            source(mount),
                                            target.relativize(path).toString()))
                                    == Substitute.COPY;
                });
    }

    /** Returns whether a file of a service starts as a copy of a mounted one. */
    boolean isCopiedFile(String name, String file) {
        Path path = Path.of(file);
        return binds(model.service(name)).stream()
                .filter(ComposeMounts::isReplaced)
                .anyMatch(mount -> {
                    Path target = Path.of(mount.path("target").asString(""));
                    return path.startsWith(target)
                            && new File(source(mount), target.relativize(path).toString()).isFile()
                            && Substitute.of(source(mount)) == Substitute.COPY;
                });
    }

    static boolean isReplaced(JsonNode bind) {
        return !source(bind).isFile() && !bind.path("read_only").asBoolean(false);
    }

    /** Returns the paths that a service mounts and that are named like files, but do not exist. */
    List<String> missingFiles(String name) {
        return binds(model.service(name)).stream()
                .map(ComposeMounts::source)
                .filter(source -> !source.exists() && source.getName().matches(".+\\.[a-z]+"))
                .map(File::getPath)
                .toList();
    }
}
