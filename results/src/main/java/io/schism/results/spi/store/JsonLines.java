package io.schism.results.spi.store;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A JSON Lines file. Each line is flushed to the operating system before {@link #append} or {@link #add} returns.
 * Thread-safe.
 */
public final class JsonLines implements Closeable {
    private final BufferedWriter writer;

    /** Opens the file for appending, creating it if necessary. */
    public JsonLines(Path file) {
        try {
            this.writer = Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new RunStoreException("cannot open", file, e);
        }
    }

    /** Reads all records, skipping lines truncated by a crash. Returns an empty list if the file is missing. */
    public static <T> List<T> read(Path file, Class<T> type) {
        return scan(file, type, Stream::toList);
    }

    /** Reads the first record that {@link #read} would return, without reading the rest of the file. */
    public static <T> Optional<T> readFirst(Path file, Class<T> type) {
        return scan(file, type, Stream::findFirst);
    }

    private static <T, R> R scan(Path file, Class<T> type, Function<Stream<T>, R> collect) {
        if (!Files.isRegularFile(file)) {
            return collect.apply(Stream.empty());
        }
        // Not a channel, which an interrupt would close: a run that was stopped must still read its files.
        try (FileInputStream in = new FileInputStream(file.toFile())) {

            BufferedReader reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
            return collect.apply(reader.lines().flatMap(line -> Json.read(line, type).stream()));
        } catch (IOException e) {
            throw new RunStoreException("cannot read", file, e);
        } catch (UncheckedIOException e) {
            throw new RunStoreException("cannot read", file, Objects.requireNonNull(e.getCause()));
        }
    }

    /** Appends one line to a file that has no other writer. Starts a new line if the last one is truncated. */
    public static void add(Path file, Object line) {
        try {
            Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            String separator = Files.exists(file) && !endsLine(file) ? "\n" : "";
            Files.writeString(
                    file, separator + Json.line(line) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new RunStoreException("cannot write", file, e);
        }
    }

    private static boolean endsLine(Path file) throws IOException {
        try (FileInputStream in = new FileInputStream(file.toFile())) {
            long size = Files.size(file);
            in.skipNBytes(size - 1);
            return size == 0 || in.read() == '\n';
        }
    }

    /**
     * Appends one line.
     *
     * @throws UncheckedIOException if the write fails
     */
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
