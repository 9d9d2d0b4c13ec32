package io.schism.tune.internal.observation;

import io.schism.results.spi.logtext.TimestampParser;
import io.schism.tune.internal.input.LogEnvelopes.Message;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Notices that a log has several writers, although no known envelope names them. A tool that merges logs puts a label
 * before each line, or above each block. One writer's label may change too, but then its periods do not overlap.
 * Labels are never taken for names, because they may contain anything. Not thread-safe.
 */
final class Interleaving {
    private static final int MAX_LABELS = 100;
    private static final Pattern ZAP_RECORD = Pattern.compile("\\{\\\\*+\"level");

    /** A month in any language and a day, or a date in digits. */
    private static final String DATE = "(?<![^\\s:|])[^\\s:|]{1,20}+\\h++\\d\\d?\\h++|[\\d/.-]{8,10}+[T ]";

    /** What differs between the lines of one writer: the time, the line number and the level. */
    private static final Pattern VARYING = Pattern.compile("(?:" + DATE + ")?\\d\\d:\\d\\d:\\d\\d(?:[.,]\\d++)?"
            + "|(?<![^:])\\d++:"
            + "|(?i:\\b(?:debug|info|notice|warn|warning|err|error)\\b)\\h*+");

    private static final int MAX_PREFIX_LENGTH = 400;

    private record Label(long heading, String prefix) {}

    private final Map<Label, Period> periods = new HashMap<>();
    private final Map<Label, Set<String>> writers = new HashMap<>();

    /** The line above the current block, in which time has started again. */
    private long heading;

    /** The last undated line since the system's previous line; zero if there is none. */
    private long lastUndated;

    private Instant last = Instant.MIN;

    /** Notes a line that no system recognized. */
    void addOther(Message message) {
        if (message.time().isEmpty()) {
            lastUndated = message.number();
        }
    }

    /**
     * Notes a line of the system.
     *
     * @param writer the ID or name by which the line's writer calls itself, or an empty string
     */
    void add(Message message, String writer) {
        String text = message.text();
        Optional<Instant> time = message.time();
        int start = 0;
        if (time.isEmpty()) {
            Optional<TimestampParser.Located> inner = TimestampParser.firstIn(text);
            time = inner.map(TimestampParser.Located::instant);
            start = inner.map(TimestampParser.Located::start).orElse(0);
        } else if (text.indexOf('{') > 0) {
            Matcher record = ZAP_RECORD.matcher(text);
            start = record.find(text.indexOf('{')) ? record.start() : 0;
        }
        if (time.isEmpty()) {
            return;
        }
        if (lastUndated > 0 && time.get().plus(LogTimeline.STARTUP).isBefore(last)) {
            heading = lastUndated;
        }
        lastUndated = 0;
        last = time.get();
        String prefix = start == 0
                ? ""
                : VARYING.matcher(text.substring(0, Math.min(start, MAX_PREFIX_LENGTH)))
                        .replaceAll("")
                        .strip();
        Label label = new Label(heading, prefix);
        if (periods.size() < MAX_LABELS || periods.containsKey(label)) {
            periods.merge(label, new Period(last, last), Period::with);
            if (!writer.isEmpty()) {
                writers.computeIfAbsent(label, any -> new HashSet<>()).add(writer);
            }
        }
    }

    /** Returns whether two labels cover the same time, and are not known to be of one member. */
    boolean hasSeveralWriters() {
        return periods.keySet().stream()
                .anyMatch(one -> periods.keySet().stream().anyMatch(other -> areOfTwoWriters(one, other)));
    }

    private boolean areOfTwoWriters(Label one, Label other) {
        // A prefix among lines that have none is a torn line, or a date within a message.
        return !one.equals(other)
                && one.prefix.isEmpty() == other.prefix.isEmpty()
                && Collections.disjoint(writers.getOrDefault(one, Set.of()), writers.getOrDefault(other, Set.of()))
                && Objects.requireNonNull(periods.get(one)).overlaps(Objects.requireNonNull(periods.get(other)));
    }
}
