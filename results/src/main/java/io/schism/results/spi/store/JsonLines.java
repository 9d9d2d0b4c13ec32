package io.schism.results.spi.store;

import io.schism.base.spi.json.TornLine;
import io.schism.base.spi.secret.Secrets;
import io.schism.results.spi.format.StoredFormat;
import java.io.BufferedInputStream;
import java.io.BufferedWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import shaded.schism.tools.jackson.core.JacksonException;

/**
 * A JSON Lines file. Each line is flushed to the operating system before {@link #append} or {@link #add} returns.
 * Thread-safe.
 */
public final class JsonLines implements Closeable {
    private static final int CHUNK = 512;

    private final BufferedWriter writer;

    /** Opens the file for appending, creating it if necessary. */
    public JsonLines(Path file) {
        try {
            this.writer = Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new RunStoreException("cannot open", file, e);
        }
    }

    /**
     * Reads all records; none if the file does not exist. Each line has its own version. Skips a torn line, which is an
     * incomplete last line without a line break, as a killed writer leaves it.
     *
     * @throws RunStoreException if the file is unreadable or any other line is damaged; the message names both
     */
    public static <T> List<T> read(Path file, StoredFormat<T> format) {
        return read(file, format::read, Integer.MAX_VALUE);
    }

    private static <T> List<T> read(Path file, Function<String, T> parser, int limit) {
        try (InputStream in = open(file)) {
            return parseLines(file, in, parser, limit);
        } catch (IOException e) {
            throw new RunStoreException("cannot read", file, e);
        }
    }

    private static InputStream open(Path file) throws IOException {
        // Not a channel, which an interrupt would close: a run that was stopped must still read its files.
        return StoredJson.isMissing(file)
                ? InputStream.nullInputStream()
                : new BufferedInputStream(new FileInputStream(file.toFile()));
    }

    private static <T> List<T> parseLines(Path file, InputStream in, Function<String, T> parser, int limit)
            throws IOException {
        List<T> records = new ArrayList<>();
        parseLines(file, in, parser, limit, (record, offset) -> records.add(record));
        return List.copyOf(records);
    }

    private static <T> void parseLines(
            Path file, InputStream in, Function<String, T> parser, int limit, ObjLongConsumer<T> consumer)
            throws IOException {
        long offset = 0;
        int records = 0;
        boolean more = true;
        for (int number = 1; more && records < limit; number++) {
            byte[] bytes = nextLine(in);
            String line = new String(bytes, StandardCharsets.UTF_8);
            more = line.endsWith("\n");
            if (!line.isBlank() && !TornLine.matches(line)) {
                consumer.accept(parse(file, number, line, parser), offset);
                records++;
            }
            offset += bytes.length;
        }
    }

    /** Like {@link #read(Path, StoredFormat)}, but passes on each record with the position of its line in bytes. */
    public static <T> void forEach(Path file, StoredFormat<T> format, ObjLongConsumer<T> consumer) {
        try (InputStream in = open(file)) {
            parseLines(file, in, format::read, Integer.MAX_VALUE, consumer);
        } catch (IOException e) {
            throw new RunStoreException("cannot read", file, e);
        }
    }

    /** Reads the record at a position that {@link #forEach} has passed on; empty if none starts there any more. */
    public static <T> Optional<T> readAt(Path file, long offset, StoredFormat<T> format) {
        try (InputStream in = open(file)) {
            in.skipNBytes(offset);
            return Optional.of(format.read(new String(nextLine(in), StandardCharsets.UTF_8)));
        } catch (IOException | JacksonException rewritten) {
            return Optional.empty();
        }
    }

    /** Reads a file of immutable records repeatedly, and parses only the lines that have changed. Thread-safe. */
    public static final class CachingReader<T> {
        private final Path file;
        private final Function<String, T> parser;
        private byte[] parsed = new byte[0];
        private List<T> records = List.of();
        private Map<String, T> byLine = Map.of();

        /** Creates a reader of a file that need not exist yet. */
        public CachingReader(Path file, StoredFormat<T> format) {
            this.file = file;
            this.parser = format::read;
        }

        /** Reads all records, as {@link JsonLines#read(Path, StoredFormat)} does. */
        public synchronized List<T> read() {
            try (InputStream in = open(file)) {
                byte[] content = in.readAllBytes();
                if (!Arrays.equals(content, parsed)) {
                    Map<String, T> present = new HashMap<>();
                    Function<String, T> reusing = line -> {
                        T known = byLine.get(line);
                        T record = known == null ? parser.apply(line) : known;
                        present.put(line, record);
                        return record;
                    };
                    records = parseLines(file, new ByteArrayInputStream(content), reusing, Integer.MAX_VALUE);
                    byLine = present;
                    parsed = content;
                }
                return records;
            } catch (IOException e) {
                throw new RunStoreException("cannot read", file, e);
            }
        }
    }

    /** Reads the first record of a versioned format, without reading the rest of the file. */
    public static <T> Optional<T> readFirst(Path file, StoredFormat<T> format) {
        return read(file, format::read, 1).stream().findFirst();
    }

    /** Reads the keys of the first record that a type has, without reading the rest of the file. */
    static <T> Optional<T> readFirst(Path file, Class<T> type) {
        return read(file, StoredJson.parser(type), 1).stream().findFirst();
    }

    /** Returns the next line with its line break, which only the last line lacks. The stream must support marks. */
    private static byte[] nextLine(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        byte[] chunk = new byte[CHUNK];
        while (true) {
            in.mark(CHUNK);
            int length = in.read(chunk);
            if (length < 0) {
                return line.toByteArray();
            }
            for (int i = 0; i < length; i++) {
                if (chunk[i] == '\n') {
                    line.write(chunk, 0, i + 1);
                    in.reset();
                    in.skipNBytes(i + 1L);
                    return line.toByteArray();
                }
            }
            line.write(chunk, 0, length);
        }
    }

    private static <T> T parse(Path file, int number, String line, Function<String, T> parser) {
        try {
            return parser.apply(line);
        } catch (JacksonException | LinkageError e) {
            throw StoredJson.unparsable(
                    file, " is damaged at line " + number + "; restore the file or remove the line", e);
        }
    }

    /** Appends one line to a file that has no other writer. It replaces a torn line, which would become damage. */
    public static void add(Path file, Object line) {
        try {
            Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            if (Files.exists(file)) {
                finishLastLine(file);
            }
            Files.writeString(
                    file,
                    Secrets.mask(StoredJson.line(line)) + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new RunStoreException("cannot write", file, e);
        }
    }

    private static void finishLastLine(Path file) throws IOException {
        try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
            // Read once, because another process may append a line meanwhile.
            long length = content.length();
            long start = length;
            for (; start > 0; start--) {
                content.seek(start - 1);
                if (content.read() == '\n') {
                    break;
                }
            }
            byte[] last = new byte[Math.toIntExact(length - start)];
            content.seek(start);
            content.readFully(last);
            if (TornLine.matches(new String(last, StandardCharsets.UTF_8))) {
                content.setLength(start);
            } else if (last.length > 0) {
                content.write('\n');
            }
        }
    }

    /**
     * Appends one line.
     *
     * @throws UncheckedIOException if the write fails
     */
    public synchronized void append(Object line) {
        try {
            writer.write(Secrets.mask(StoredJson.line(line)));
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
