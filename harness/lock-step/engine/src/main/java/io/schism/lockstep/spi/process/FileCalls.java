package io.schism.lockstep.spi.process;

import io.schism.linux.spi.disk.InProcessDisk;
import java.io.BufferedWriter;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The files of a {@link VirtualProcess}. Changes below its data directory go through its {@link InProcessDisk}, if it
 * has one, and open files are closed when it is killed. Public only because rewritten classes call it.
 */
public final class FileCalls {
    private FileCalls() {}

    private interface Change {
        void apply() throws IOException;
    }

    private static @Nullable InProcessDisk diskOf(Path path) {
        Strand strand = Strand.current();
        InProcessDisk disk = strand == null ? null : strand.process.disk;
        return disk != null && disk.contains(path) ? disk : null;
    }

    private static <T extends AutoCloseable> T owned(T file) {
        if (Strand.current() != null) {
            Strand.require().process.own(file);
        }
        return file;
    }

    /** Notes that a channel or a descriptor belongs to a file that is not on the disk, and returns it. */
    private static <T> T outsideDisk(T handle) {
        Strand strand = Strand.current();
        if (strand != null && strand.process.disk != null) {
            strand.process.outsideDisk.add(handle);
        }
        return handle;
    }

    /** Precedes the constructor of a stream that writes to a file, and returns the file. */
    static File prepare(File file, boolean truncate) throws FileNotFoundException {
        InProcessDisk disk = diskOf(file.toPath());
        if (disk != null && !succeeds(() -> disk.prepare(file.toPath(), truncate))) {
            throw new FileNotFoundException(file + " (cannot be opened)");
        }
        return file;
    }

    /** Follows that constructor, and returns the channel through which the stream must write. */
    static FileChannel attach(
            File file, FileDescriptor descriptor, FileChannel opened, boolean writes, boolean synchronous)
            throws IOException {
        InProcessDisk disk = diskOf(file.toPath());
        if (disk == null) {
            outsideDisk(descriptor);
            return owned(outsideDisk(opened));
        }
        FileChannel channel = owned(disk.attach(file.toPath(), opened, writes, synchronous));
        Strand.require().process.channels.put(descriptor, channel);
        return channel;
    }

    static void writeFully(FileChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    @Replaces
    public static FileChannel getChannel(RandomAccessFile file) {
        return file instanceof VirtualRandomAccessFile virtual ? virtual.channel : file.getChannel();
    }

    @Replaces
    public static void writeBytes(RandomAccessFile file, String text) throws IOException {
        file.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    @Replaces
    public static void writeChars(RandomAccessFile file, String text) throws IOException {
        file.write(text.getBytes(StandardCharsets.UTF_16BE));
    }

    @Replaces
    public static void force(FileChannel channel, boolean metadata) throws IOException {
        awaitGate(channel);
        beforeSync(channel);
        channel.force(metadata);
    }

    @Replaces
    public static void sync(FileDescriptor file) throws IOException {
        FileChannel channel = Strand.require().process.channels.get(file);
        awaitGate(file);
        beforeSync(channel);
        if (channel == null) {
            file.sync();
        } else {
            channel.force(true);
        }
    }

    /**
     * Holds a sync, unless its file is known to be outside the disk. The clock uses its slack while a sync is held, so
     * a short sleep would outrun a sync that the schedule does not control.
     */
    private static void awaitGate(Object handle) {
        VirtualProcess process = Strand.require().process;
        process.await(process.outsideDisk.contains(handle) ? () -> true : process.beginSync());
    }

    /** A file that was opened in an unknown way may be any file of the disk. */
    private static void beforeSync(@Nullable FileChannel channel) throws IOException {
        VirtualProcess process = Strand.require().process;
        if (process.disk != null && (channel == null || !process.disk.owns(channel))) {
            process.disk.syncAll();
        }
    }

    @Replaces(FileChannel.class)
    public static FileChannel open(Path path, OpenOption... options) throws IOException {
        return open(path, Set.copyOf(List.of(options)));
    }

    @Replaces(FileChannel.class)
    public static FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        InProcessDisk disk = diskOf(path);
        return owned(
                disk == null ? outsideDisk(FileChannel.open(path, options, attributes)) : disk.open(path, options));
    }

    @Replaces(Files.class)
    public static SeekableByteChannel newByteChannel(Path path, OpenOption... options) throws IOException {
        return open(path, options);
    }

    @Replaces(Files.class)
    public static SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return open(path, options, attributes);
    }

