package io.schism.base.spi.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A private directory that holds a marker, and beside it the {@linkplain #content() content}. The marker names the
 * owner and the directory, so a copy or a renamed directory is the user's.
 *
 * @param path the directory that holds the marker
 */
public record TemporaryDirectory(Path path, Owner owner) {
    private static final String MARKER = ".schism-temporary";

    /** Short, because the path of a socket is limited to 107 bytes. */
    private static final String CONTENT = "t";

    /** Creates a directory whose name starts with {@code schism-KIND-}, with empty content. */
    public static TemporaryDirectory create(Path parent, String kind) throws IOException {
        Path path = Files.createTempDirectory(parent, "schism-" + kind + "-").toAbsolutePath();
        Files.write(path.resolve(MARKER), List.of(Owner.current().toString(), String.valueOf(path.getFileName())));
        Files.createDirectory(path.resolve(CONTENT));
        return new TemporaryDirectory(path, Owner.current());
    }

    /** Reads the marker of a directory; empty if it has no valid one. */
    public static Optional<TemporaryDirectory> at(Path path) {
        Path marker = path.resolve(MARKER);
        if (!Files.isDirectory(path, NOFOLLOW_LINKS) || !Files.isRegularFile(marker, NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try {
            List<String> lines = Files.readAllLines(marker);
            return lines.size() == 2 && lines.get(1).equals(String.valueOf(path.getFileName()))
                    ? Owner.parse(lines.get(0)).map(owner -> new TemporaryDirectory(path, owner))
                    : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the innermost directory whose content is the path or holds it, with no symbolic link in between. */
    public static Optional<TemporaryDirectory> around(Path file) {
        Path child = file.toAbsolutePath().normalize();
        for (Path parent = child.getParent();
                parent != null && !Files.isSymbolicLink(parent);
                parent = parent.getParent()) {
            Optional<TemporaryDirectory> found = child.endsWith(CONTENT) ? at(parent) : Optional.empty();
            if (found.isPresent()) {
                return found;
            }
            child = parent;
        }
        return Optional.empty();
    }

    /** Returns the directory for the owner's files. */
    public Path content() {
        return path.resolve(CONTENT);
    }

    /**
     * Deletes the content, and then the marker, so that a failed attempt can be repeated. Anything beside them stays.
     *
     * @return false if it did nothing, because the owner is another process that may be alive
     */
    public boolean delete() throws IOException {
        if (!owner.equals(Owner.current()) && !owner.isGone(false)) {
            return false;
        }
        Owned.listed(path, file -> file.startsWith(CONTENT)).delete();
        if (Files.exists(content(), NOFOLLOW_LINKS)) {
            throw new IOException("files are still being written to " + content());
        }
        Owned.listed(path, Path.of(MARKER)::equals).delete();
        return true;
    }
}
