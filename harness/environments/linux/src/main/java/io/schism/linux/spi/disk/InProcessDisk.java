package io.schism.linux.spi.disk;

import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.Node;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The disk of a node that runs inside this JVM. It has the durability model of {@link NodeDisks}, but needs no FUSE:
 * the node reads its directory directly, and its changes are redirected to this class. Not thread-safe.
 */
public final class InProcessDisk implements AutoCloseable {
    static final Caller CALLER = () -> false;
    private static final int FILE_MODE = 0600;
    private static final int DIRECTORY_MODE = 0700;

    final Volume volume;
    final ReportingVolume changes;
    final List<DiskChannel> channels = new ArrayList<>();

    /** A file that has been mapped for writing. */
    Optional<String> mapped = Optional.empty();

    private final Path root;
    private Optional<String> unseen = Optional.empty();

    /**
     * Creates a disk on an empty directory.
     *
     * @param listener receives each change before and after it is made, and each read before, on the calling thread
     */
    public InProcessDisk(Node node, Path directory, Function<FileOperation, Decision> listener) {
        root = directory.toAbsolutePath().normalize();
        volume = new Volume(root);
        changes = new ReportingVolume(volume, (call, phase, caller) -> {
            if (listener.apply(call.toOperation(node, phase, call.data())) == Decision.FAIL) {
                throw new IOException("Input/output error");
            }
        });
    }

    /** Returns why this machine cannot have such disks, or empty. */
    public static Optional<String> unsupportedReason() {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("unix")
                ? Optional.empty()
                : Optional.of("the disk model needs a Unix file system; use Linux or macOS");
    }

    /** Returns whether a path is on this disk. The other methods accept only such paths. */
    public boolean contains(Path path) {
        return path.toAbsolutePath().normalize().startsWith(root);
    }

    private String name(Path path) {
        return "/" + root.relativize(path.toAbsolutePath().normalize());
    }

    /** Like {@link FileChannel#open}. */
    public FileChannel open(Path path, Set<? extends OpenOption> options) throws IOException {
        boolean appends = options.contains(StandardOpenOption.APPEND);
        boolean writes = appends || options.contains(StandardOpenOption.WRITE);
        if (writes && options.contains(StandardOpenOption.CREATE_NEW)) {
            createFile(path);
        } else if (writes && (options.contains(StandardOpenOption.CREATE) || Files.exists(path))) {
            prepare(path, !appends && options.contains(StandardOpenOption.TRUNCATE_EXISTING));
        }
        Set<OpenOption> rest = new HashSet<>(options);
        rest.removeAll(Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.DELETE_ON_CLOSE));
        FileChannel channel = attach(
                path,
                FileChannel.open(path, rest),
                writes,
                options.contains(StandardOpenOption.SYNC) || options.contains(StandardOpenOption.DSYNC));
        if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
            delete(path);
        }
        return channel;
    }

    /** Like {@link Files#newInputStream}. Unlike a stream over a channel, it survives an interrupt. */
    public InputStream newInputStream(Path path, OpenOption... options) throws IOException {
        String name = name(path);
        return new FilterInputStream(Files.newInputStream(path, options)) {
            private long position;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (length > 0) {
                    changes.beforeRead(name, position, CALLER);
                }
                int count = in.read(bytes, offset, length);
                position += Math.max(0, count);
                return count;
            }

            @Override
            public long skip(long count) throws IOException {
                long skipped = in.skip(count);
                position += skipped;
                return skipped;
            }
        };
    }

    /** Reports that a whole file is about to be read, and throws if the listener fails that. */
    public void beforeRead(Path path) throws IOException {
        changes.beforeRead(name(path), 0, CALLER);
    }

    /** Does what opening a file for writing does: creates it if it is missing, and optionally empties it. */
    public void prepare(Path path, boolean truncate) throws IOException {
        if (!Files.exists(path)) {
            createFile(path);
        } else if (truncate && Files.size(path) > 0) {
            changes.truncate(name(path), 0, CALLER);
        }
    }

    /**
     * Returns a channel that shares the position of an open one, and makes its changes through this disk.
     *
     * @param synchronous whether each write is followed by a sync
     */
    public FileChannel attach(Path path, FileChannel opened, boolean writes, boolean synchronous) throws IOException {
        long handle =
                Files.isDirectory(path) ? DiskChannel.DIRECTORY : volume.open(name(path), writes, synchronous, CALLER);
        DiskChannel channel = new DiskChannel(this, name(path), handle, opened);
        channels.add(channel);
        return channel;
    }

    /** Returns whether a channel is open on this disk. */
    public boolean owns(FileChannel channel) {
        return channels.contains(channel);
    }

    /** Like {@link Files#createFile}. */
    public void createFile(Path path) throws IOException {
        volume.close(changes.create(name(path), FILE_MODE, false, CALLER));
    }

    /** Like {@link Files#createDirectory}. */
    public void createDirectory(Path path) throws IOException {
        changes.createDirectory(name(path), DIRECTORY_MODE, CALLER);
    }

    /** Like {@link Files#createLink}. */
    public void createLink(Path link, Path existing) throws IOException {
        changes.link(name(existing), name(link), CALLER);
    }

    /** Like {@link Files#delete}. */
    public void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            changes.removeDirectory(name(path), CALLER);
        } else {
            changes.unlink(name(path), CALLER);
            unlinked(name(path));
        }
    }

    /** Renames a file or a directory atomically, replacing the target. */
    public void rename(Path source, Path target) throws IOException {
        String from = name(source);
        String to = name(target);
        if (from.equals(to)) {
            return;
        }
        changes.rename(from, to, CALLER);
        unlinked(to);
        for (DiskChannel channel : channels) {
            if ((channel.path + "/").startsWith(from + "/")) {
                channel.path = to + channel.path.substring(from.length());
            }
        }
    }

    private void unlinked(String name) {
        channels.stream()
                .filter(channel -> channel.path.equals(name))
                .forEach(channel -> channel.path = ReportingVolume.UNLINKED);
    }

    /** Makes everything durable, in place of an operation whose effect is not known. */
    public void syncAll() throws IOException {
        // The first write-back only notes which files are dirty.
        volume.writeBack();
        volume.writeBack();
    }

    /**
     * See {@link NodeDisks#losePower}. What was {@linkplain #bypassedBy written without this class} may have been
     * synced, so it is kept, along with all directory changes.
     */
    public Loss losePower(PowerCut cut) throws IOException {
        if (mapped.isPresent()) {
            syncAll();
        }
        for (Path file : volume.regularFiles()) {
            if (volume.adopt(file)) {
                unseen = Optional.of(name(file));
            }
        }
        if (unseen.isPresent()) {
            volume.commit();
        }
        return volume.losePower(cut);
    }

    /** Returns the relative path of a file that was found to be written in another way, as by native code. */
    public Optional<String> bypassedBy() {
        return mapped.or(() -> unseen).map(name -> name.replaceFirst("^/", ""));
    }

    /** Closes all files, and keeps the directory. */
    @Override
    public void close() throws IOException {
        for (DiskChannel channel : List.copyOf(channels)) {
            channel.close();
        }
        volume.commit();
    }
}
