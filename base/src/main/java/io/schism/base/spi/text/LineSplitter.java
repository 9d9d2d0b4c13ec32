package io.schism.base.spi.text;

import java.io.IOException;
import java.io.Reader;
import java.util.function.Consumer;

/**
 * Splits text that arrives in pieces into lines, without their LF or CRLF. Truncates long lines, so that a file without
 * line breaks cannot fill the heap. Not thread-safe.
 */
public final class LineSplitter {
    private final int maxLength;
    private final StringBuilder partial = new StringBuilder();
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

    public LineSplitter(int maxLength) {
        this.maxLength = maxLength;
    }

    /** Passes on the first {@code maxLength} characters of each line of a text. */
    public static void split(Reader text, int maxLength, Consumer<String> consumer) throws IOException {
        LineSplitter splitter = new LineSplitter(maxLength);
        LineSink sink = (line, number, end) -> consumer.accept(line);
        char[] buffer = new char[8_192];
        for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
            splitter.append(new String(buffer, 0, count), sink);
        }
        splitter.finish(sink);
    }

    /** Returns the number of characters consumed. */
    public long offset() {
        return offset;
    }

    /** Passes on the lines that a piece completes. */
    public void append(String piece, LineSink sink) throws IOException {
        int from = 0;
        while (from < piece.length()) {
            int newline = piece.indexOf('\n', from);
            int end = newline < 0 ? piece.length() : newline;
            String kept = piece.substring(from, Math.min(end, from + maxLength - partial.length()));
            partial.append(kept);
            offset += end - from;
            if (newline >= 0) {
                offset++;
                emit(sink);
            }
            from = end + 1;
        }
    }

    /** Passes on a last line that has no line break. */
    public void finish(LineSink sink) throws IOException {
        if (!partial.isEmpty()) {
            emit(sink);
        }
    }

    private void emit(LineSink sink) throws IOException {
        String line = partial.toString();
        partial.setLength(0);
        lines++;
        sink.accept(line.endsWith("\r") ? line.substring(0, line.length() - 1) : line, lines, offset);
    }
}
