package io.schism.api.spi.admin;

import io.schism.checkers.UsageException;
import io.schism.nemesis.spi.input.Durations;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds durations in log lines and configuration text. Thread-safe. */
public final class DurationText {
    /** Separates a JSON key from its string value. A log collector may have escaped the quotes. */
    public static final String JSON_VALUE = "\\\\*\"\\s*:\\s*\\\\*\"";

    /** Captures a duration in a log line. */
    public static final String LOGGED = "(\\d[0-9hmsµun.,]*[hms])";

    /** Separates a key from its value in a flag, a variable, YAML, XML, or a list of name and value pairs. */
    private static final String SEPARATOR = "[\"']?(?:\\s+value:|</name>\\s*<value>|\\s*[=:]|\\s)\\s*[\"']?";

    /** A longer duration indicates a corrupt line, and would overflow later arithmetic. */
    private static final Duration LONGEST = Duration.ofDays(365);

    private DurationText() {}

    /**
     * Returns the sum of the durations in the pattern's capture groups; empty if the line does not match or a group is
     * not a duration.
     */
    public static Optional<Duration> logged(Pattern pattern, String line) {
        Matcher matcher = pattern.matcher(line);
        if (!matcher.find()) {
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
     * Returns the last value of a key, ignoring case and lines that are commented out. A number without a unit is in
     * milliseconds.
     *
     * @param key a regular expression without capture groups
     * @throws UsageException if the value is not a positive duration
     */
    public static Optional<Duration> configured(String key, String configuration) {
        Matcher matcher = Pattern.compile("(?i)(" + key + ")" + SEPARATOR + "([^\\s\"',<]*)")
                .matcher(configuration.replaceAll("(?m)^\\s*#.*|(?s:<!--.*?-->)", ""));
        Optional<Duration> last = Optional.empty();
        while (matcher.find()) {
            String value = matcher.group(2).replaceFirst("(?<=\\ds)ec(onds?)?$|(?<=\\dm)in(utes?)?$", "");
            last = parse(value.matches("\\d+") ? value + "ms" : value).filter(time -> !time.isZero());
            if (last.isEmpty()) {
                throw new UsageException(
                        matcher.group(1) + " (" + value + ") must be a positive number of milliseconds");
            }
        }
        return last;
    }

    /** Parses a duration in Go's format, such as {@code 1m2.5s}. Also accepts the decimal comma of some JVM locales. */
    public static Optional<Duration> parse(String text) {
        return Durations.parse(text.replace(',', '.'))
                .filter(time -> !time.isNegative() && time.compareTo(LONGEST) <= 0);
    }
}
