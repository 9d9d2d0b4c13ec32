package io.schism.results.store;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;

/**
 * Records or maps in a file, one a line. A line is with the operating system when {@link #append} or {@link #add} returns. Safe for several
 * threads.
 */
public final class JsonLines implements Closeable {
    private final BufferedWriter writer;

    /** Opens the file, or makes it. */
    public JsonLines(Path file) {
        try {
            this.writer = Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new RunStoreException("cannot open", file, e);
        }
    }

    /** The records in the lines of a file. A line that a crash has torn is left out; no file is an empty list. */
    public static <T> List<T> read(Path file, Class<T> type) {
        if (!Files.isRegularFile(file)) {
            return List.of();
        }
        try {
            return Files.readAllLines(file).stream()
                    .flatMap(line -> Json.read(line, type).stream())
                    .toList();
        } catch (IOException e) {
            throw new RunStoreException("cannot read", file, e);
        }
    }

    /** Adds one line to a file that nobody else writes. A torn last line does not take it with it. */
    public static void add(Path file, Object line) {
        try {
            Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            String torn = Files.exists(file) && !endsLine(file) ? "\n" : "";
            Files.writeString(
                    file, torn + Json.line(line) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new RunStoreException("cannot write", file, e);
        }
    }

    private static boolean endsLine(Path file) throws IOException {
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return channel.size() == 0 || (channel.position(channel.size() - 1).read(last) == 1 && last.get(0) == '\n');
        }
    }

    /** Writes one line, or throws an {@link UncheckedIOException} when the disk does not take it. */
    public synchronized void append(Object line) {
        try {
            writer.write(Json.line(line));
            writer.write('\n');
            writer.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() {
        try {
            writer.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
