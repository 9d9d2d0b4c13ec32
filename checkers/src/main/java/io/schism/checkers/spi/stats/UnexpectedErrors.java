package io.schism.checkers.spi.stats;

import io.schism.base.spi.text.Texts;
import io.schism.checkers.history.Operation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The {@linkplain Operation#unexpected() unexpected errors} of a history, grouped by message. Immutable.
 *
 * @param total the number of operations that completed with an unexpected error
 * @param groups the five most frequent messages, most frequent first
 */
public record UnexpectedErrors(long total, List<Group> groups) {
    private static final int MAX_GROUPS = 5;
    private static final int MAX_TRACKED = 10_000;
    private static final int MAX_LENGTH = 200;
    /** Matches decimal and hexadecimal numbers, such as revisions, ports, lease ids and member ids. */
    private static final Pattern NUMBER = Pattern.compile("[0-9a-f]*[0-9][0-9a-f]*");

    public UnexpectedErrors {
        groups = List.copyOf(groups);
    }

    /**
     * Errors whose messages differ only in their numbers.
     *
     * @param message the message of the first error, as returned by {@link #message(Operation)}
     * @param first the time of the first error, in nanoseconds
     * @param last the time of the last error, in nanoseconds
     */
    public record Group(String message, long count, long first, long last) {}

    /** Collects the errors of a history, one operation at a time. Not thread-safe. */
    public static final class Collector {
        private final Map<String, Group> groups = new HashMap<>();
        private long total;

        /** Counts the operation if it completed with an unexpected error. */
        public void accept(Operation operation) {
            if (!operation.ofClient() || !operation.unexpected()) {
                return;
            }
            total++;
            String message = message(operation);
            String key = withoutNumbers(message);
            if (groups.size() < MAX_TRACKED || groups.containsKey(key)) {
                groups.merge(
                        key,
                        new Group(message, 1, operation.time(), operation.time()),
                        (old, next) -> new Group(old.message, old.count + 1, old.first, next.last));
            }
        }

        /** Returns the errors so far. */
        public UnexpectedErrors result() {
            return new UnexpectedErrors(
                    total,
                    groups.values().stream()
                            .sorted(Comparator.comparingLong(Group::count)
                                    .reversed()
                                    .thenComparingLong(Group::first)
                                    .thenComparing(Group::message))
                            .limit(MAX_GROUPS)
                            .toList());
        }
    }

    /** Returns the error of a completion as one line of at most 200 characters, without control characters. */
    public static String message(Operation completion) {
        String text = String.valueOf(completion.error());
        text = text.startsWith("other: ") ? text.substring("other: ".length()) : text;
        return Texts.oneLine(Texts.fit(text, MAX_LENGTH)).strip();
    }

    /** Replaces each number in a message with an ellipsis. Messages with the same result form one group. */
    public static String withoutNumbers(String message) {
        return NUMBER.matcher(message).replaceAll("…");
    }

    /** The errors as they are stored in {@code verdict.json}. */
    public record Summary(long total, List<Entry> mostFrequent) {
        /** One {@link Group}. */
        public record Entry(String message, long count, long firstMs, long lastMs) {}
    }

    Summary summary() {
        return new Summary(
                total,
                groups.stream()
                        .map(group -> new Summary.Entry(
                                group.message, group.count, group.first / 1_000_000, group.last / 1_000_000))
                        .toList());
    }
}
