package io.schism.docker.internal;

import io.schism.base.spi.file.KnownDigests;
import io.schism.base.spi.file.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks whether a file or a directory is as it was, for a container that mounts it. Stateless. */
final class FileFingerprint {
    private static final int MAX_ENTRIES = 10_000;
    private static final long MAX_READ_BYTES = 50_000_000;

    /** Their files are views of the kernel, and reading one can block. */
    private static final Set<String> NOT_STORED = Set.of("proc", "sysfs", "cgroup", "cgroup2", "devtmpfs");

    private FileFingerprint() {}

    /**
     * Returns a digest of the names, owners, permissions and content below a path, which need not exist. For files that
     * are large or unreadable, their times stand in for their content. Empty if they cannot all be listed.
     */
    static Optional<String> of(Path path) {
        try {
            if (Files.notExists(path)) {
                return Optional.of("missing");
            }
            Path root = path.toRealPath();
            if (NOT_STORED.contains(Files.getFileStore(root).type())) {
                return Optional.of("kernel");
            }
            try (Stream<Path> tree = Files.walk(root)) {
                List<Path> entries = tree.limit(MAX_ENTRIES).sorted().toList();
                return entries.size() == MAX_ENTRIES ? Optional.empty() : Optional.of(digest(root, entries));
            }
        } catch (IOException | UncheckedIOException | UnsupportedOperationException unknown) {
            return Optional.empty();
        }
    }

    private static String digest(Path root, List<Path> entries) throws IOException {
        List<Path> files = entries.stream()
                .filter(entry -> Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS))
                .toList();
        boolean read = files.stream().allMatch(Files::isReadable)
                && files.stream().mapToLong(file -> file.toFile().length()).sum() <= MAX_READ_BYTES;
        List<Object> facts = new ArrayList<>();
        for (Path entry : entries) {
            facts.add(root.relativize(entry));
            facts.add(attributes(entry, "mode,uid,gid"));
            if (Files.isSymbolicLink(entry)) {
                facts.add(Files.readSymbolicLink(entry));
            } else if (Files.isRegularFile(entry)) {
                facts.add(attributes(entry, read ? "size" : "size,ino,lastModifiedTime,ctime"));
            }
        }
        facts.add(read ? KnownDigests.of(files) : "");
        return Sha256.ofText(facts.toString(), 64);
    }

    private static String attributes(Path entry, String names) throws IOException {
        return new TreeMap<>(Files.readAttributes(entry, "unix:" + names, LinkOption.NOFOLLOW_LINKS)).toString();
    }
}