    @Replaces(Files.class)
    public static InputStream newInputStream(Path path, OpenOption... options) throws IOException {
        InProcessDisk disk = diskOf(path);
        return disk == null ? Files.newInputStream(path, options) : disk.newInputStream(path, options);
    }

    @Replaces(Files.class)
    public static byte[] readAllBytes(Path path) throws IOException {
        InProcessDisk disk = diskOf(path);
        if (disk != null && exists(path)) {
            disk.beforeRead(path);
        }
        return Files.readAllBytes(path);
    }

    @Replaces(Files.class)
    public static OutputStream newOutputStream(Path path, OpenOption... options) throws IOException {
        Set<OpenOption> all = new HashSet<>(List.of(options));
        if (all.isEmpty()) {
            all.addAll(List.of(StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING));
        }
        all.add(StandardOpenOption.WRITE);
        return Channels.newOutputStream(open(path, all));
    }

    @Replaces(Files.class)
    public static BufferedWriter newBufferedWriter(Path path, OpenOption... options) throws IOException {
        return newBufferedWriter(path, StandardCharsets.UTF_8, options);
    }

    @Replaces(Files.class)
    public static BufferedWriter newBufferedWriter(Path path, Charset charset, OpenOption... options)
            throws IOException {
        return new BufferedWriter(new OutputStreamWriter(newOutputStream(path, options), charset));
    }

    @Replaces(Files.class)
    public static Path write(Path path, byte[] bytes, OpenOption... options) throws IOException {
        try (OutputStream out = newOutputStream(path, options)) {
            out.write(bytes);
        }
        return path;
    }

    @Replaces(Files.class)
    public static Path write(Path path, Iterable<? extends CharSequence> lines, OpenOption... options)
            throws IOException {
        return write(path, lines, StandardCharsets.UTF_8, options);
    }

