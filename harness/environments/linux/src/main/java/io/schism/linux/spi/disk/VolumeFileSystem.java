package io.schism.linux.spi.disk;

import io.schism.linux.spi.disk.Inodes.Inode;
import io.schism.linux.spi.disk.Inodes.Name;
import io.schism.linux.spi.disk.Volume.RefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates the kernel's FUSE requests into operations on a volume, and their results into replies. The offsets are
 * those of the structures in {@code linux/fuse.h}. The kernel may cache the contents of open files, but neither names
 * nor attributes, because a power failure changes them behind its back. Thread-safe.
 */
final class VolumeFileSystem {
    private static final boolean IS_ROOT = FuseMounts.isRoot();
    private static final String ATTRIBUTES = "unix:mode,ino,nlink,uid,gid,size,lastAccessTime,lastModifiedTime,ctime";
    private static final int BLOCK_BYTES = 4096;
    private static final int NANOS_PER_SECOND = 1_000_000_000;

    private static final int O_ACCMODE = 3;
    /** The {@code O_DSYNC} flag of open(2) on x86-64 and aarch64. {@code O_SYNC} includes this bit. */
    private static final int O_DSYNC = 0x1000;

    /** All mode bits except setuid and setgid, which would let others run programs as the owner of this process. */
    private static final int PERMISSIONS = 01777;

    private static final int FALLOC_FL_KEEP_SIZE = 1;
    private static final int FSYNC_FDATASYNC = 1;
    private static final int FOPEN_DIRECT_IO = 1;

    /** Marks the direct read of a system call, as opposed to read-ahead or a page fault. */
    private static final int READ_LOCKOWNER = 1 << 1;

    private static final int FATTR_MODE = 1;
    private static final int FATTR_UID = 1 << 1;
    private static final int FATTR_GID = 1 << 2;
    private static final int FATTR_SIZE = 1 << 3;
    private static final int FATTR_ATIME = 1 << 4;
    private static final int FATTR_MTIME = 1 << 5;
    private static final int FATTR_FH = 1 << 6;

    private static final int DIRENT_HEADER_BYTES = 24;
    /** Stands for any inode number in a directory entry. Programs skip entries with the number 0. */
    private static final long UNKNOWN_INODE = 0xffffffffL;

    private final Volume volume;
    private final ReportingVolume changes;
    private final Inodes inodes = new Inodes();
    private volatile boolean directIo;
    /** The names in each open directory when it was last read from the start. */
    private final Map<Long, List<String>> listings = new ConcurrentHashMap<>();

    private final AtomicLong directoryHandles = new AtomicLong();
    private final AtomicReference<@Nullable Long> firstDefect = new AtomicReference<>();

    VolumeFileSystem(Volume volume, ReportingVolume changes) {
        this.changes = changes;
        this.volume = volume;
    }

    /** Returns the age in nanoseconds of the first error that no fault injected, or -1 if there was none. */
    long nanosSinceDefect() {
        Long time = firstDefect.get();
        return time == null ? -1 : System.nanoTime() - time;
    }

    /** Runs the periodic write-back. */
    void writeBack() {
        try {
            volume.writeBack();
        } catch (IOException | RuntimeException e) {
            recordDefect(e);
        }
    }

    /** Records a failure of the disk itself, after which nothing that the node does counts against it. */
    void recordDefect(Throwable cause) {
        if (firstDefect.compareAndSet(null, System.nanoTime())) {
            System.getLogger("disks").log(System.Logger.Level.ERROR, "a file operation failed without a fault", cause);
        }
    }

    /** Executes a request and appends the body of its reply to {@code out}. Returns 0 or an {@link Errno}. */
    int serve(FuseRequest request, ByteBuffer out) {
        try {
            return dispatch(request, out);
        } catch (RefusedException e) {
            return switch (e.reason()) {
                case NO_SPACE -> Errno.ENOSPC;
                case READ_ONLY -> Errno.EROFS;
                case IO_ERROR -> Errno.EIO;
                case INTERRUPTED -> Errno.EINTR;
                // The kernel then looks the path up again.
                case UNLINKED -> Errno.ESTALE;
            };
        } catch (NoSuchFileException e) {
            return Errno.ENOENT;
        } catch (FileAlreadyExistsException e) {
            return Errno.EEXIST;
        } catch (DirectoryNotEmptyException e) {
            return Errno.ENOTEMPTY;
        } catch (NotDirectoryException e) {
            return Errno.ENOTDIR;
        } catch (AccessDeniedException e) {
            return Errno.EACCES;
        } catch (IOException | RuntimeException | Error e) {
            recordDefect(e);
            return String.valueOf(e.getMessage()).contains("No space left") ? Errno.ENOSPC : Errno.EIO;
        }
    }

