package io.schism.results.spi.logtext;

import io.schism.base.spi.crash.RuntimeMessage;
import io.schism.results.spi.logtext.TimestampParser.Located;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed line of a node's log. Immutable.
 *
 * @param timestamp the time on the node's own clock, which a fault may have skewed
 * @param message the text without the timestamp and the level
 */
public record LogLine(Optional<Instant> timestamp, Level level, String message) {
    /** The number of leading characters in which a plain text line states its level. */
    private static final int HEADER_LENGTH = 160;

    private static final Pattern LEVEL = Pattern.compile(
            "(?=[A-\\[l])(?:" // spares most characters the alternatives
                    + "\\[?\\b(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|SEVERE|FATAL|CRITICAL|TRAC|DEBU|ERRO|FATA|PANI)\\b[]:]? *"
                    + "|\\blevel\"?[=:]\"?(\\w+))");

    /** The severity of a line, in ascending order. */
    public enum Level {
        DEBUG,
        INFO,
        WARN,
        ERROR;

        /** Returns the level with this name in common logging libraries, ignoring case; otherwise {@link #INFO}. */
        public static Level named(String name) {
            return switch (name.toLowerCase(Locale.ROOT)) {
                case "trace", "debug", "trac", "debu" -> DEBUG;
                case "warn", "warning" -> WARN;
                case "error", "severe", "critical", "fatal", "panic", "dpanic", "erro", "fata", "pani" -> ERROR;
                default -> INFO;
            };
        }
    }

    /** Parses a line of plain text, using its first timestamp and the first level name near its beginning. */
    public static LogLine ofText(String line) {
        Optional<Located> found = TimestampParser.firstIn(line);
        Optional<Instant> timestamp = found.map(Located::instant);
        String message = found.filter(first -> first.start() == 0)
                .map(first -> line.substring(first.end()).stripLeading())
                .orElse(line);
        if (RuntimeMessage.TRACE_START.matches(message)) {
            return new LogLine(timestamp, Level.ERROR, message);
        }
        Matcher level = LEVEL.matcher(message).region(0, Math.min(message.length(), HEADER_LENGTH));
        if (!level.find()) {
            return new LogLine(timestamp, Level.INFO, message);
        }
        return level.group(1) == null
                ? new LogLine(timestamp, Level.named(level.group(2)), message)
                : new LogLine(
                        timestamp,
                        Level.named(level.group(1)),
                        message.substring(0, level.start()) + message.substring(level.end()));
    }

    /** Returns the first ISO 8601 timestamp in the text. One without an offset is read in this machine's time zone. */
    public static Optional<Instant> timestampIn(String text) {
        return TimestampParser.firstIn(text).map(Located::instant);
    }
}
