package io.schism.nightly.internal.kubernetes;

import io.schism.base.spi.file.Owned;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The messages between the caller and a pod, over the standard streams of {@code kubectl exec}. After the pod's
 * greeting, the pod only ever responds to requests. Not thread-safe.
 */
final class PodProtocol {
    /** Precedes the pod's first message. Anything before it, such as a warning of the JVM, is skipped. */
    private static final byte[] MARKER = "\0schism-pod-1\n".getBytes(StandardCharsets.US_ASCII);

    private static final int MAX_VALUES = 1_024;
    private static final int BUFFER_BYTES = 1 << 16;

    /** The kinds of message, each with the values that it carries. */
    enum Kind {
        /** Pod: the version of Schism, and whether the shard has been started. */
        HELLO,
        /** Both: a relative path, a size, a modification time, and how many bytes to keep. The rest follows. */
        FILE,
        /** Caller: paths in the cache. The pod responds in kind, with whether it has all of them. */
        CACHED,
        /** Caller: the digest of a build whose files it has sent and, for a release, its directory in the cache. */
        INSTALL,
        /** Caller: the arguments of a command that writes a plan. The pod responds with {@link #PROBED}. */
        PROBE,
        /** Pod: the command's exit code, its output, and the plan. */
        PROBED,
        /** Caller: JVM options, {@code --}, and the arguments of the command that runs the shard. */
        START,
        /**
         * Caller: the campaign's name, and the number of output lines that it already has. The pod responds with new
         * lines and files, and then with {@link #RUNNING} or {@link #EXITED}.
         */
        POLL,
        /** Pod: a line of the shard's output. */
        LINE,
        RUNNING,
        /** Pod: the exit code of the shard's command. */
        EXITED,
        /** Caller: it has stored the last response to {@link #POLL}, so that no later connection repeats it. */
        STORED,
        /** Caller: the code with which the pod may now exit. */
        RELEASE
    }

    record Message(Kind kind, List<String> values) {
        String text(int index) throws IOException {
            if (index >= values.size()) {
                throw new IOException("received an incomplete " + kind + " message");
            }
            return values.get(index);
        }

        long number(int index) throws IOException {
            try {
                return Long.parseLong(text(index));
            } catch (NumberFormatException e) {
                throw new IOException("received a malformed " + kind + " message", e);
            }
        }
    }

    /** Identifies a version of a file by its size and modification time, as rsync does. */
    record Stamp(long size, long modifiedMs) {
        /** The stamp of a file that does not exist. */
        static final Stamp ABSENT = new Stamp(-1, 0);

        static Stamp of(Path file) throws IOException {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                return new Stamp(
                        attributes.size(), attributes.lastModifiedTime().toMillis());
            } catch (NoSuchFileException e) {
                return ABSENT;
            }
        }
    }

    private final DataInputStream in;
    private final DataOutputStream out;
    private final Runnable onActivity;

    /** Wraps two streams. Calls {@code onActivity} for every message received and every block of a file. */
    PodProtocol(InputStream in, OutputStream out, Runnable onActivity) {
        this.in = new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
        this.out = new DataOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
        this.onActivity = onActivity;
    }

    void sendMarker() throws IOException {
        out.write(MARKER);
    }

    void awaitMarker() throws IOException {
        int matched = 0;
        for (int skipped = 0; matched < MARKER.length; skipped++) {
            if (skipped > InputLimit.PROGRAM_OUTPUT.value()) {
                throw new LimitExceededException(InputLimit.PROGRAM_OUTPUT, "the output before the pod's greeting");
            }
            byte next = in.readByte();
            matched = next == MARKER[matched] ? matched + 1 : next == MARKER[0] ? 1 : 0;
        }
    }

    void send(Kind kind, Object... values) throws IOException {
        out.writeUTF(kind.name());
        out.writeInt(values.length);
        for (Object value : values) {
            byte[] bytes = value.toString().getBytes(StandardCharsets.UTF_8);
            out.writeInt(bytes.length);
            out.write(bytes);
        }
    }

    /** Sends a file from memory. */
    void sendFile(String name, byte[] content) throws IOException {
        sendFile(name, content, 0);
    }

    /** Sends a file from memory, whose first bytes the other side has already. */
    void sendFile(String name, byte[] content, int kept) throws IOException {
        send(Kind.FILE, name, content.length, System.currentTimeMillis(), kept);
        copy(new ByteArrayInputStream(content, kept, content.length), out, (long) content.length - kept);
    }

    /** Sends a file from disk. Does nothing if it has just been deleted. */
    void sendFile(String name, Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            Stamp stamp = Stamp.of(file);
            if (!stamp.equals(Stamp.ABSENT)) {
                send(Kind.FILE, name, stamp.size(), stamp.modifiedMs(), 0);
                copy(content, out, stamp.size());
            }
        } catch (NoSuchFileException pruned) {
            // The shard keeps to its disk quota while its files are being sent.
        }
    }

    void flush() throws IOException {
        out.flush();
    }

    /**
     * Flushes what was sent, and waits for the next message.
     *
     * @throws EOFException if the other side has closed the connection
     */
    Message receive() throws IOException {
        flush();
        String name = in.readUTF();
        List<String> values = new ArrayList<>();
        int count = in.readInt();
        if (count < 0 || count > MAX_VALUES) {
            throw new IOException("received a message with " + count + " values");
        }
        int room = InputLimit.FRAME_SIZE.value();
        for (int i = 0; i < count; i++) {
            int length = in.readInt();
            if (length < 0 || length > room) {
                throw new LimitExceededException(InputLimit.FRAME_SIZE, "a message");
            }
            room -= length;
            byte[] bytes = new byte[length];
            in.readFully(bytes);
            values.add(new String(bytes, StandardCharsets.UTF_8));
        }
        onActivity.run();
        try {
            return new Message(Kind.valueOf(name), values);
        } catch (IllegalArgumentException e) {
            throw new IOException("received an unknown message", e);
        }
    }

    /** Stores the content that follows a {@link Kind#FILE} message, atomically and only below {@code root}. */
    void receiveFile(Message header, Path root) throws IOException {
        Path file = below(root, header.text(0));
        long kept = header.number(3);
        if (kept < 0 || header.number(1) < kept) {
            throw new IOException("received a file with a negative size");
        }
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Owned reserved = Owned.reserve(file.resolveSibling("." + UUID.randomUUID() + ".part"));
        Path partial = reserved.path();
        try {
            try (OutputStream content = Files.newOutputStream(partial);
                    InputStream start = kept > 0 ? Files.newInputStream(file) : InputStream.nullInputStream()) {
                copy(start, content, kept);
                copy(in, content, header.number(1) - kept);
            }
            Files.setLastModifiedTime(partial, FileTime.fromMillis(header.number(2)));
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            reserved.delete();
        }
    }

    private static Path below(Path root, String name) throws IOException {
        Path base = root.toAbsolutePath().normalize();
        try {
            Path file = base.resolve(name).normalize();
            if (file.startsWith(base) && !file.equals(base)) {
                return file;
            }
        } catch (InvalidPathException e) {
            throw new IOException("received a file with an invalid name", e);
        }
        throw new IOException("received a file outside the shard's directory: " + name);
    }

    private void copy(InputStream from, OutputStream to, long size) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (long left = size; left > 0; ) {
            int read = from.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                throw new EOFException("a file ended " + left + " bytes early");
            }
            to.write(buffer, 0, read);
            left -= read;
            onActivity.run();
        }
    }
}
