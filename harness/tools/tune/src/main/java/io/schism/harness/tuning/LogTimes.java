package io.schism.harness.tuning;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the timestamps of common log formats. */
final class LogTimes {
    private static final List<String> MONTHS =
            List.of("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec");

    /** Stands in for the year that syslog omits; a leap year, so that every date exists. */
    private static final int DEFAULT_YEAR = 2000;

    private static final Pattern ZAP_FIELD = Pattern.compile("\"ts\\\\*\"\\s*:\\s*(?:(\\d{9,10}(?:\\.\\d+)?)|\\\\*\")");
    private static final Pattern TIMESTAMP =
            Pattern.compile("(?:(?<year>\\d{4}|\\d\\d)[-/](?<month>\\d\\d)[-/](?<day>\\d\\d)[T ]"
                    + "|(?<monthName>" + String.join("|", MONTHS) + ") +(?<syslogDay>\\d\\d?) )?"
                    + "(?<time>\\d\\d:\\d\\d:\\d\\d(?:[.,]\\d{1,9})?)(?<offset>[+-]\\d\\d:?\\d\\d)?");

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
}
