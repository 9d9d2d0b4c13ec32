package io.schism.results.spi.file;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, copies and deletes directories. */
public final class DirectoryTree {
    private DirectoryTree() {}

    /**
     * Deletes a directory and its contents. Does not follow symbolic links, and ignores files that are deleted
     * concurrently.
     *
     * @throws IOException if a file cannot be deleted
     */
    public static void remove(Path directory) throws IOException {
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.deleteIfExists(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /**
     * Like {@link #remove}, for a temporary directory that another thread may still write to. Leaves what it cannot
     * delete.
     */
    public static void removeQuietly(Path directory) {
        try {
            remove(directory);
        } catch (IOException ignored) {
            // schism clean removes the temporary directories of processes that have ended.
        }
    }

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
