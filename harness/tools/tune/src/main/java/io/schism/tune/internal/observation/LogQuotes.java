package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.LogEvent.Symptom;
import io.schism.base.spi.text.Texts;
import io.schism.tune.internal.observation.LogTimeline.Entry;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Quotes log lines in findings. */
final class LogQuotes {
    /** The fields of a structured line that precede its message. */
    private static final Pattern PREAMBLE = Pattern.compile("^\\{.*?\"msg\":");

    /** Numbers, IDs and addresses. */
    private static final Pattern VARIABLE = Pattern.compile("\\b[a-zA-Z_]*+\\d\\w*+");

    private static final int MAX_QUOTE_LENGTH = 200;

    private LogQuotes() {}

    /** Returns what the lines of one logging call have in common. */
    static String template(String message) {
        String masked = message.isEmpty() ? message : VARIABLE.matcher(message).replaceAll("#");
        return masked.substring(0, Math.min(masked.length(), MAX_QUOTE_LENGTH / 2));
    }

    /** Quotes the two errors that the lines state most often. */
    static String errors(List<? extends Entry<?>> lines) {
        return lines.stream()
                .map(line -> line.event() instanceof Symptom symptom ? symptom.detail() : "")
                .filter(error -> !error.isEmpty())
                .collect(Collectors.groupingBy(
                        error -> template(error.substring(error.lastIndexOf(": ") + 1)),
                        TreeMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .sorted(Comparator.comparing(same -> -same.size()))
                .limit(2)
                .map(same -> "\"" + shorten(same.get(0)) + "\"")
                .collect(Collectors.joining(", "));
    }

    static Optional<String> quote(Entry<?> line) {
        return Optional.of(
                line.source() + ": " + shorten(PREAMBLE.matcher(line.text()).replaceFirst("{…")));
    }

    /** Keeps both ends of a long message, because the cause comes last. */
    static String shorten(String message) {
        String text = Texts.blankControls(message);
        int half = MAX_QUOTE_LENGTH / 2;
        return text.length() <= MAX_QUOTE_LENGTH ? text : Texts.head(text, half) + "…" + Texts.tail(text, half);
    }
}