    private int dispatch(FuseRequest request, ByteBuffer out) throws IOException {
        ByteBuffer in = request.body();
        Caller caller = request.caller();
        switch (request.opcode()) {
            case FuseRequest.LOOKUP -> putEntry(request, request.nameAt(0), out, path -> {});
            case FuseRequest.FORGET -> inodes.forget(request.inode(), in.getLong(0));
            case FuseRequest.BATCH_FORGET -> {
                for (int i = 0; i < in.getInt(0); i++) {
                    inodes.forget(in.getLong(8 + 16 * i), in.getLong(16 + 16 * i));
                }
            }
            case FuseRequest.GETATTR -> getAttributes(request, out);
            case FuseRequest.SETATTR -> {
                setAttributes(request);
                getAttributes(request, out);
            }
            case FuseRequest.READLINK ->
                withPath(
                        request,
                        path -> out.put(bytes(
                                Files.readSymbolicLink(volume.backingPath(path)).toString())));
            case FuseRequest.SYMLINK -> {
                String name = request.nameAt(0);
                String target = request.nextName();
                putEntry(request, name, out, path -> {
                    volume.symlink(target, path, caller);
                    assignToCaller(request, path);
                });
            }
            case FuseRequest.MKNOD ->
                putEntry(request, request.nameAt(16), out, path -> {
                    volume.close(changes.create(path, in.getInt(0) & PERMISSIONS, false, caller));
                    assignToCaller(request, path);
                });
            case FuseRequest.MKDIR ->
                putEntry(request, request.nameAt(8), out, path -> {
                    changes.createDirectory(path, in.getInt(0) & PERMISSIONS, caller);
                    assignToCaller(request, path);
                });
            case FuseRequest.UNLINK -> remove(request, path -> changes.unlink(path, caller));
            case FuseRequest.RMDIR -> remove(request, path -> changes.removeDirectory(path, caller));
            case FuseRequest.RENAME -> rename(request);
            case FuseRequest.LINK -> link(request, out);
            case FuseRequest.CREATE -> create(request, out);
            case FuseRequest.OPEN -> open(request, out);
            case FuseRequest.READ -> {
                if ((in.getInt(20) & READ_LOCKOWNER) != 0) {
                    changes.beforeRead(currentPath(request), in.getLong(8), caller);
                }
                volume.read(request.handle(), out.limit(out.position() + in.getInt(16)), in.getLong(8), caller);
            }
            case FuseRequest.WRITE -> {
                byte[] data = new byte[in.getInt(16)];
                in.get(40, data);
                changes.write(currentPath(request), request.handle(), data, in.getLong(8), caller);
                out.putInt(data.length).putInt(0);
            }
            case FuseRequest.FSYNC ->
                changes.sync(currentPath(request), request.handle(), (in.getInt(8) & FSYNC_FDATASYNC) != 0, caller);
            case FuseRequest.FALLOCATE -> {
                int mode = in.getInt(24);
                if (mode != 0 && mode != FALLOC_FL_KEEP_SIZE) {
                    return Errno.EOPNOTSUPP;
                }
                long size = mode == 0 ? in.getLong(8) + in.getLong(16) : 0;
                changes.allocate(currentPath(request), request.handle(), size, caller);
            }
            case FuseRequest.RELEASE -> volume.close(request.handle());
            case FuseRequest.OPENDIR ->
                out.putLong(directoryHandles.incrementAndGet()).putLong(0);
            case FuseRequest.READDIR -> readDirectory(request, out);
            case FuseRequest.FSYNCDIR -> changes.syncDirectory(currentPath(request), caller);
            case FuseRequest.RELEASEDIR -> listings.remove(request.handle());
            case FuseRequest.STATFS -> putStatistics(out);
            default -> {
                // The kernel stops sending such requests, among them FLUSH, ACCESS, GETXATTR and INTERRUPT.
                return Errno.ENOSYS;
            }
        }
        return 0;
    }

    /** An operation on one path. */
    @FunctionalInterface
    private interface FileOperation {
        void run(String path) throws IOException;
    }

    private void withPath(FuseRequest request, FileOperation operation) throws IOException {
        withPath(request, Name.of(request.inode()), operation);
    }

    private void withPath(FuseRequest request, Name name, FileOperation operation) throws IOException {
        inodes.withPaths(request.caller(), List.of(name), paths -> operation.run(paths.get(0)));
    }

    /** Runs an operation on the file's path, and returns false instead if it has been unlinked. */
    private boolean ifLinked(FuseRequest request, FileOperation operation) throws IOException {
        try {
            withPath(request, operation);
            return true;
        } catch (RefusedException e) {
            if (e.reason() == RefusedException.Reason.UNLINKED) {
                return false;
            }
            throw e;
        }
    }

