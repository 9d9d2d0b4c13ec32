package io.schism.base.spi.file;

import io.schism.base.spi.process.SearchPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores the digests of files, so that a later process need not read them again. A digest is used only while every file
 * has the same device, inode, size and times. These include the time of its last status change, which no program can
 * set, so a copy that preserves the modification time still counts as a change. Thread-safe, also between processes.
 */
public final class KnownDigests {
    /** A file that has changed this recently could change again within the same tick of its file system's clock. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(3);

    private final Path directory;
    private final Clock clock;

    KnownDigests(Path directory, Clock clock) {
        this.directory = directory;
        this.clock = clock;
    }

    /**
     * Returns {@link Sha256#of(List)}, from the launcher's cache if there is one. Use this to identify a program, but
     * not to verify a download.
     */
    public static String of(List<Path> files) throws IOException {
        String cache = System.getProperty("schism.cache");
        return cache == null
                        || !Path.of(cache)
                                .getFileSystem()
                                .supportedFileAttributeViews()
                                .contains("unix")
                ? Sha256.of(files)
                : new KnownDigests(Path.of(cache), Clock.systemUTC()).digest(files);
    }

    /** Returns the digest of a program on this machine; empty if there is no such file, or it cannot be read. */
    public static Optional<String> ofProgram(String program) {
        try {
            Optional<Path> file = SearchPath.resolve(program);
            return file.isPresent() ? Optional.of(of(List.of(file.get()))) : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    String digest(List<Path> files) throws IOException {
        Instant settled = clock.instant().minus(SETTLING_TIME);
        List<Map<String, Object>> before = attributes(files);
        String stamp = Sha256.ofText(before.toString(), 32) + " ";
        Path entry = directory.resolve("digest-"
                + Sha256.ofText(
                        files.stream().map(Path::toAbsolutePath).toList().toString(), 32));
        Optional<String> known = read(entry).filter(line -> line.matches(stamp + "[0-9a-f]{64}"));
        if (known.isPresent()) {
            return known.get().substring(stamp.length());
        }
        String digest = Sha256.of(files);
        if (before.stream().allMatch(file -> changedBefore(file, settled)) && before.equals(attributes(files))) {
            write(entry, stamp + digest);
        }
        return digest;
    }

    private static List<Map<String, Object>> attributes(List<Path> files) throws IOException {
        List<Map<String, Object>> all = new ArrayList<>();
        for (Path file : files) {
            all.add(new TreeMap<>(Files.readAttributes(file, "unix:dev,ino,size,lastModifiedTime,ctime")));
        }
        return all;
    }

    private static boolean changedBefore(Map<String, Object> attributes, Instant time) {
        return attributes.get("ctime") instanceof FileTime changed
                && changed.toInstant().isBefore(time);
    }

    private static Optional<String> read(Path entry) {
        try {
            return Optional.of(Files.readString(entry));
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    /** An entry takes one write, and a reader ignores one that is incomplete. */
    private static void write(Path entry, String line) {
        try {
            Files.writeString(entry, line);
        } catch (IOException readOnly) {
            // The next process reads the files again.
        }
    }
}
