package io.schism.base.spi.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Files that Schism can prove it wrote, and the only means to delete any. A name or a location is no proof. Each
 * factory demands another kind:
 *
 * <ul>
 *   <li>{@link #reserve}: nothing was there before this process wrote it.
 *   <li>{@link #temporary}: it lies in a {@linkplain TemporaryDirectory temporary directory} of this process.
 *   <li>{@link #recognized}: Schism's reader accepts the content of the file.
 *   <li>{@link #listed}: a record that Schism wrote accounts for the file.
 * </ul>
 *
 * <p>Deletion never follows a symbolic link or enters another file system, and tolerates files that vanish meanwhile.
 * Immutable.
 */
public final class Owned {
    private final Path path;
    private final Predicate<Path> proven;

    private Owned(Path path, Predicate<Path> proven) {
        this.path = path;
        this.proven = proven;
    }

    /**
     * Takes a path for a file or directory that this process, or a node that it starts, is about to write.
     *
     * @throws FileAlreadyExistsException if there is anything but an empty directory
     */
    public static Owned reserve(Path path) throws IOException {
        if (Files.isDirectory(path, NOFOLLOW_LINKS)
                ? !DirectoryTree.entries(path).isEmpty()
                : Files.exists(path, NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(path.toString(), null, "Schism did not write what is there");
        }
        return new Owned(path, any -> true);
    }

    /**
     * Returns a temporary file or directory of this process, or anything below one. It need not exist.
     *
     * @throws FileSystemException if the path exists, and is anywhere else
     */
    public static Owned temporary(Path path) throws IOException {
        boolean own = TemporaryDirectory.around(path)
                .filter(directory -> directory.owner().equals(Owner.current()))
                .isPresent();
        if (!own && Files.exists(path, NOFOLLOW_LINKS)) {
            throw new FileSystemException(path.toString(), null, "not a temporary file of this process");
        }
        return new Owned(path, any -> own);
    }

    /** Returns a single file or link if {@code reader} finds Schism's content in it, and otherwise nothing. */
    public static Owned recognized(Path file, Predicate<Path> reader) {
        boolean own =
                Files.exists(file, NOFOLLOW_LINKS) && !Files.isDirectory(file, NOFOLLOW_LINKS) && reader.test(file);
        return own ? new Owned(file, file::equals) : nothing(file);
    }

    private static Owned nothing(Path path) {
        return new Owned(path, any -> false);
    }

    /**
     * Returns the part of a directory that a record of Schism accounts for, such as a marker or a {@code run.json}. The
     * caller has read that record, and has made sure that no live process uses the files.
     *
     * @param accountedFor receives each path relative to the directory. A directory that it rejects is still searched,
     *     and goes if that leaves it empty.
     */
    public static Owned listed(Path directory, Predicate<Path> accountedFor) {
        return new Owned(directory, file -> accountedFor.test(directory.relativize(file)));
    }

    /** Deletes a directory if it is empty, which loses nothing and therefore needs no proof. */
    public static void deleteIfEmpty(Path directory) throws IOException {
        if (Files.isDirectory(directory, NOFOLLOW_LINKS)) {
            try {
                Files.deleteIfExists(directory);
            } catch (DirectoryNotEmptyException inUse) {
                // It stays.
            }
        }
    }

    /** Deletes a file if it is a socket, which holds no data either. */
    public static void deleteIfSocket(Path file) throws IOException {
        try {
            if (Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS)
                    .isOther()) {
                Files.delete(file);
            }
        } catch (NoSuchFileException gone) {
            // Its other end has deleted it.
        }
    }

    public Path path() {
        return path;
    }

    /** Returns a direct entry of this directory. */
    public Owned entry(String name) {
        Path entry = path.resolve(name);
        if (!path.equals(entry.getParent()) || name.equals("..")) {
            throw new IllegalArgumentException(name + " is not an entry of " + path);
        }
        return new Owned(entry, proven);
    }

    /**
     * Deletes the proven files, and the directories that held nothing else. Idempotent.
     *
     * @throws IOException if a file cannot be deleted, or a file system is mounted among them
     */
    public void delete() throws IOException {
        new Deletion(path).visit(path);
    }

    /**
     * Like {@link #delete}, but keeps the directory itself, which may be a mount point.
     *
     * @return the total size of the deleted files, in bytes
     */
    public long clear() throws IOException {
        Deletion deletion = new Deletion(path);
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            for (Path entry : DirectoryTree.entries(path)) {
                deletion.visit(entry);
            }
        }
        return deletion.bytes;
    }

    private final class Deletion {
        private final Path root;
        private @Nullable Object rootDevice;
        private long bytes;
        private long count;

        Deletion(Path root) {
            this.root = root;
        }

        void visit(Path file) throws IOException {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
                if (attributes.isDirectory()) {
                    visitDirectory(file);
                } else if (proven.test(file)) {
                    Files.delete(file);
                    bytes += attributes.isRegularFile() ? attributes.size() : 0;
                    count++;
                }
            } catch (NoSuchFileException vanished) {
                // Another thread or process has deleted it.
            }
        }

        private void visitDirectory(Path directory) throws IOException {
            if (!directory.equals(root) && !device(directory).equals(rootDevice())) {
                throw new FileSystemException(directory.toString(), null, "a file system is mounted there");
            }
            long before = count;
            for (Path entry : DirectoryTree.entries(directory)) {
                visit(entry);
            }
            if (count > before || proven.test(directory)) {
                deleteIfEmpty(directory);
                count++;
            }
        }

        private Object rootDevice() throws IOException {
            if (rootDevice == null) {
                rootDevice = device(root);
            }
            return rootDevice;
        }

        private static Object device(Path directory) throws IOException {
            return directory.getFileSystem().supportedFileAttributeViews().contains("unix")
                    ? Files.getAttribute(directory, "unix:dev", NOFOLLOW_LINKS)
                    : "";
        }
    }
}