    /** Returns the path under which an operation on an open file is reported. */
    private String currentPath(FuseRequest request) {
        return inodes.get(request.inode()).path;
    }

    /** Runs an operation on an entry of the request's directory, then replies with that entry. */
    private void putEntry(FuseRequest request, String name, ByteBuffer out, FileOperation operation)
            throws IOException {
        withPath(request, Name.in(request.inode(), name), path -> {
            operation.run(path);
            putEntry(path, out);
        });
    }

    /** Appends {@code fuse_entry_out}. */
    private Inode putEntry(String path, ByteBuffer out) throws IOException {
        Map<String, Object> attributes = attributes(path);
        Inode inode = inodes.lookUp(path);
        inode.attributes = attributes;
        out.putLong(inode.number).put(new byte[32]); // the generation and the cache timeouts
        putAttributes(attributes, out);
        return inode;
    }

    private void create(FuseRequest request, ByteBuffer out) throws IOException {
        boolean synchronous = (request.body().getInt(0) & O_DSYNC) != 0;
        int mode = request.body().getInt(4) & PERMISSIONS;
        withPath(request, Name.in(request.inode(), request.nameAt(16)), path -> {
            long handle = changes.create(path, mode, synchronous, request.caller());
            assignToCaller(request, path);
            putHandle(putEntry(path, out), handle, 0, out);
        });
    }

    /** Gives a new file to the user that has created it, such as that of a container. Only root can do so. */
    private void assignToCaller(FuseRequest request, String path) throws IOException {
        if (IS_ROOT && request.uid() != 0) {
            volume.assign(path, request.uid(), request.gid());
        }
    }

    private void open(FuseRequest request, ByteBuffer out) throws IOException {
        int flags = request.body().getInt(0);
        withPath(request, path -> {
            boolean writes = (flags & O_ACCMODE) != 0;
            long handle = volume.open(path, writes, (flags & O_DSYNC) != 0, request.caller());
            putHandle(
                    inodes.get(request.inode()),
                    handle,
                    directIo && changes.needsDirectIo(path, writes) ? FOPEN_DIRECT_IO : 0,
                    out);
        });
    }

    /** Lets files bypass the page cache. Call this only if they can still be mapped, or a node could fail to start. */
    void allowDirectIo() {
        directIo = true;
    }

    /**
     * Appends {@code fuse_open_out}. Without {@code FOPEN_KEEP_CACHE}, the kernel drops the pages that it has cached.
     */
    private void putHandle(Inode inode, long handle, int flags, ByteBuffer out) throws IOException {
        inode.size = volume.size(handle);
        out.putLong(handle).putInt(flags).putInt(0);
    }

    private void link(FuseRequest request, ByteBuffer out) throws IOException {
        List<Name> names = List.of(Name.of(request.body().getLong(0)), Name.in(request.inode(), request.nameAt(8)));
        inodes.withPaths(request.caller(), names, paths -> {
            changes.link(paths.get(0), paths.get(1), request.caller());
            putEntry(paths.get(1), out);
        });
    }

    private void remove(FuseRequest request, FileOperation removal) throws IOException {
        withPath(request, Name.changing(request.inode(), request.nameAt(0)), path -> {
            try {
                removal.run(path);
            } finally {
                if (isGone(path)) {
                    inodes.removed(path);
                }
            }
        });
    }

    private void rename(FuseRequest request) throws IOException {
        Name from = Name.changing(request.inode(), request.nameAt(8));
        Name to = Name.changing(request.body().getLong(0), request.nextName());
        inodes.withPaths(request.caller(), List.of(from, to), paths -> {
            try {
                changes.rename(paths.get(0), paths.get(1), request.caller());
            } finally {
                if (isGone(paths.get(0))) {
                    inodes.renamed(paths.get(0), paths.get(1));
                }
            }
        });
    }

    /** Returns whether a removal or rename was applied. An injected error can follow one that was. */
    private boolean isGone(String path) {
        return Files.notExists(volume.backingPath(path), LinkOption.NOFOLLOW_LINKS);
    }

