package io.schism.api.spi.file;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.file.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * Creates and removes temporary files, each in a {@link TemporaryDirectory} of its own. A process removes its own; the
 * marker lets {@code schism clean} remove those of killed processes. Thread-safe.
 */
public final class ScratchFiles {
    private static final Path MEMORY = Path.of("/dev/shm");

    private ScratchFiles() {}

    /** Creates an empty file with a unique name. */
    public static Path file(String kind, String suffix) throws IOException {
        return Files.createTempFile(directory(kind), "schism-" + kind + "-", suffix);
    }

    /** Like {@link #file}, for a file that is removed when the JVM exits. */
    public static Path fileUntilExit(String kind, String suffix) throws IOException {
        Path file = file(kind, suffix);
        AtExit.FILES.add(file);
        return file;
    }

    /** Like {@link #directory(String)}, for a directory that is removed when the JVM exits. */
    static Path directoryUntilExit(String kind) throws IOException {
        Path directory = directory(kind);
        AtExit.FILES.add(directory);
        return directory;
    }

    private static final class AtExit {
        static final Queue<Path> FILES = new ConcurrentLinkedQueue<>();

        static {
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> FILES.forEach(ScratchFiles::removeQuietly), "schism-scratch"));
        }

        private AtExit() {}
    }

    /** Creates an empty directory. */
    public static Path directory(String kind) throws IOException {
        return directory(temporaryFiles(), kind);
    }

    /** Like {@link #directory(String)}, on a tmpfs if there is one. */
    public static Path directoryInMemory(String kind) throws IOException {
        if (!Files.isWritable(MEMORY)) {
            return directory(kind);
        }
        // Orphans take up memory, so do not leave them to the user.
        var _ = removeOrphans(MEMORY);
        return directory(MEMORY, kind);
    }

    /** Like {@link #directory(String)}, in another parent directory. */
    public static Path directory(Path parent, String kind) throws IOException {
        return TemporaryDirectory.create(parent, kind).content();
    }

    /**
     * Removes a file or directory that this class has created in this process. Idempotent. To remove only a part of a
     * directory, use {@link Owned#temporary}.
     *
     * @throws IOException if the path is any other, or cannot be deleted
     */
    public static void remove(Path created) throws IOException {
        Owned.temporary(created).delete();
        Optional<TemporaryDirectory> directory = TemporaryDirectory.around(created);
        if (directory.isPresent()
                && DirectoryTree.entries(directory.get().content()).isEmpty()) {
            var _ = directory.get().delete();
        }
    }

    /** Like {@link #remove}, for a directory that another thread may still write to. Leaves what it cannot delete. */
    public static void removeQuietly(Path created) {
        try {
            remove(created);
        } catch (IOException ignored) {
            // It becomes an orphan when this process ends.
        }
    }

    /**
     * Removes the temporary files left by the current user's dead processes.
     *
     * @return one message per removal or failure
     */
    public static List<String> removeOrphans() {
        List<String> lines = new ArrayList<>(removeOrphans(temporaryFiles()));
        if (Files.isWritable(MEMORY)) {
            lines.addAll(removeOrphans(MEMORY));
        }
        return lines;
    }

    /** Like {@link #removeOrphans()}, for another parent directory. */
    public static List<String> removeOrphans(Path parent) {
        return removeOrphans(parent, any -> true);
    }

    /** Like {@link #removeOrphans()}, for those that hold only the directory of one run, with its mount points. */
    public static List<String> removeOrphansOf(String run) {
        return removeOrphans(temporaryFiles(), orphan -> holds(orphan, run));
    }

    /** Ignores case, because the names of containers are lowercase. */
    private static boolean holds(TemporaryDirectory directory, String name) {
        String[] entries = directory.content().toFile().list();
        return entries != null && entries.length == 1 && entries[0].equalsIgnoreCase(name);
    }

    private static List<String> removeOrphans(Path parent, Predicate<TemporaryDirectory> selected) {
        List<String> lines = new ArrayList<>();
        try {
            for (Path entry : DirectoryTree.entries(parent)) {
                // The name only saves a look into the directories of other programs.
                if (String.valueOf(entry.getFileName()).startsWith("schism-")) {
                    TemporaryDirectory.at(entry)
                            .filter(directory -> directory.owner().isGone(false))
                            .filter(selected)
                            .flatMap(ScratchFiles::removeOrphan)
                            .ifPresent(lines::add);
                }
            }
        } catch (IOException e) {
            lines.add("cannot scan " + parent + " for temporary files (" + e + ")");
        }
        return lines;
    }

    private static Optional<String> removeOrphan(TemporaryDirectory orphan) {
        try {
            // The parent is shared with other users.
            String user =
                    Files.getOwner(orphan.path(), LinkOption.NOFOLLOW_LINKS).getName();
            return user.equals(System.getProperty("user.name")) && orphan.delete()
                    ? Optional.of("removed " + (Files.exists(orphan.path()) ? orphan.content() : orphan.path()))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of("could not remove " + orphan.path() + " (" + e + "); remove it manually");
        }
    }

    private static Path temporaryFiles() {
        return Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
    }
}
