package io.schism.api.spi.file;

import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates temporary files whose names contain the PID of the harness, such as {@code schism-snapshot-4711-…}. Each
 * process deletes its own files; the PID lets {@code ./schism clean} find those of killed processes.
 */
public final class ScratchFiles {
    private static final Pattern NAME = Pattern.compile("schism-[a-z]+-(\\d+)-.*");

    private static final Path MEMORY = Path.of("/dev/shm");

    private ScratchFiles() {}

    /** Creates an empty file. {@code kind} must consist of lowercase letters. */
    public static Path file(String kind, String suffix) throws IOException {
        return Files.createTempFile(prefix(kind), suffix);
    }

    /** Creates an empty directory. {@code kind} must consist of lowercase letters. */
    public static Path directory(String kind) throws IOException {
        return Files.createTempDirectory(prefix(kind));
    }

    /** Like {@link #directory(String)}, on a tmpfs if there is one. */
    public static Path directoryInMemory(String kind) throws IOException {
        if (!Files.isWritable(MEMORY)) {
            return directory(kind);
        }
        // Orphans take up memory, so do not leave them to the user.
        var unused = removeOrphans(MEMORY);
        return directory(MEMORY, kind);
    }

    /** Like {@link #directory(String)}, in another parent directory. */
    public static Path directory(Path parent, String kind) throws IOException {
        return Files.createTempDirectory(parent, prefix(kind));
    }

    /**
     * Removes the temporary files left by the current user's dead processes.
     *
     * @return one message per removal or failure
     */
    public static List<String> removeOrphans() {
        List<String> lines = new ArrayList<>(removeOrphans(Path.of(System.getProperty("java.io.tmpdir", "/tmp"))));
        if (Files.isWritable(MEMORY)) {
            lines.addAll(removeOrphans(MEMORY));
        }
        return lines;
    }

    /** Like {@link #removeOrphans()}, for another parent directory. */
    public static List<String> removeOrphans(Path tempDirectory) {
        List<String> lines = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(tempDirectory, "schism-*")) {
            for (Path entry : entries) {
                if (creatorIsDead(entry) && ownedByCurrentUser(entry)) {
                    lines.add(remove(entry));
                }
            }
        } catch (IOException e) {
            lines.add("cannot scan " + tempDirectory + " for temporary files (" + e + ")");
        }
        return lines;
    }

    private static String prefix(String kind) {
        return "schism-" + kind + "-" + ProcessHandle.current().pid() + "-";
    }

    private static boolean creatorIsDead(Path entry) {
        Matcher name = NAME.matcher(String.valueOf(entry.getFileName()));
        return name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty();
    }

    /** Returns whether the current user owns the file, since the temporary directory is shared with other users. */
    private static boolean ownedByCurrentUser(Path entry) throws IOException {
        return Files.getOwner(entry, LinkOption.NOFOLLOW_LINKS).getName().equals(System.getProperty("user.name"));
    }

    private static String remove(Path entry) {
        try {
            DirectoryTree.remove(entry);
            return "removed " + entry;
        } catch (IOException e) {
            return "could not remove " + entry + " (" + e + "); remove it manually";
        }
    }
}
