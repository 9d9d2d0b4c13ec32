package io.schism.linux.spi.disk;

import io.schism.linux.spi.disk.ActiveDiskImpairment.Operation;
import io.schism.linux.spi.disk.FeedSender.Call;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;

/** Changes a volume, and reports each change to the harness before and after it is made. Thread-safe. */
final class ReportingVolume {
    /** The path of an open file that has been removed. No restart can see changes to it, so they are not reported. */
    static final String UNLINKED = "";

    private final Volume volume;
    private final Feed feed;
    private volatile List<PathMatcher> logFiles = List.of();

    /** Receives the changes, and may hold or refuse them. */
    interface Feed {
        void report(Call call, Phase phase, Caller caller) throws IOException;

        /** Returns whether the reads of a file that is being opened must bypass the page cache to be reported. */
        default boolean needsDirectIo(String path, boolean writes) {
            return false;
        }
    }

    ReportingVolume(Volume volume, Feed feed) {
        this.volume = volume;
        this.feed = feed;
    }

    /** Sets the patterns of the write-ahead log; see {@link io.schism.api.system.DataFiles#log}. */
    void logFiles(List<String> patterns) {
        logFiles =
                patterns.stream().map(FileSystems.getDefault()::getPathMatcher).toList();
    }

    long create(String path, int mode, boolean synchronous, Caller caller) throws IOException {
        feed.report(Call.of(Kind.CREATE, path), Phase.BEFORE, caller);
        long handle = volume.create(path, mode, synchronous, caller);
        try {
            feed.report(Call.of(Kind.CREATE, path, volume.fileId(handle), 0), Phase.AFTER, caller);
        } catch (IOException e) {
            volume.close(handle);
            throw e;
        }
        return handle;
    }

    /** Reports a read that is about to happen, and throws if it is refused. */
    void beforeRead(String path, long offset, Caller caller) throws IOException {
        if (!path.equals(UNLINKED)) {
            feed.report(Call.of(Kind.READ, path, 0, offset), Phase.BEFORE, caller);
        }
    }

    boolean needsDirectIo(String path, boolean writes) {
        return feed.needsDirectIo(path, writes);
    }

    void write(String path, long handle, byte[] bytes, long offset, Caller caller) throws IOException {
        Call call = Call.of(Kind.WRITE, path, volume.fileId(handle), offset).writing(bytes);
        report(call, caller, () -> volume.write(handle, ByteBuffer.wrap(bytes), offset, caller));
        if (volume.synchronous(handle)) {
            sync(path, handle, true, caller);
        }
    }

    void sync(String path, long handle, boolean dataOnly, Caller caller) throws IOException {
        Path file = Path.of(path.equals(UNLINKED) ? path : path.substring(1));
        Operation operation = logFiles.isEmpty() || logFiles.stream().anyMatch(log -> log.matches(file))
                ? Operation.SYNC
                : Operation.SYNC_STATE;
        Call call = Call.of(Kind.SYNC, path, volume.fileId(handle), 0);
        report(call, caller, () -> volume.sync(handle, dataOnly, operation, caller));
    }

    void syncDirectory(String path, Caller caller) throws IOException {
        report(Call.of(Kind.SYNC_DIRECTORY, path), caller, () -> volume.syncDirectory(caller));
    }

    void truncate(String path, long size, Caller caller) throws IOException {
        report(
                Call.of(Kind.TRUNCATE, path, volume.fileId(path), size),
                caller,
                () -> volume.resize(path, size, caller));
    }

    void truncate(String path, long handle, long size, Caller caller) throws IOException {
        Call call = Call.of(Kind.TRUNCATE, path, volume.fileId(handle), size);
        report(call, caller, () -> volume.resize(handle, size, caller));
    }

    void allocate(String path, long handle, long size, Caller caller) throws IOException {
        Call call = Call.of(Kind.ALLOCATE, path, volume.fileId(handle), size);
        report(call, caller, () -> volume.reserve(handle, size, caller));
    }

    void createDirectory(String path, int mode, Caller caller) throws IOException {
        report(Call.of(Kind.MKDIR, path), caller, () -> volume.createDirectory(path, mode, caller));
    }

    void removeDirectory(String path, Caller caller) throws IOException {
        report(Call.of(Kind.RMDIR, path), caller, () -> volume.remove(path, caller));
    }

    void unlink(String path, Caller caller) throws IOException {
        report(Call.of(Kind.UNLINK, path, volume.fileId(path), 0), caller, () -> volume.remove(path, caller));
    }

    void link(String from, String to, Caller caller) throws IOException {
        report(Call.of(Kind.LINK, from, volume.fileId(from), 0).to(to), caller, () -> volume.link(from, to, caller));
    }

    void rename(String from, String to, Caller caller) throws IOException {
        long file = volume.fileId(from);
        report(Call.of(Kind.RENAME, from, file, 0).to(to), caller, () -> volume.rename(from, to, caller));
    }

    private void report(Call call, Caller caller, Volume.Change change) throws IOException {
        if (call.path().equals(UNLINKED)) {
            change.apply();
            return;
        }
        feed.report(call, Phase.BEFORE, caller);
        change.apply();
        feed.report(call, Phase.AFTER, caller);
    }
}
