package io.schism.results.spi.logtext;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LineSplitter.LineSink;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads the lines of a log in UTF-8, at once or while it grows. Keeps no file open. Not thread-safe. */
public final class LogFile {
    private static final int BUFFER_BYTES = 1 << 16;

    private final Path path;
    private final int maxLineBytes;

    /** The current line is kept as bytes, because offsets count bytes, and a read may end within a character. */
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    private long lines;
    private long offset;

    private LogFile(Path path, int maxLineBytes) {
        this.path = path;
        this.maxLineBytes = maxLineBytes;
    }

    /** Follows a log from its beginning. It need not exist yet. */
    public static LogFile following(Path path) {
        return new LogFile(path, InputLimit.NODE_LOG_LINE.value());
    }

    /**
     * Passes on each line of a stored log, truncated to {@code maxLineBytes}. Its end is an offset in bytes.
     *
     * @throws IOException if the log is unreadable, or a symbolic link
     */
    public static void forEachLine(Path path, int maxLineBytes, LineSink sink) throws IOException {
        LogFile log = new LogFile(path, maxLineBytes);
        try (InputStream in = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS)) {
            log.read(in, Long.MAX_VALUE, sink);
        }
        if (log.line.size() > 0) {
            log.emit(sink);
        }
    }

    /**
     * Reads up to {@code maxBytes} of what was appended since the last call, and passes on the lines that this
     * completes.
     *
     * @throws IOException if the log is missing or unreadable
     */
    public void poll(long maxBytes, Consumer<String> consumer) throws IOException {
        long appended = Files.size(path) - offset;
        if (appended > 0) {
            try (InputStream in = new FileInputStream(path.toFile())) {
                in.skipNBytes(offset);
                read(in, Math.min(appended, maxBytes), (text, number, end) -> consumer.accept(text));
            }
        }
    }

    private void read(InputStream in, long maxBytes, LineSink sink) throws IOException {
        byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, maxBytes)];
        long left = maxBytes;
        while (left > 0) {
            int count = in.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (count < 0) {
                return;
            }
            append(buffer, count, sink);
            left -= count;
        }
    }

    private void append(byte[] bytes, int count, LineSink sink) throws IOException {
        int from = 0;
        while (from < count) {
            int end = from;
            while (end < count && bytes[end] != '\n') {
                end++;
            }
            line.write(bytes, from, Math.min(end - from, maxLineBytes - line.size()));
            offset += end - from;
            if (end < count) {
                offset++;
                emit(sink);
            }
            from = end + 1;
        }
    }

    private void emit(LineSink sink) throws IOException {
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        sink.accept(text.endsWith("\r") ? text.substring(0, text.length() - 1) : text, ++lines, offset);
    }
}
