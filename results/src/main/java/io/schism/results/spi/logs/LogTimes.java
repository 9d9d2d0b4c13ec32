package io.schism.results.spi.logs;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records when a log grew, on a clock that no fault touches. A node's own timestamps are wrong during a clock fault,
 * and some systems log none.
 *
 * <p>The times of {@code output.log} are in {@code output.log.times}. A line {@code SIZE FROM TO} says that the log
 * grew to {@code SIZE} bytes between two times, in microseconds since the epoch. Not thread-safe.
 */
public final class LogTimes implements Closeable {
    /** The suffix that is appended to the name of a log. */
    public static final String SUFFIX = ".times";

    private final Writer writer;

    private LogTimes(Writer writer) {
        this.writer = writer;
    }

    /** Opens the times of a log for appending. */
    public static LogTimes appendingTo(Path log) throws IOException {
        return new LogTimes(Files.newBufferedWriter(file(log), StandardOpenOption.CREATE, StandardOpenOption.APPEND));
    }

    /** Records that the bytes since the previous call, up to {@code size}, were written between two instants. */
    public void grew(long size, Instant from, Instant to) throws IOException {
        writer.write(size + " " + micros(from) + " " + micros(to) + "\n");
        writer.flush();
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }

    /** Returns the microseconds since the epoch. */
    static long micros(Instant instant) {
        return instant.getEpochSecond() * 1_000_000 + instant.getLong(ChronoField.MICRO_OF_SECOND);
    }

    private static Path file(Path log) {
        return log.resolveSibling(log.getFileName() + SUFFIX);
    }

    /** One line of the file. */
    record Growth(long size, long from, long to) {}

    /** Reads the times of a log in step with the log itself. */
    static final class Cursor implements Closeable {
        private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,18})");

        private final BufferedReader reader;
        private Growth current = new Growth(0, 0, 0);

        Cursor(Path log) throws IOException {
            this.reader = new BufferedReader(
                    Files.isRegularFile(file(log))
                            ? new InputStreamReader(Files.newInputStream(file(log)), StandardCharsets.UTF_8)
                            : Reader.nullReader());
        }

        /** Returns when the log reached this size, which must not decrease between calls; empty if not recorded. */
        Optional<Growth> reaching(long size) throws IOException {
            while (current.size < size) {
                String line = reader.readLine();
                if (line == null) {
                    return Optional.empty();
                }
                Matcher fields = LINE.matcher(line);
                // A crash may have truncated the last line, and with it the second time.
                if (fields.matches() && Long.parseLong(fields.group(2)) <= Long.parseLong(fields.group(3))) {
                    current = new Growth(
                            Long.parseLong(fields.group(1)),
                            Long.parseLong(fields.group(2)),
                            Long.parseLong(fields.group(3)));
                }
            }
            return Optional.of(current);
        }

        @Override
        public void close() throws IOException {
            reader.close();
        }
    }
}
