package io.schism.results.spi.logs;

import io.schism.base.spi.text.Texts;
import io.schism.results.spi.logtext.LogLine.Level;
import java.util.regex.Pattern;

/**
 * A log line and the lines that continue it, such as a stack trace. Immutable.
 *
 * @param time microseconds since the start of the run; negative while the cluster was starting
 * @param line the number of the first line in its file, from 1
 * @param lines the number of lines
 * @param skew the microseconds by which the line's own timestamp was ahead of {@code time}; 0 if it has none
 */
record LogEntry(long time, long line, long lines, Level level, String text, long skew) {
    /** The smallest skew that is more than a delay in writing the line, in microseconds. */
    static final long MIN_SKEW = 100_000;

    private static final int MAX_TEXT_LENGTH = 2_000;

    /** The bytes that an entry takes in a page besides its text, at most. */
    private static final int OVERHEAD_BYTES = 64;

    /** Matches what varies between repeats of a message: its trailing fields, and words with a digit. */
    private static final Pattern VARIABLE = Pattern.compile("(?s)  [\\w -]{1,40}=.*|\\b[a-zA-Z_]*+\\d\\w*+");

    LogEntry {
        text = Texts.fit(text, MAX_TEXT_LENGTH);
    }

    /** Returns what the entry has in common with repeats of the same message. */
    String template() {
        return level + " " + VARIABLE.matcher(text).replaceAll("");
    }

    LogEntry continuedBy(String next) {
        return new LogEntry(time, line, lines + 1, level, text + "\n" + next, skew);
    }

    /** Returns an upper bound for the size of the entry in a page, where a character may need a JSON escape. */
    int bytes() {
        int bytes = OVERHEAD_BYTES;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            bytes += c == '"' || c == '\\' || c == '\n' || c == '\t' ? 2 : c < ' ' || c > '~' || c == '<' ? 6 : 1;
        }
        return bytes;
    }
}
