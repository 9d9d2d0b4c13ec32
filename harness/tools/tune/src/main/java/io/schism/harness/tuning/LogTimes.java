package io.schism.harness.tuning;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the timestamps and durations in logs of etcd and Apache Ratis. */
final class LogTimes {
    /** Separates a JSON key from its string value. A log collector may have escaped the quotes. */
    static final String JSON_VALUE = "\\\\*\"\\s*:\\s*\\\\*\"";

    private static final List<String> MONTHS =
            List.of("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec");

    /** Stands in for the year that syslog omits; a leap year, so that every date exists. */
    private static final int DEFAULT_YEAR = 2000;

    private static final Pattern ZAP_FIELD = Pattern.compile("\"ts\\\\*\"\\s*:\\s*(?:(\\d{9,10}(?:\\.\\d+)?)|\\\\*\")");
    private static final Pattern TIMESTAMP =
            Pattern.compile("(?:(?<year>\\d{4}|\\d\\d)[-/](?<month>\\d\\d)[-/](?<day>\\d\\d)[T ]"
                    + "|(?<monthName>" + String.join("|", MONTHS) + ") +(?<syslogDay>\\d\\d?) )?"
                    + "(?<time>\\d\\d:\\d\\d:\\d\\d(?:[.,]\\d{1,9})?)(?<offset>[+-]\\d\\d:?\\d\\d)?");

    private static final String DURATION_PART = "(\\d{1,18}(?:[.,]\\d+)?)(h|ms|m|s|µs|us|ns)";
    private static final Pattern PART = Pattern.compile(DURATION_PART);
    private static final Pattern DURATION = Pattern.compile("(?:" + DURATION_PART + "){1,3}");

    private LogTimes() {}

    /**
     * Returns when a line was logged: zap's {@code ts} field, or else the first timestamp in the line. A timestamp
     * without an offset is read as UTC.
     */
    static Optional<Instant> timestamp(String line) {
        Matcher zap = ZAP_FIELD.matcher(line);
        boolean hasField = zap.find();
        if (hasField && zap.group(1) != null) {
            return Optional.of(Instant.ofEpochMilli(Math.round(Double.parseDouble(zap.group(1)) * 1000)));
        }
        Matcher found = TIMESTAMP.matcher(line);
        if (!found.find(hasField ? zap.end() : 0)) {
            return Optional.empty();
        }
        try {
            String offset = found.group("offset");
            return Optional.of(date(found)
                    .atTime(LocalTime.parse(found.group("time").replace(',', '.')))
                    .toInstant(offset == null ? ZoneOffset.UTC : ZoneOffset.of(offset)));
        } catch (DateTimeException notATimestamp) {
            return Optional.empty();
        }
    }

    private static LocalDate date(Matcher found) {
        if (found.group("year") != null) {
            int year = Integer.parseInt(found.group("year"));
            return LocalDate.of(
                    year < 100 ? DEFAULT_YEAR + year : year,
                    Integer.parseInt(found.group("month")),
                    Integer.parseInt(found.group("day")));
        }
        return found.group("monthName") == null
                ? LocalDate.of(DEFAULT_YEAR, 1, 1)
                : LocalDate.of(
                        DEFAULT_YEAR,
                        MONTHS.indexOf(found.group("monthName")) + 1,
                        Integer.parseInt(found.group("syslogDay")));
    }

    /** Parses a duration in Go's format, such as {@code 1m2.5s}. Also accepts the decimal comma of some JVM locales. */
    static Optional<Duration> duration(String text) {
        if (!DURATION.matcher(text).matches()) {
            return Optional.empty();
        }
        double nanos = 0;
        Matcher part = PART.matcher(text);
        while (part.find()) {
            double unit =
                    switch (part.group(2)) {
                        case "h" -> 3600e9;
                        case "m" -> 60e9;
                        case "s" -> 1e9;
                        case "ms" -> 1e6;
                        case "ns" -> 1;
                        default -> 1e3;
                    };
            nanos += Double.parseDouble(part.group(1).replace(',', '.')) * unit;
        }
        // A duration of more than a year indicates a corrupt line, and would overflow later arithmetic.
        return nanos > Duration.ofDays(365).toNanos()
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(Math.round(nanos)));
    }
}
