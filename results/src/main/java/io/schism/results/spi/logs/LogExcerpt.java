package io.schism.results.spi.logs;

import io.schism.results.spi.logtext.LogLine.Level;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Chooses the few log entries that a bug report quotes: errors and those with a search term, and then the nearest to a
 * time. Of the repeats of a message at a node, it keeps the nearest. Not thread-safe.
 */
final class LogExcerpt {
    private static final int MAX_ENTRIES = 30;
    private static final long BEFORE_MICROS = 10_000_000;

    /** The many lines of the cluster's start would fill the excerpt, so they count only this shortly before. */
    private static final long START_MICROS = 1_000_000;

    private static final long AFTER_MICROS = 2_000_000;

    private record Message(String node, String template, boolean preferred) {}

    private record Quote(Message message, LogEntry entry, int count) {}

    private final long micros;
    private final Collection<String> terms;
    private final Map<Message, Quote> quotes = new LinkedHashMap<>();

    LogExcerpt(long micros, Collection<String> terms) {
        this.micros = micros;
        this.terms = terms;
    }

    void offer(String node, LogEntry entry) {
        boolean mentions = terms.stream().anyMatch(entry.text()::contains);
        long before = entry.time() < 0 ? START_MICROS : BEFORE_MICROS;
        if (mentions || (entry.time() >= micros - before && entry.time() <= micros + AFTER_MICROS)) {
            Message message = new Message(node, entry.template(), mentions || entry.level() == Level.ERROR);
            quotes.merge(
                    message,
                    new Quote(message, entry, 1),
                    (kept, next) -> new Quote(
                            message, distance(next) < distance(kept) ? next.entry : kept.entry, kept.count + 1));
        }
    }

    List<String> lines() {
        return quotes.values().stream()
                .sorted(Comparator.comparing((Quote quote) -> !quote.message.preferred)
                        .thenComparingLong(this::distance))
                .limit(MAX_ENTRIES)
                .sorted(Comparator.comparingLong(quote -> quote.entry.time()))
                .map(LogExcerpt::format)
                .toList();
    }

    private long distance(Quote quote) {
        return Math.abs(quote.entry.time() - micros);
    }

    private static String format(Quote quote) {
        LogEntry entry = quote.entry;
        String repeats = quote.count == 1 ? "" : "[+" + (quote.count - 1) + " similar] ";
        return String.format(
                Locale.ROOT,
                "%7.3f s %s %-5s %s%s",
                entry.time() / 1e6,
                quote.message.node,
                entry.level(),
                repeats,
                entry.text());
    }
}
