package io.schism.nightly.internal.budget;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Measures the files below a directory as {@code du} does: by their allocated blocks, and once for all hard links. A
 * preallocated log of 64 MB may thus take a few kilobytes. Java has no such attribute, so this asks Linux's {@code
 * statx}; on other systems a file counts with its length. Stateless.
 */
@SuppressWarnings("restricted")
final class DiskUsage {
    // From statx(2). Unlike struct stat, its result has the same layout on all processors.
    private static final int AT_FDCWD = -100;
    private static final int AT_SYMLINK_NOFOLLOW = 0x100;
    private static final int STATX_BLOCKS = 0x400;
    private static final int RESULT_BYTES = 256;
    private static final int BLOCKS_OFFSET = 48;
    private static final int BLOCK_BYTES = 512;

    private static final Optional<MethodHandle> STATX = Linker.nativeLinker()
            .defaultLookup()
            .find("statx")
            .map(function -> Linker.nativeLinker()
                    .downcallHandle(
                            function, FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS)));

    private DiskUsage() {}

    /** Returns bytes. Follows no symbolic link, and tolerates the files that runs in progress delete meanwhile. */
    static long of(Path root) throws IOException {
        Map<Object, Long> byFile = new HashMap<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                // A run in progress mounts its faulty disks there. Their files are stored with its nodes.
                boolean mounts = directory.endsWith("disks") && Files.isDirectory(directory.resolveSibling("nodes"));
                return mounts ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    byFile.put(
                            Objects.requireNonNullElse(attributes.fileKey(), file),
                            STATX.flatMap(statx -> allocated(statx, file)).orElse(attributes.size()));
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                return e instanceof NoSuchFileException ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
            }
        });
        return byFile.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Optional<Long> allocated(MethodHandle statx, Path file) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(RESULT_BYTES, Long.BYTES);
            int status = (int) statx.invokeExact(
                    AT_FDCWD, arena.allocateFrom(file.toString()), AT_SYMLINK_NOFOLLOW, STATX_BLOCKS, result);
            return status == 0 && (result.get(JAVA_INT, 0) & STATX_BLOCKS) != 0
                    ? Optional.of(result.get(JAVA_LONG, BLOCKS_OFFSET) * BLOCK_BYTES)
                    : Optional.empty();
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call statx for " + file, e);
        }
    }
}