    private Map<String, Object> attributes(String path) throws IOException {
        return Files.readAttributes(volume.backingPath(path), ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
    }

    /** Appends {@code fuse_attr_out}. */
    private void getAttributes(FuseRequest request, ByteBuffer out) throws IOException {
        Inode inode = inodes.get(request.inode());
        if (!ifLinked(request, path -> inode.attributes = attributes(path))) {
            Map<String, Object> unlinked = new HashMap<>(inode.attributes);
            unlinked.put("nlink", 0);
            unlinked.put("size", inode.size.getAsLong());
            inode.attributes = unlinked;
        }
        out.putLong(0).putLong(0); // the cache timeout
        putAttributes(inode.attributes, out);
    }

    /** Appends {@code fuse_attr}. */
    private static void putAttributes(Map<String, Object> attributes, ByteBuffer out) {
        long size = number(attributes, "size");
        out.putLong(number(attributes, "ino")).putLong(size).putLong((size + 511) / 512);
        List<Long> times = Stream.of("lastAccessTime", "lastModifiedTime", "ctime")
                .map(name -> attributes.get(name) instanceof FileTime time ? time.to(TimeUnit.NANOSECONDS) : 0L)
                .toList();
        times.forEach(nanos -> out.putLong(Math.floorDiv(nanos, NANOS_PER_SECOND)));
        times.forEach(nanos -> out.putInt(Math.floorMod(nanos, NANOS_PER_SECOND)));
        for (String name : List.of("mode", "nlink", "uid", "gid")) {
            out.putInt((int) number(attributes, name));
        }
        out.putInt(0).putInt(BLOCK_BYTES).putInt(0);
    }

    private static long number(Map<String, Object> attributes, String name) {
        return attributes.get(name) instanceof Number number ? number.longValue() : 0;
    }

    /** Applies {@code fuse_setattr_in}. Of an unlinked file, only the size can change. */
    private void setAttributes(FuseRequest request) throws IOException {
        ByteBuffer in = request.body();
        int valid = in.getInt(0);
        if ((valid & FATTR_SIZE) != 0 && (valid & FATTR_FH) != 0) {
            changes.truncate(currentPath(request), in.getLong(8), in.getLong(16), request.caller());
        } else if ((valid & FATTR_SIZE) != 0) {
            withPath(request, path -> changes.truncate(path, in.getLong(16), request.caller()));
        }
        Map<String, Object> changed = new LinkedHashMap<>();
        if ((valid & FATTR_MODE) != 0) {
            changed.put("mode", in.getInt(68) & PERMISSIONS);
        }
        if ((valid & FATTR_UID) != 0) {
            changed.put("uid", in.getInt(76));
        }
        if ((valid & FATTR_GID) != 0) {
            changed.put("gid", in.getInt(80));
        }
        if ((valid & FATTR_ATIME) != 0) {
            changed.put("lastAccessTime", FileTime.from(Instant.ofEpochSecond(in.getLong(32), in.getInt(56))));
        }
        if ((valid & FATTR_MTIME) != 0) {
            changed.put("lastModifiedTime", FileTime.from(Instant.ofEpochSecond(in.getLong(40), in.getInt(60))));
        }
        for (Map.Entry<String, Object> attribute : changed.entrySet()) {
            ifLinked(
                    request,
                    path -> volume.attribute(path, attribute.getKey(), attribute.getValue(), request.caller()));
        }
    }

    /** Appends as many {@code fuse_dirent} as fit. The offset of an entry is its index in the listing. */
    private void readDirectory(FuseRequest request, ByteBuffer out) throws IOException {
        long offset = request.body().getLong(8);
        if (offset == 0 || !listings.containsKey(request.handle())) {
            List<String> names = new ArrayList<>(List.of(".", ".."));
            withPath(request, path -> {
                try (Stream<Path> entries = Files.list(volume.backingPath(path))) {
                    entries.forEach(entry -> names.add(entry.getFileName().toString()));
                }
            });
            listings.put(request.handle(), names);
        }
        List<String> listing = listings.getOrDefault(request.handle(), List.of());
        out.limit(Math.min(out.capacity(), out.position() + request.body().getInt(16)));
        for (long index = offset; index < listing.size(); index++) {
            byte[] name = bytes(listing.get((int) index));
            int padding = -name.length & 7;
            if (out.remaining() < DIRENT_HEADER_BYTES + name.length + padding) {
                return;
            }
            out.putLong(UNKNOWN_INODE).putLong(index + 1).putInt(name.length).putInt(0); // of unknown type
            out.put(name).put(new byte[padding]);
        }
    }

    /** Appends {@code fuse_kstatfs}. */
    private void putStatistics(ByteBuffer out) throws IOException {
        FileStore store = Files.getFileStore(volume.backingPath("/"));
        out.putLong(store.getTotalSpace() / BLOCK_BYTES);
        out.putLong(volume.full() ? 0 : store.getUnallocatedSpace() / BLOCK_BYTES);
        out.putLong(volume.full() ? 0 : store.getUsableSpace() / BLOCK_BYTES);
        out.putLong(0).putLong(0); // the numbers of all and of free inodes
        out.putInt(BLOCK_BYTES).putInt(255).putInt(BLOCK_BYTES).put(new byte[28]); // 255 bytes per name
    }

    private static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }
}
