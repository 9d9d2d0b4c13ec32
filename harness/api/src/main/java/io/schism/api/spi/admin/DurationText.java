package io.schism.api.spi.admin;

import io.schism.base.spi.input.Durations;
import io.schism.checkers.UsageException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds durations in log lines and configurations. Thread-safe. */
public final class DurationText {
    /** Separates a JSON key from its string value. A log collector may have escaped the quotes. */
    public static final String JSON_VALUE = "\\\\*\"\\s*:\\s*\\\\*\"";

    /** Captures a duration in a log line. */
    public static final String LOGGED = "(\\d[0-9hmsµun.,]*[hms])";

    /** A longer duration indicates a corrupt line, and would overflow later arithmetic. */
    private static final Duration LONGEST = Duration.ofDays(365);

    /** A configuration is searched one key at a time, and may have thousands. */
    private static final Map<String, Pattern> KEYS = new ConcurrentHashMap<>();

    private DurationText() {}

    /**
     * Returns the sum of the durations in the pattern's capture groups; empty if the line does not match or a group is
     * not a duration.
     */
    public static Optional<Duration> logged(Pattern pattern, String line) {
        return logged(pattern, line, 0);
    }

    /** Like {@link #logged(Pattern, String)}, but searches from an index; empty if that is negative. */
    public static Optional<Duration> logged(Pattern pattern, String line, int from) {
        if (from < 0) {
            return Optional.empty();
        }
        Matcher matcher = pattern.matcher(line);
        if (!matcher.find(from)) {
            return Optional.empty();
        }
        Duration sum = Duration.ZERO;
        for (int group = 1; group <= matcher.groupCount(); group++) {
            Optional<Duration> part = parse(matcher.group(group));
            if (part.isEmpty()) {
                return part;
            }
            sum = sum.plus(part.get());
        }
        return Optional.of(sum);
    }

    /**
     * Returns the value of the keys that match a pattern, ignoring case. A number without a unit is in milliseconds.
     *
     * @throws UsageException if a value is not a positive duration, or the values differ
     */
    public static Optional<Duration> configured(String keyPattern, Map<String, String> configuration) {
        Optional<Duration> found = Optional.empty();
        Pattern key = KEYS.computeIfAbsent(keyPattern, regex -> Pattern.compile(regex, Pattern.CASE_INSENSITIVE));
        for (Map.Entry<String, String> entry : configuration.entrySet()) {
            if (!key.matcher(entry.getKey()).matches()) {
                continue;
            }
            String value = entry.getValue().replaceFirst("(?<=\\ds)ec(onds?)?$|(?<=\\dm)in(utes?)?$", "");
            String subject = entry.getKey() + " (" + value + ")";
            Duration time = parse(value.matches("\\d+") ? value + "ms" : value)
                    .filter(parsed -> !parsed.isZero())
                    .orElseThrow(() -> new UsageException(subject + " must be a positive number of milliseconds"));
            if (found.isPresent() && !found.get().equals(time)) {
                throw new UsageException(subject + " differs from another key for the same timeout; keep one");
            }
            found = Optional.of(time);
        }
        return found;
    }

    /** Parses a duration in Go's format, such as {@code 1m2.5s}. Also accepts the decimal comma of some JVM locales. */
    public static Optional<Duration> parse(String text) {
        return Durations.parse(text.replace(',', '.'))
                .filter(time -> !time.isNegative() && time.compareTo(LONGEST) <= 0);
    }
}
