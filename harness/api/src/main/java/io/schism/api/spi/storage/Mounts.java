package io.schism.api.spi.storage;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The places to which a container can write. Immutable.
 *
 * @param byTarget the medium of each writable mount, by its absolute path in the container
 * @param otherwise the medium of all other paths
 */
public record Mounts(Map<Path, Medium> byTarget, Medium otherwise) {
    /** Stands for mounts that cannot be read in full. They lose nothing, so that no verdict rests on a guess. */
    public static final Mounts UNKNOWN = new Mounts(Map.of(), Medium.VOLUME);

    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    public Mounts {
        byTarget = Map.copyOf(byTarget);
    }

    /** Returns a path in a container as a key of {@link #byTarget}. */
    public static Path target(String path) {
        return Path.of("/").resolve(path).normalize();
    }

    /** Adds the {@code VOLUME}s of the image, for each of which Docker creates a volume unless one is mounted there. */
    public Mounts withImageVolumes(Collection<String> paths) {
        if (otherwise != Medium.CONTAINER) {
            return this;
        }
        Map<Path, Medium> all = new LinkedHashMap<>(byTarget);
        paths.forEach(path -> all.putIfAbsent(target(path), Medium.ANONYMOUS_VOLUME));
        return new Mounts(all, otherwise);
    }

    /** Returns the medium of the innermost mount that holds a path. */
    public Medium at(String path) {
        Optional<Medium> mounted = byTarget.entrySet().stream()
                .filter(mount -> target(path).startsWith(mount.getKey()))
                .max(Comparator.comparingInt(mount -> mount.getKey().getNameCount()))
                .map(Map.Entry::getValue);
        if (mounted.isEmpty() && target(path).startsWith(SHARED_MEMORY) && otherwise != Medium.VOLUME) {
            return otherwise == Medium.POD_CONTAINER ? Medium.POD_MEMORY : Medium.TMPFS;
        }
        return mounted.orElse(otherwise);
    }

    /** Returns the most durable medium that something in a directory may have. */
    public Medium mostDurableIn(String directory) {
        Stream<Medium> inside = targetsIn(directory).stream().map(byTarget::get);
        return Medium.mostDurable(
                Stream.concat(Stream.of(at(directory)), inside).toList());
    }

    /** Returns the sorted targets of the mounts of one medium. */
    public List<String> targetsOf(Medium medium) {
        return targetsIn("/").stream()
                .filter(target -> byTarget.get(target) == medium)
                .map(Path::toString)
                .toList();
    }

    private List<Path> targetsIn(String directory) {
        return byTarget.keySet().stream()
                .filter(target -> target.startsWith(target(directory)))
                .sorted()
                .toList();
    }
}
