package io.schism.checkers.history;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts timestamps that are not integers. Truncating fractional seconds would make all operations within a second
 * concurrent, so the fractions are kept until the whole file can be scaled. Not thread-safe.
 */
final class Timestamps {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final Map<Long, Double> fractions = new HashMap<>();

    /** Returns the integer part of a number, the epoch nanoseconds of an RFC 3339 date, or -1 for anything else. */
    static long integerPart(@Nullable Object timestamp) {
        if (timestamp instanceof Number number) {
            return Math.max(-1, number.longValue());
        }
        if (!(timestamp instanceof String text)) {
            return -1;
        }
        try {
            if (text.indexOf(':') < 0) {
                return Math.max(-1, (long) Double.parseDouble(text));
            }
            OffsetDateTime date = OffsetDateTime.parse(text);
            return Math.max(-1, Math.multiplyExact(date.toEpochSecond(), NANOS_PER_SECOND) + date.getNano());
        } catch (NumberFormatException | DateTimeParseException | ArithmeticException e) {
            return -1;
        }
    }

    /** Remembers the fraction, if any, of the timestamp of the operation at this index. */
    void keepFraction(long index, @Nullable Object timestamp) {
        // The JSON and EDN parsers return a decimal number as a string if a double cannot represent it exactly.
        Object number =
                timestamp instanceof String text && text.matches("\\d+\\.\\d+") ? Double.valueOf(text) : timestamp;
        if (number instanceof Double time && time % 1 > 0) {
            fractions.put(index, time % 1);
        }
    }

    boolean hasFractions() {
        return !fractions.isEmpty();
    }

    /**
     * Converts all timestamps to nanoseconds in place if any has a fraction. Assumes that they are in seconds or, if
     * that would overflow, in the next smaller unit that fits.
     */
    void scale(List<Operation> operations) {
        if (fractions.isEmpty()) {
            return;
        }
        long latest = operations.stream().mapToLong(Operation::time).max().orElse(0);
        long factor = NANOS_PER_SECOND;
        while (factor > 1 && latest >= Long.MAX_VALUE / factor) {
            factor /= 1000;
        }
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            if (operation.time() >= 0) {
                long fraction = Math.round(fractions.getOrDefault((long) i, 0.0) * factor);
                operations.set(i, operation.withTime(operation.time() * factor + fraction));
            }
        }
    }
}
