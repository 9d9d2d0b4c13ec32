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

    /** Nanoseconds per unit, in the order of the pattern's groups. */
    private static final long[] NANOS = {3_600_000_000_000L, 60_000_000_000L, 1_000_000_000, 1_000_000, 1_000, 1};

    /** Matches a duration with at least one unit ({@code h}, {@code m}, {@code s}, …), each used at most once. */
    private static final Pattern PATTERN =
            Pattern.compile("(-?)(?=.)" + part("h") + part("m") + part("s") + part("ms") + part("[uµμ]s") + part("ns"));

    private static final BigDecimal MAX_NANOS = BigDecimal.valueOf(Long.MAX_VALUE);

    private Durations() {}

    private static String part(String unit) {
        return "(?:(\\d{1,12}(?:\\.\\d{1,9})?|\\.\\d{1,9})" + unit + ")?";
    }

    /** Parses a duration. Returns empty if it is malformed, has fractional nanoseconds or exceeds 292 years. */
    public static Optional<Duration> parse(String text) {
        Matcher matcher = PATTERN.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        BigDecimal nanos = BigDecimal.ZERO;
        for (int unit = 0; unit < NANOS.length; unit++) {
            String amount = matcher.group(unit + 2);
            if (amount != null) {
                nanos = nanos.add(new BigDecimal(amount).multiply(BigDecimal.valueOf(NANOS[unit])));
            }
        }
        if (nanos.stripTrailingZeros().scale() > 0 || nanos.compareTo(MAX_NANOS) > 0) {
            return Optional.empty();
        }
        Duration duration = Duration.ofNanos(nanos.longValueExact());
        return Optional.of(matcher.group(1).isEmpty() ? duration : duration.negated());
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
