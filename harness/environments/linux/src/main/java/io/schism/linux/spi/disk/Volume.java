package io.schism.linux.spi.disk;

import io.schism.linux.spi.disk.ActiveDiskImpairment.Operation;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.spi.event.PathPattern;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The disk of one node, backed by a directory. Every operation passes through the active impairments before it reaches
 * the file. The data that {@link #loseUnsynced} restores is kept in memory. Thread-safe.
 *
 * <p>After a power failure, each file has the size and, page by page, the content of its last sync ({@code fsync},
 * {@code fdatasync}, {@code O_SYNC}, {@code O_DSYNC}) or write-back ({@link #writeBack}, which mimics the kernel
 * flushing data that is a few seconds old). The latest directory changes may be undone; see {@link MetadataJournal}. As
 * on ext4, write-back and every sync commit all of them, except for an {@code fdatasync} after a mere overwrite.
 *
 * <p>On a full disk every write fails, even to preallocated space, as on copy-on-write storage. Otherwise etcd and
 * Ratis, which preallocate megabytes for their logs, would not notice for minutes.
 */
final class Volume {
    private final Path root;
    private final MetadataJournal journal;
    private final Map<Long, OpenFile> open = new ConcurrentHashMap<>();
    private final Map<Long, ActiveDiskImpairment> impairments = new ConcurrentHashMap<>();
    private final AtomicLong ids = new AtomicLong();
    /**
     * Keeps files from appearing or disappearing during a power failure or write-back, which affect all files and hold
     * the write lock. Changes to single files and directories hold the read lock.
     */
    private final ReadWriteLock volumeLock = new ReentrantReadWriteLock();

    /** Creates a disk backed by the given directory. */
    Volume(Path root) {
        this.root = root;
        this.journal = new MetadataJournal(root);
    }

    /** Returns the backing file for a path on this disk. */
    Path backingPath(String path) {
        return root.resolve(path.substring(1));
    }

    /** Activates an impairment and returns its ID for {@link #affected} and {@link #heal}. */
    long impair(DiskImpairment impairment) {
        long id = ids.incrementAndGet();
        impairments.put(id, ActiveDiskImpairment.of(impairment));
        return id;
    }

    /** Returns how many operations the impairment has failed or delayed, or 0 once it is healed. */
    long affected(long id) {
        ActiveDiskImpairment impairment = impairments.get(id);
        return impairment == null ? 0 : impairment.affected();
    }

    /** Heals an impairment and releases the operations that it blocks. Idempotent. */
    void heal(long id) {
        ActiveDiskImpairment impairment = impairments.remove(id);
        if (impairment != null) {
            impairment.end();
        }
    }

    /** Heals all impairments. */
    void healAll() {
        impairments.keySet().forEach(this::heal);
    }

    /** Returns whether the disk should report that no space is left. */
    boolean full() {
        return impairments.values().stream().anyMatch(ActiveDiskImpairment::full);
    }

    /** Makes files durable that have been dirty since the previous call, like the kernel's periodic write-back. */
    void writeBack() throws IOException {
        if (!impairments.values().stream().allMatch(ActiveDiskImpairment::writesBack)) {
            return;
        }
        volumeLock.writeLock().lock();
        try {
            journal.writeBack();
        } finally {
            volumeLock.writeLock().unlock();
        }
    }

    /** See {@link MetadataJournal#adopt}. */
    boolean adopt(Path file) throws IOException {
        return journal.adopt(file);
    }

    /** Makes all directory changes durable, whatever the impairments. */
    void commit() throws IOException {
        change(journal::commit);
    }

    /** See {@link io.schism.nemesis.control.DiskControl#loseUnsynced}. */
    Loss loseUnsynced(double undoneShare) throws IOException {
        volumeLock.writeLock().lock();
        try {
            return restoreFiles(journal.rollBack(undoneShare));
        } finally {
            volumeLock.writeLock().unlock();
        }
    }

    /** Deletes everything, whatever the impairments, and returns the number of regular files. */
    int erase() throws IOException {
        volumeLock.writeLock().lock();
        try {
            int files = regularFiles().size();
            journal.erase();
            return files;
        } finally {
            volumeLock.writeLock().unlock();
        }
    }

    /** See {@link NodeDisks#losePower}. */
    Loss losePower(PowerCut cut) throws IOException {
        volumeLock.writeLock().lock();
        try {
            List<String> undone = switch (cut.kind()) {
                case UNDO -> journal.rollBack(cut.share());
                case REWIND -> journal.rewind(cut.share());
                case PAGES, TEAR, ZEROS, SCATTER -> journal.rewind(0);
            };
            for (Path file : regularFiles()) {
                keepUnsynced(file, cut);
            }
            return restoreFiles(undone);
        } finally {
            volumeLock.writeLock().unlock();
        }
    }

    private void keepUnsynced(Path file, PowerCut cut) throws IOException {
        Durability durability = journal.durability(file);
        switch (cut.kind()) {
            case UNDO, REWIND -> {}
            case PAGES -> durability.writeBackPages(cut.amount());
            case TEAR -> durability.tear(file, cut.share());
            case ZEROS -> durability.keepSize(file, cut.share());
            case SCATTER -> {
                // The numbers in the name of a temporary file differ between replays.
                long name = PathPattern.of(root.relativize(file).toString()).hashCode();
                durability.scatter(file, new SplittableRandom((name << Integer.SIZE) + cut.amount()));
            }
        }
    }

    private Loss restoreFiles(List<String> undone) throws IOException {
        Map<String, Long> lost = new HashMap<>();
        for (Path file : regularFiles()) {
            lost.put(root.relativize(file).toString(), journal.durability(file).restore(file));
        }
        lost.values().removeIf(bytes -> bytes == 0);
        return new Loss(lost, undone);
    }

    /** Returns the backing files. */
    List<Path> regularFiles() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .toList();
        }
    }

    /** See {@link io.schism.nemesis.control.DiskControl#tear}. */
    int tear(double share) throws IOException {
        volumeLock.writeLock().lock();
        try {
            int torn = 0;
            for (Path file : regularFiles()) {
                if (journal.durability(file).tear(file, share)) {
                    torn++;
                }
            }
            return torn;
        } finally {
            volumeLock.writeLock().unlock();
        }
    }

    /** Opens an existing file and returns its handle. */
    long open(String path, boolean writes, boolean synchronous, Caller caller) throws IOException {
        if (writes) {
            admit(Operation.OPEN_TO_WRITE, caller);
        }
        Path file = backingPath(path);
        FileChannel channel = channel(file, writes);
        return register(channel, journal.durability(file), synchronous);
    }

    /** Creates and opens an empty file and returns its handle. */
    long create(String path, int mode, boolean synchronous, Caller caller) throws IOException {
        admit(Operation.CREATE, caller);
        volumeLock.readLock().lock();
        try {
            Path file = backingPath(path);
            journal.create(file, () -> Files.createFile(file));
            FileChannel channel = channel(file, true);
            Files.setAttribute(file, "unix:mode", mode);
            return register(channel, journal.durability(file), synchronous);
        } finally {
            volumeLock.readLock().unlock();
        }
    }

    private static FileChannel channel(Path file, boolean writes) throws IOException {
        return writes
                ? FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)
                : FileChannel.open(file);
    }

    private long register(FileChannel channel, Durability durability, boolean synchronous) {
        long handle = ids.incrementAndGet();
        open.put(handle, new OpenFile(channel, durability, synchronous));
        return handle;
    }

    /** Returns whether every write through the handle must be followed by a sync. */
    boolean synchronous(long handle) throws IOException {
        return openFile(handle).synchronous();
    }

    /** Returns the {@linkplain Durability#id ID} of an open file. */
    long fileId(long handle) throws IOException {
        return openFile(handle).durability().id();
    }

    /** Returns the {@linkplain Durability#id ID} of a regular file, or 0 for anything else. */
    long fileId(String path) throws IOException {
        Path file = backingPath(path);
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                ? journal.durability(file).id()
                : 0;
    }

    /** Returns a view of the size of an open file, which stays valid after the file is unlinked or closed. */
    LongSupplier size(long handle) throws IOException {
        return openFile(handle).durability()::size;
    }

    /** Closes a handle. */
    void close(long handle) throws IOException {
        OpenFile file = open.remove(handle);
        if (file != null) {
            file.channel().close();
        }
    }

    /** Fills the buffer from the given offset, stopping at the end of the file. */
    void read(long handle, ByteBuffer bytes, long offset, Caller caller) throws IOException {
        OpenFile file = openFile(handle);
        admit(Operation.READ, caller);
        long at = offset;
        while (bytes.hasRemaining()) {
            int read = file.channel().read(bytes, at);
            if (read < 0) {
                return;
            }
            at += read;
        }
    }

    /** Writes the whole buffer at the given offset, or nothing. */
    int write(long handle, ByteBuffer bytes, long offset, Caller caller) throws IOException {
        OpenFile file = openFile(handle);
        admit(Operation.WRITE, caller);
        volumeLock.readLock().lock();
        try {
            return file.durability().write(file.channel(), bytes, offset);
        } finally {
            volumeLock.readLock().unlock();
        }
    }

    /**
     * Syncs the file. {@code operation} is how impairments classify the call: {@link Operation#SYNC} or
     * {@link Operation#SYNC_STATE}.
     */
    void sync(long handle, boolean dataOnly, Operation operation, Caller caller) throws IOException {
        OpenFile file = openFile(handle);
        admit(operation, caller);
        volumeLock.readLock().lock();
        try {
            file.channel().force(!dataOnly);
            synchronized (journal) {
                if (!dataOnly || file.durability().metadataDirty()) {
                    journal.commit();
                }
                file.durability().markDurable();
            }
        } finally {
            volumeLock.readLock().unlock();
        }
    }

    /** Syncs a directory. This makes the changes to all directories durable. */
    void syncDirectory(Caller caller) throws IOException {
        admit(Operation.SYNC, caller);
        commit();
    }

    /** Changes the length of an open file. */
    void resize(long handle, long size, Caller caller) throws IOException {
        admit(Operation.CHANGE, caller);
        resize(openFile(handle), size);
    }

    /** Changes the length of a file. */
    void resize(String path, long size, Caller caller) throws IOException {
        admit(Operation.CHANGE, caller);
        Path file = backingPath(path);
        try (FileChannel channel = channel(file, true)) {
            resize(new OpenFile(channel, journal.durability(file), false), size);
        }
    }

    private void resize(OpenFile file, long size) throws IOException {
        volumeLock.readLock().lock();
        try {
            // A sync between the two steps would leave a truncation in the journal that is older than the file.
            synchronized (journal) {
                boolean shrinks = size < file.channel().size();
                file.durability().resize(file.channel(), size);
                if (shrinks) {
                    journal.truncated(file.durability(), size);
                }
            }
        } finally {
            volumeLock.readLock().unlock();
        }
    }

    /** Preallocates space, growing the file to at least the given size. */
    void reserve(long handle, long size, Caller caller) throws IOException {
        OpenFile file = openFile(handle);
        admit(Operation.CREATE, caller);
        if (size > file.channel().size()) {
            resize(file, size);
        }
    }

    /** Creates a directory. */
    void createDirectory(String path, int mode, Caller caller) throws IOException {
        admit(Operation.CREATE, caller);
        change(() -> {
            journal.create(backingPath(path), () -> Files.createDirectory(backingPath(path)));
            Files.setAttribute(backingPath(path), "unix:mode", mode);
        });
    }

    /** Removes a file or an empty directory. */
    void remove(String path, Caller caller) throws IOException {
        admit(Operation.CHANGE, caller);
        change(() -> journal.remove(backingPath(path)));
    }

    /** Renames a file, replacing any existing target. */
    void rename(String from, String to, Caller caller) throws IOException {
        admit(Operation.CHANGE, caller);
        change(() -> journal.rename(backingPath(from), backingPath(to)));
    }

    /** Creates a hard link. */
    void link(String from, String to, Caller caller) throws IOException {
        admit(Operation.CREATE, caller);
        change(() -> journal.create(backingPath(to), () -> Files.createLink(backingPath(to), backingPath(from))));
    }

    /** Creates a symbolic link. */
    void symlink(String target, String path, Caller caller) throws IOException {
        admit(Operation.CREATE, caller);
        change(() ->
                journal.create(backingPath(path), () -> Files.createSymbolicLink(backingPath(path), Path.of(target))));
    }

    /** Sets an attribute of a file: {@code mode}, {@code uid}, {@code gid}, {@code lastModifiedTime}, … */
    void attribute(String path, String name, Object value, Caller caller) throws IOException {
        admit(Operation.CHANGE, caller);
        Files.setAttribute(backingPath(path), "unix:" + name, value, LinkOption.NOFOLLOW_LINKS);
    }

    /** Sets the owner of a file as part of its creation, so no impairment applies a second time. */
    void assign(String path, int uid, int gid) throws IOException {
        Files.setAttribute(backingPath(path), "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
        Files.setAttribute(backingPath(path), "unix:gid", gid, LinkOption.NOFOLLOW_LINKS);
    }

    /** A modification of the disk. */
    @FunctionalInterface
    interface Change {
        void apply() throws IOException;
    }

    private void change(Change change) throws IOException {
        volumeLock.readLock().lock();
        try {
            change.apply();
        } finally {
            volumeLock.readLock().unlock();
        }
    }

    private OpenFile openFile(long handle) throws IOException {
        OpenFile file = open.get(handle);
        if (file == null) {
            throw new NoSuchFileException("handle " + handle);
        }
        return file;
    }

    /** Passes the operation through every impairment, including any that starts while the operation is blocked. */
    private void admit(Operation operation, Caller caller) throws IOException {
        Set<ActiveDiskImpairment> passed = new HashSet<>();
        while (!passed.containsAll(impairments.values())) {
            for (ActiveDiskImpairment impairment : List.copyOf(impairments.values())) {
                if (passed.add(impairment)) {
                    impairment.admit(operation, caller);
                }
            }
        }
    }

    /**
     * An open file handle.
     *
     * @param durability the state shared by all handles of the file
     * @param synchronous whether every write through this handle is immediately durable ({@code O_SYNC},
     *     {@code O_DSYNC})
     */
    private record OpenFile(FileChannel channel, Durability durability, boolean synchronous) {}

    /** Thrown when an operation is rejected although the disk has no defect. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1L;

        private final Reason reason;

        enum Reason {
            NO_SPACE,
            READ_ONLY,
            IO_ERROR,
            /** The caller was killed while the operation was blocked. */
            INTERRUPTED,
            /** The operation needs a path, but another one has just removed the file. */
            UNLINKED
        }

        RefusedException(Reason reason) {
            super(reason.name());
            this.reason = reason;
        }

        Reason reason() {
            return reason;
        }
    }
}
