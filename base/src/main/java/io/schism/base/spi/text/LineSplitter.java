package io.schism.base.spi.text;

import java.io.IOException;
import java.io.Reader;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits text that arrives in pieces into lines, without their LF or CRLF. Truncates or drops long lines, so that
 * input without line breaks cannot fill the heap. Not thread-safe.
 */
public final class LineSplitter {
    private static final int PIECE_LENGTH = 8_192;
    private static final int START_LENGTH = 4_096;

    private final int maxLength;
    private final StringBuilder partial = new StringBuilder();
    private final @Nullable Overflow overflow;
    private boolean dropping;
    private long lines;
    private long offset;

    /** Receives the lines of a log. */
    @FunctionalInterface
    public interface LineSink {
        /**
         * Accepts a line.
         *
         * @param number its number, from 1
         * @param end the length of the input up to and including its line break
         */
        void accept(String line, long number, long end) throws IOException;
    }

    /** Learns of a line that is too long. */
    @FunctionalInterface
    public interface Overflow {
        /** Receives the start of the line, without waiting for its end. */
        void accept(String start) throws IOException;
    }

    /** Creates a splitter that truncates long lines, which suits logs. */
    public LineSplitter(int maxLength) {
        this.maxLength = maxLength;
        this.overflow = null;
    }

    /** Creates a splitter that reports and drops long lines, which suits messages. */
    public LineSplitter(InputLimit limit, Overflow overflow) {
        this.maxLength = limit.value();
        this.overflow = overflow;
    }

    /** Passes on the first {@code maxLength} characters of each line of a text. */
    public static void split(Reader text, int maxLength, Consumer<String> consumer) throws IOException {
        new LineSplitter(maxLength).readAll(text, (line, number, end) -> consumer.accept(line));
    }

    /** Passes on each line of a text as soon as it has arrived. */
    public void readAll(Reader text, LineSink sink) throws IOException {
        for (String piece = nextPiece(text); piece != null; piece = nextPiece(text)) {
            append(piece, sink);
        }
        finish(sink);
    }

    /** Waits for text and returns what has arrived, or null at its end. */
    public static @Nullable String nextPiece(Reader text) throws IOException {
        char[] buffer = new char[PIECE_LENGTH];
        int count = text.read(buffer);
        return count < 0 ? null : new String(buffer, 0, count);
    }

    /** Returns the text after the last line break. */
    public String unfinished() {
        return partial.toString();
    }

    /** Passes on the lines that a piece completes. */
    public void append(String piece, LineSink sink) throws IOException {
        int from = 0;
        while (from < piece.length()) {
            int newline = piece.indexOf('\n', from);
            int end = newline < 0 ? piece.length() : newline;
            int room = maxLength - partial.length();
            if (overflow != null && !dropping && end - from > room) {
                dropping = true;
                partial.append(piece, from, from + room).setLength(Math.min(maxLength, START_LENGTH));
                String start = partial.toString();
                partial.setLength(0);
                partial.trimToSize();
                overflow.accept(start);
            }
            String part = dropping ? "" : piece.substring(from, from + Math.min(end - from, room));
            offset += end - from;
            if (newline >= 0) {
                offset++;
                emit(part, sink);
            } else {
                partial.append(part);
            }
            from = end + 1;
        }
    }

    /** Passes on a last line that has no line break. */
    public void finish(LineSink sink) throws IOException {
        if (!partial.isEmpty()) {
            emit("", sink);
        }
    }

    private void emit(String rest, LineSink sink) throws IOException {
        String line = partial.isEmpty() ? rest : partial.append(rest).toString();
        partial.setLength(0);
        lines++;
        if (dropping) {
            dropping = false;
            return;
        }
        sink.accept(line.endsWith("\r") ? line.substring(0, line.length() - 1) : line, lines, offset);
    }
}
