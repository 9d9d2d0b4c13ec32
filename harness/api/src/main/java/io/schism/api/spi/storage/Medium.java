package io.schism.api.spi.storage;

import static io.schism.api.spi.storage.Medium.Event.POWER_LOST;
import static io.schism.api.spi.storage.Medium.Event.REPLACED;
import static io.schism.api.spi.storage.Medium.Event.STOPPED;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Where a deployment keeps a directory, which decides the events that lose it. */
public enum Medium {
    /** A named volume, a claim, or a directory on the disk of the node's own machine. */
    VOLUME("", ""),
    TMPFS(
            "it is on tmpfs, which is emptied whenever the container stops",
            "mount a named volume on a disk there",
            STOPPED,
            POWER_LOST,
            REPLACED),
    /** A tmpfs that outlives the container, because the machine or another container keeps it mounted. */
    HOST_MEMORY(
            "it is in the machine's memory, which a power failure empties",
            "keep it in a directory or a volume on a disk",
            POWER_LOST),
    /** The writable layer of a container that Docker restarts in place. */
    CONTAINER("it is on no volume, so it is removed with its container", "mount a named volume there", REPLACED),
    /** Declared without a source, or by the image's {@code VOLUME}. */
    ANONYMOUS_VOLUME(
            "it is on an anonymous volume, which no new container gets once the old one is removed",
            "mount a named volume there",
            REPLACED),
    /** The writable layer in Kubernetes, which never starts a container twice. */
    POD_CONTAINER(
            "it is on no volume, and Kubernetes creates a new container for every restart",
            Medium.CLAIM,
            STOPPED,
            POWER_LOST,
            REPLACED),
    EMPTY_DIR("it is on an emptyDir, which is deleted with its pod", Medium.CLAIM, REPLACED),
    /** An {@code emptyDir} with {@code medium: Memory}, or {@code /dev/shm}. */
    POD_MEMORY(
            "it is in the pod's memory, which neither a power failure nor a new pod keeps",
            Medium.CLAIM,
            POWER_LOST,
            REPLACED),
    EPHEMERAL_VOLUME("it is on an ephemeral volume, which is deleted with its pod", Medium.CLAIM, REPLACED),
    /** A {@code hostPath} of a pod that the scheduler may place anywhere. */
    UNPINNED_HOST_PATH(
            "it is on a hostPath, and nothing keeps a new pod on the same machine",
            "mount a persistent volume claim there, or pin each pod to its machine",
            REPLACED);

    private static final String CLAIM = "mount a persistent volume claim there, or a hostPath in a static pod";

    /** What can happen to a node. */
    public enum Event {
        /** Its process has ended, and starts again. */
        STOPPED,
        /** Its machine has lost power. */
        POWER_LOST,
        /** Its container or pod is removed, and another takes its place. */
        REPLACED
    }

    private final String reason;
    private final String hint;

    @SuppressWarnings("ImmutableEnumChecker") // from Set.of
    private final Set<Event> lostAt;

    Medium(String reason, String hint, Event... lostAt) {
        this.reason = reason;
        this.hint = hint;
        this.lostAt = Set.of(lostAt);
    }

    /** Returns the medium of a directory of a Linux machine. Only those that every distribution keeps in memory count. */
    public static Medium ofHostPath(String path) {
        Path directory = Path.of(path).normalize();
        boolean inMemory = Stream.of("/dev/shm", "/run", "/var/run").anyMatch(directory::startsWith)
                // Removable disks and Docker Desktop's shared directories are mounted here.
                && Stream.of("/run/media", "/run/desktop").noneMatch(directory::startsWith);
        return inMemory ? HOST_MEMORY : VOLUME;
    }

    /** Returns the one of several that loses nothing which another keeps, or else {@link #VOLUME}. */
    static Medium mostDurable(Collection<Medium> candidates) {
        return candidates.stream()
                .filter(medium -> candidates.stream().allMatch(other -> other.lostAt.containsAll(medium.lostAt)))
                .findFirst()
                .orElse(VOLUME);
    }

    public boolean isLostAt(Event event) {
        return lostAt.contains(event);
    }

    /** Returns the name in a test, such as {@code empty-dir}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Says why a directory is lost, as a clause. */
    String reason() {
        return reason;
    }

    /** Says how to keep the directory, in the imperative. */
    String hint() {
        return hint;
    }
}
