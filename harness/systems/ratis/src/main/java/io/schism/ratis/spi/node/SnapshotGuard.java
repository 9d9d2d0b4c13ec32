package io.schism.ratis.spi.node;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/**
 * Works around known bugs in Ratis' storage, for {@code --set snapshot-install=guarded}. Not thread-safe.
 */
final class SnapshotGuard {
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    /** The last entry that was awaited, so that none is awaited twice. */
    private @Nullable TermIndex flushed;

    /** Syncs the files that a leader has sent so far. */
    static void syncReceived(RaftStorageDirectory directory) throws IOException {
        if (Files.isDirectory(directory.getTmpDir().toPath())) {
            try (Stream<Path> files = Files.walk(directory.getTmpDir().toPath())) {
                for (Path file : files.toList()) {
                    sync(file);
                }
            }
        }
    }

    void beforeInstall(RaftStorageDirectory directory, RaftLog log) throws IOException {
        syncReceived(directory);
        TermIndex last = log.getLastEntryTermIndex();
        if (last != null && last.equals(flushed)) {
            return;
        }
        // The flush index of an emptied log says nothing about the log worker's progress.
        boolean emptied = flushed != null && last == null;
        flushed = last;
        long deadline = System.nanoTime() + FLUSH_TIMEOUT.toNanos();
        while ((log.getFlushIndex() < log.getNextIndex() - 1
                        || (emptied && !openSegments(directory).isEmpty()))
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static List<Path> openSegments(RaftStorageDirectory directory) throws IOException {
        return entries(directory.getCurrentDir().toPath()).stream()
                .filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
                .toList();
    }

    static void afterInstall(RaftStorageDirectory directory) throws IOException {
        sync(directory.getRoot().toPath());
    }

    static void recover(RaftStorageDirectory directory) throws IOException {
        for (Path file : openSegments(directory)) {
            sync(file);
        }
        Path current = directory.getStateMachineDir().toPath();
        try (DirectoryStream<Path> previous =
                Files.newDirectoryStream(directory.getRoot().toPath(), current.getFileName() + ".tmp*")) {
            for (Path moved : previous) {
                if (entries(current).isEmpty()) {
                    Files.deleteIfExists(current);
                    Files.move(moved, current);
                } else {
                    FileUtils.deleteFully(moved);
                }
            }
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> files = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return files.toList();
        }
    }

    static void writeAtomically(Path file, byte[] content) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".unfinished");
        try (FileOutputStream out = new FileOutputStream(unfinished.toFile())) {
            out.write(content);
            out.getFD().sync();
        }
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.force(true);
        }
    }
}