    @Replaces(Files.class)
    public static Path write(Path path, Iterable<? extends CharSequence> lines, Charset charset, OpenOption... options)
            throws IOException {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(line).append(System.lineSeparator()));
        return writeString(path, text, charset, options);
    }

    @Replaces(Files.class)
    public static Path writeString(Path path, CharSequence text, OpenOption... options) throws IOException {
        return writeString(path, text, StandardCharsets.UTF_8, options);
    }

    @Replaces(Files.class)
    public static Path writeString(Path path, CharSequence text, Charset charset, OpenOption... options)
            throws IOException {
        return write(path, text.toString().getBytes(charset), options);
    }

    @Replaces(Files.class)
    public static Path createFile(Path path, FileAttribute<?>... attributes) throws IOException {
        open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)
                .close();
        return path;
    }

    @Replaces(Files.class)
    public static Path createTempFile(
            Path directory, @Nullable String prefix, @Nullable String suffix, FileAttribute<?>... attributes)
            throws IOException {
        return diskOf(directory) == null
                ? Files.createTempFile(directory, prefix, suffix, attributes)
                : createFile(unusedName(directory, prefix, Objects.requireNonNullElse(suffix, ".tmp")), attributes);
    }

    @Replaces(File.class)
    public static File createTempFile(String prefix, @Nullable String suffix, @Nullable File directory)
            throws IOException {
        return directory == null || diskOf(directory.toPath()) == null
                ? File.createTempFile(prefix, suffix, directory)
                : createTempFile(directory.toPath(), prefix, suffix).toFile();
    }

    @Replaces(Files.class)
    public static Path createTempDirectory(Path directory, @Nullable String prefix, FileAttribute<?>... attributes)
            throws IOException {
        return diskOf(directory) == null
                ? Files.createTempDirectory(directory, prefix, attributes)
                : createDirectory(unusedName(directory, prefix, ""), attributes);
    }

    /** Draws from the process's seed, so that a replay has the same name. */
    private static Path unusedName(Path directory, @Nullable String prefix, String suffix) {
        Path path = directory.resolve(
                Objects.requireNonNullElse(prefix, "") + Long.toUnsignedString(SystemCalls.seed()) + suffix);
        return exists(path) ? unusedName(directory, prefix, suffix) : path;
    }

    @Replaces(Files.class)
    public static Path copy(Path source, Path target, CopyOption... options) throws IOException {
        boolean copiesLink = Files.isSymbolicLink(source) && List.of(options).contains(LinkOption.NOFOLLOW_LINKS);
        if (diskOf(target) == null || copiesLink || (exists(target) && Files.isSameFile(source, target))) {
            return Files.copy(source, target, options);
        }
        if (Files.isDirectory(source)) {
            makeRoom(target, options);
            return createDirectory(target);
        }
        try (InputStream in = newInputStream(source)) {
            copy(in, target, options);
        }
        return target;
    }

    @Replaces(Files.class)
    public static long copy(InputStream in, Path target, CopyOption... options) throws IOException {
        if (diskOf(target) == null) {
            return Files.copy(in, target, options);
        }
        makeRoom(target, options);
        try (OutputStream out = newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
            return in.transferTo(out);
        }
    }

    /** Deletes the target of a copy or a move. Like the JDK, which replaces it in two system calls. */
    private static void makeRoom(Path target, CopyOption... options) throws IOException {
        if (exists(target) && !List.of(options).contains(StandardCopyOption.REPLACE_EXISTING)) {
            throw new FileAlreadyExistsException(target.toString());
        }
        deleteIfExists(target);
    }

    @Replaces(Files.class)
    public static Path createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        InProcessDisk disk = diskOf(path);
        if (disk == null || exists(path)) {
            return Files.createDirectory(path, attributes);
        }
        disk.createDirectory(path);
        return path;
    }

    @Replaces(Files.class)
    public static Path createDirectories(Path path, FileAttribute<?>... attributes) throws IOException {
        if (diskOf(path) == null || exists(path)) {
            return Files.createDirectories(path, attributes);
        }
        createDirectories(Objects.requireNonNull(path.toAbsolutePath().getParent()), attributes);
        return createDirectory(path, attributes);
    }

    @Replaces(Files.class)
    public static Path createLink(Path link, Path existing) throws IOException {
        InProcessDisk disk = diskOf(link);
        if (disk == null || !disk.contains(existing)) {
            return Files.createLink(link, existing);
        }
        disk.createLink(link, existing);
        return link;
    }

    @Replaces(Files.class)
    public static void delete(Path path) throws IOException {
        InProcessDisk disk = diskOf(path);
        if (disk == null || !exists(path)) {
            Files.delete(path);
        } else {
            disk.delete(path);
        }
    }

    @Replaces
    public static boolean delete(File file) {
        return succeeds(() -> delete(file.toPath()));
    }

    @Replaces(Files.class)
    public static boolean deleteIfExists(Path path) throws IOException {
        boolean exists = exists(path);
        if (exists) {
            delete(path);
        }
        return exists;
    }

    @Replaces(Files.class)
    public static Path move(Path source, Path target, CopyOption... options) throws IOException {
        InProcessDisk disk = diskOf(source);
        if (disk == null || !exists(source) || source.equals(target)) {
            return Files.move(source, target, options);
        }
        if (!disk.contains(target)) {
            disk.syncAll();
            return Files.move(source, target, options);
        }
        if (!List.of(options).contains(StandardCopyOption.ATOMIC_MOVE)) {
            makeRoom(target, options);
        }
        disk.rename(source, target);
        return target;
    }

    @Replaces
    public static boolean renameTo(File source, File target) {
        return succeeds(() -> move(source.toPath(), target.toPath(), StandardCopyOption.ATOMIC_MOVE));
    }

    @Replaces
    public static boolean mkdir(File file) {
        return succeeds(() -> createDirectory(file.toPath()));
    }

    @Replaces
    public static boolean mkdirs(File file) {
        return !file.exists() && succeeds(() -> createDirectories(file.toPath()));
    }

    @Replaces
    public static boolean createNewFile(File file) throws IOException {
        boolean missing = !exists(file.toPath());
        if (missing) {
            createFile(file.toPath());
        }
        return missing;
    }

    private static boolean exists(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    private static boolean succeeds(Change change) {
        try {
            change.apply();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
