package io.schism.base.spi.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** Lists and copies directories. To delete one, see {@link Owned}. */
public final class DirectoryTree {
    private DirectoryTree() {}

    /**
     * Copies the contents of a directory into another one, which is created if necessary. Does not follow symbolic
     * links.
     *
     * @throws NoSuchFileException if a file is deleted concurrently
     */
    public static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (Path entry : entries(from)) {
            Path target = to.resolve(from.relativize(entry));
            if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                copy(entry, target);
            } else {
                Files.copy(entry, target, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /** Returns the direct entries of a directory, sorted by name; none if there is no such directory. */
    public static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }
}
