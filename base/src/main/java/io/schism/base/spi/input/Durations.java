package io.schism.base.spi.input;

import io.schism.base.InputException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats durations such as {@code 500ms}, {@code 1.5s}, {@code 1m30s} and {@code 2h}. Allows negative
 * values, for clock offsets.
 */
public final class Durations {
    /** Example durations for error messages. */
    public static final String EXAMPLES = "500ms, 1.5s or 1m30s";

    /** Nanoseconds per unit, in the order of the groups that capture the units. */
    private static final long[] NANOS = {3_600_000_000_000L, 60_000_000_000L, 1_000_000_000, 1_000_000, 1_000, 1};

    /** Matches an amount and its unit. A duration has at least one, in descending order of units. */
    private static final Pattern PART =
            Pattern.compile("(\\d{1,12}+(?:\\.\\d{1,9}+)?+|\\.\\d{1,9}+)(?:(h)|(m)(?!s)|(s)|(ms)|([uµμ]s)|(ns))");

    private Durations() {}

    /** Parses a duration. Returns empty if it is malformed, has fractional nanoseconds or exceeds 292 years. */
    public static Optional<Duration> parse(String text) {
        boolean negative = text.startsWith("-");
        Matcher part = PART.matcher(text);
        BigDecimal nanos = BigDecimal.ZERO;
        int position = negative ? 1 : 0;
        int unit = 0;
        do {
            if (!part.region(position, text.length()).lookingAt()) {
                return Optional.empty();
            }
            while (unit < NANOS.length && part.start(unit + 2) < 0) {
                unit++;
            }
            if (unit == NANOS.length) {
                return Optional.empty();
            }
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(NANOS[unit++])));
            position = part.end();
        } while (position < text.length());
        try {
            return Optional.of(Duration.ofNanos(negative ? -nanos.longValueExact() : nanos.longValueExact()));
        } catch (ArithmeticException fractionalOrTooLong) {
            return Optional.empty();
        }
    }

    /** Formats a duration as an integer in the largest exact unit up to seconds. The inverse of {@link #parse}. */
    public static String format(Duration duration) {
        long nanos = duration.toNanos();
        if (nanos % 1_000_000_000 == 0) {
            return duration.toSeconds() + "s";
        }
        if (nanos % 1_000_000 == 0) {
            return duration.toMillis() + "ms";
        }
        return nanos % 1_000 == 0 ? nanos / 1_000 + "us" : nanos + "ns";
    }

    /**
     * Reads a duration from a file or an option.
     *
     * @throws InputException if it is malformed or negative
     */
    public static Duration read(InputValue input) {
        Duration duration =
                parse(input.text()).orElseThrow(() -> input.invalid("is not a duration; write it as " + EXAMPLES));
        if (duration.isNegative()) {
            throw input.invalid("must not be negative; use a duration such as 30s");
        }
        return duration;
    }
}
