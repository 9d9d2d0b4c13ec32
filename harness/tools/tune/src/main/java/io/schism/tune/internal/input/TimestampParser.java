package io.schism.tune.internal.input;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the timestamps of one log file. Not thread-safe. */
final class TimestampParser {
    private static final List<String> MONTHS =
            List.of("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec");

    private static final Pattern EPOCH = Pattern.compile("\\d{10}(?:\\d{3}){1,3}");
    private static final Pattern ZAP_FIELD = Pattern.compile("\"ts\\\\*\"\\s*:\\s*(?:(\\d{9,10}(?:\\.\\d+)?)|\\\\*\")");
    private static final Pattern TIMESTAMP = Pattern.compile("(?:raft|\\[[^\\]:]*+\\] ?|\\[|[A-Z]++:? ++){0,3}"
            + "(?:(?<year>\\d{4}|\\d\\d)[-/](?<month>\\d\\d)[-/](?<day>\\d\\d)[T ]"
            + "|(?<monthName>" + String.join("|", MONTHS) + ") +(?<syslogDay>\\d\\d?) )?"
            + "(?<time>\\d\\d:\\d\\d:\\d\\d(?:[.,]\\d{1,9})?)(?<offset>[+-]\\d\\d:?\\d\\d)?");

    /** The date of the previous line. At first, it is such that a date without a year falls into the past year. */
    private LocalDate recent = LocalDate.now(ZoneOffset.UTC).minusDays(180);

    private boolean knowsYear;
    private boolean guessed;

    /** Returns whether the last timestamp had no year, and neither had any before it. */
    boolean guessedYear() {
        return guessed;
    }

    /**
     * Returns zap's {@code ts} field, or else the timestamp with which the text begins. A timestamp without an offset
     * is read as UTC. A bare number is Unix time in milliseconds, microseconds or nanoseconds.
     */
    Optional<Instant> parse(String line) {
        guessed = false;
        if (EPOCH.matcher(line).matches()) {
            return Optional.of(Instant.ofEpochMilli(Long.parseLong(line.substring(0, 13))));
        }
        Matcher zap = ZAP_FIELD.matcher(line);
        boolean hasField = zap.find();
        if (hasField && zap.group(1) != null) {
            return Optional.of(Instant.ofEpochMilli(Math.round(Double.parseDouble(zap.group(1)) * 1000)));
        }
        Matcher found = TIMESTAMP.matcher(line);
        if (!found.region(hasField ? zap.end() : 0, line.length()).lookingAt()) {
            return Optional.empty();
        }
        try {
            String offset = found.group("offset");
            recent = date(found);
            guessed = !knowsYear;
            return Optional.of(recent.atTime(LocalTime.parse(found.group("time").replace(',', '.')))
                            .toInstant(offset == null ? ZoneOffset.UTC : ZoneOffset.of(offset)))
                    .filter(time -> recent.getYear() > 2000); // otherwise the clock was not set yet
        } catch (DateTimeException notATimestamp) {
            return Optional.empty();
        }
    }

    private LocalDate date(Matcher found) {
        if (found.group("year") != null) {
            knowsYear = true;
            int year = Integer.parseInt(found.group("year"));
            return LocalDate.of(
                    year < 100 ? 2000 + year : year,
                    Integer.parseInt(found.group("month")),
                    Integer.parseInt(found.group("day")));
        }
        if (found.group("monthName") == null) {
            return recent;
        }
        MonthDay day =
                MonthDay.of(MONTHS.indexOf(found.group("monthName")) + 1, Integer.parseInt(found.group("syslogDay")));
        return Stream.of(-1, 0, 1)
                .map(years -> day.atYear(recent.getYear() + years))
                .min(Comparator.comparing(date -> Math.abs(date.toEpochDay() - recent.toEpochDay())))
                .orElseThrow();
    }
}
