package io.schism.linux.spi.disk;

import io.schism.api.system.DataFiles;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.Damage.Kind;
import io.schism.nemesis.control.Damage.Result;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Corrupts the data files of a stopped node. Stateless. */
final class FileCorruption {
    private static final int CHUNK_BYTES = 1 << 16;

    private FileCorruption() {}

    /** Corrupts the newest WAL or snapshot file, verifies the change by reading it back, and returns a description. */
    static Result corrupt(Path root, DataFiles files, Damage damage, long seed) {
        Random random = new Random(seed);
        try {
            Path file = newest(root, files.of(damage.part()))
                    .orElseThrow(() -> new FaultSkippedException("there is no "
                            + (damage.part() == Damage.Part.WAL ? "log" : "snapshot") + " under " + root + " yet"));
            Result done = damage.kind() == Kind.FLIP ? flip(file, damage.bits(), random) : truncate(file, random);
            if (done.changedBytes() == 0) {
                throw new FaultException(file + " is unchanged after the attempt to corrupt it");
            }
            return new Result(done.message() + " of " + root.relativize(file), done.changedBytes());
        } catch (IOException e) {
            throw new FaultException("cannot corrupt the files under " + root + ": " + e, e);
        }
    }

    private static Result flip(Path path, int bits, Random random) throws IOException {
        Map<Long, Integer> before = new LinkedHashMap<>();
        long used;
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            used = requireNonEmpty(file, path);
            // Flip at most one bit per byte, so that no bit is flipped back.
            while (before.size() < Math.min(bits, used)) {
                long at = random.nextLong(used);
                if (!before.containsKey(at)) {
                    before.put(at, flipBit(file, at, random.nextInt(8)));
                }
            }
            file.getFD().sync();
        }
        return new Result(
                before.size() + (before.size() == 1 ? " bit" : " bits") + " flipped in the " + used + " bytes",
                countChangedBytes(path, before));
    }

    /** Flips one bit and returns the original byte. */
    private static int flipBit(RandomAccessFile file, long at, int bit) throws IOException {
        file.seek(at);
        int before = file.read();
        file.seek(at);
        file.write(before ^ 1 << bit);
        return before;
    }

    private static long countChangedBytes(Path path, Map<Long, Integer> before) throws IOException {
        long changed = 0;
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            for (Map.Entry<Long, Integer> original : before.entrySet()) {
                file.seek(original.getKey());
                changed += file.read() == original.getValue() ? 0 : 1;
            }
        }
        return changed;
    }

    private static Result truncate(Path path, Random random) throws IOException {
        long used;
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            used = requireNonEmpty(file, path);
            file.setLength(used / 2 + random.nextLong(used - used / 2));
            file.getFD().sync();
        }
        long removedBytes = used - Files.size(path);
        return new Result("truncated the last " + removedBytes + " of the " + used + " bytes", removedBytes);
    }

    /**
     * Returns the file's length without trailing zeros, or skips the fault if the file is empty. A file can be empty
     * after a power failure: Ratis, for example, does not fsync its snapshots.
     */
    private static long requireNonEmpty(RandomAccessFile file, Path path) throws IOException {
        long used = used(file);
        if (used < 2) {
            throw new FaultSkippedException(path + " is empty, so there is nothing to corrupt");
        }
        return used;
    }

    /** Returns the length without trailing zeros. Logs preallocate space, and corrupting that space has no effect. */
    private static long used(RandomAccessFile file) throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        for (long end = file.length(); end > 0; ) {
            int length = (int) Math.min(CHUNK_BYTES, end);
            file.seek(end - length);
            file.readFully(chunk, 0, length);
            for (int i = length - 1; i >= 0; i--) {
                if (chunk[i] != 0) {
                    return end - length + i + 1;
                }
            }
            end -= length;
        }
        return 0;
    }

    private static Optional<Path> newest(Path root, List<String> patterns) throws IOException {
        for (String pattern : patterns) {
            PathMatcher matcher = FileSystems.getDefault().getPathMatcher(pattern);
            try (Stream<Path> all = Files.walk(root)) {
                Optional<Path> found = all.filter(Files::isRegularFile)
                        .filter(file -> matcher.matches(root.relativize(file)))
                        .max(Comparator.comparing(FileCorruption::changed).thenComparing(Comparator.naturalOrder()));
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private static FileTime changed(Path file) {
        try {
            return Files.getLastModifiedTime(file);
        } catch (IOException e) {
            return FileTime.fromMillis(0);
        }
    }
}
