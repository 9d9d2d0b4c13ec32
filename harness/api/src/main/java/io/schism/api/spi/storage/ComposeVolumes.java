package io.schism.api.spi.storage;

import static io.schism.base.spi.input.YamlText.text;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the mounts of the services in a Compose file, as it was written or as Compose prints it. Immutable. */
public final class ComposeVolumes {
    private final Map<?, ?> file;
    private final Predicate<Path> inProject;

    /**
     * Takes a file as JSON values.
     *
     * @param inProject selects the absolute paths that Compose has made of relative ones. Those count as durable,
     *     wherever the project has been checked out.
     */
    public ComposeVolumes(Map<?, ?> file, Predicate<Path> inProject) {
        this.file = file;
        this.inProject = inProject;
    }

    /** A mount in the long syntax. */
    private record Mount(String type, String source, String target, boolean readOnly) {}

    /** Returns whether the options of a volume's driver keep it in memory. */
    public static boolean isInMemory(Map<?, ?> options) {
        // The kernel ignores the type of a bind mount.
        return text(options, "type").matches("tmpfs|ramfs")
                && !text(options, "o").contains("bind");
    }

    /** Returns the mounts of a service, without the volumes of its image. */
    public Mounts of(Map<?, ?> service) {
        List<Mount> declared = mounts(service);
        if (service.containsKey("extends") || declared.stream().anyMatch(mount -> !mount.target.matches("/[^$\0]*"))) {
            return Mounts.UNKNOWN;
        }
        Map<Path, Medium> byTarget = new LinkedHashMap<>();
        declared.stream()
                .filter(mount -> !mount.readOnly)
                .forEach(mount -> byTarget.put(Mounts.target(mount.target), medium(mount, service)));
        // The other container keeps its volumes, including those of its image.
        return new Mounts(byTarget, service.containsKey("volumes_from") ? Medium.VOLUME : Medium.CONTAINER);
    }

    private static List<Mount> mounts(Map<?, ?> service) {
        List<Mount> mounts = new ArrayList<>();
        for (Object item : items(service.get("volumes"))) {
            mounts.add(
                    item instanceof Map<?, ?> mount
                            ? new Mount(
                                    text(mount, "type"),
                                    text(mount, "source"),
                                    text(mount, "target"),
                                    text(mount, "read_only").equals("true"))
                            : parse(String.valueOf(item)));
        }
        for (Object item : items(service.get("tmpfs"))) {
            mounts.add(new Mount("tmpfs", "", String.valueOf(item).split(":", 2)[0], false));
        }
        return mounts;
    }

    /** Parses {@code [SOURCE:]TARGET[:OPTIONS]}. A variable may hold a colon, and so may a drive of Windows. */
    private static Mount parse(String text) {
        String[] parts = text.replaceAll("\\$\\{[^}]*}", "\\$")
                .replaceFirst("^[A-Za-z]:\\\\", "./")
                .split(":", -1);
        if (parts.length == 1) {
            return new Mount("volume", "", parts[0], false);
        }
        boolean readOnly = parts.length > 2 && List.of(parts[2].split(",", -1)).contains("ro");
        return new Mount(parts[0].matches("[./~$].*") ? "bind" : "volume", parts[0], parts[1], readOnly);
    }

    private Medium medium(Mount mount, Map<?, ?> service) {
        return switch (mount.type) {
            case "tmpfs" -> Medium.TMPFS;
            case "bind" -> ofHostPath(mount.source);
            case "volume" -> mount.source.isEmpty() ? Medium.ANONYMOUS_VOLUME : ofNamed(mount.source, service);
            default -> Medium.VOLUME;
        };
    }

    private Medium ofHostPath(String path) {
        return !path.matches("/[^\0]*") || inProject.test(Path.of(path)) ? Medium.VOLUME : Medium.ofHostPath(path);
    }

    private Medium ofNamed(String name, Map<?, ?> service) {
        Map<?, ?> options = map(map(map(file.get("volumes")).get(name)).get("driver_opts"));
        if (!isInMemory(options)) {
            return text(options, "o").contains("bind") ? ofHostPath(text(options, "device")) : Medium.VOLUME;
        }
        // The engine unmounts it when the last container that uses it stops.
        long users = map(file.get("services")).entrySet().stream()
                .filter(other -> !isJob(other.getKey()))
                .map(other -> map(other.getValue()))
                .filter(other -> mounts(other).stream().anyMatch(mount -> mount.source.equals(name)))
                .count();
        boolean replicated = !(text(service, "scale") + text(map(service.get("deploy")), "replicas")).matches("1*");
        return users > 1 || replicated ? Medium.HOST_MEMORY : Medium.TMPFS;
    }

    /** Returns whether another service waits for this one to exit. */
    private boolean isJob(Object name) {
        return map(file.get("services")).values().stream()
                .map(service -> map(map(map(service).get("depends_on")).get(name)))
                .anyMatch(dependency -> text(dependency, "condition").equals("service_completed_successfully"));
    }

    private static Collection<?> items(@Nullable Object value) {
        return value instanceof Collection<?> all ? all : value == null ? List.of() : List.of(value);
    }

    private static Map<?, ?> map(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }
}
