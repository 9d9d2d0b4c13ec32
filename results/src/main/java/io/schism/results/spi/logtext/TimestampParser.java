package io.schism.results.spi.logtext;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the timestamps of one log file. Not thread-safe. */
public final class TimestampParser {
    private static final List<String> MONTHS =
            List.of("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec");

    private static final Pattern EPOCH = Pattern.compile("\\d{10}(?:\\d{3}){1,3}");
    private static final Pattern ZAP_FIELD = Pattern.compile("\"ts\\\\*\"\\s*:\\s*(?:(\\d{9,10}(?:\\.\\d+)?)|\\\\*\")");
    private static final String MONTH_AND_DAY = "[-/](?<month>\\d\\d)[-/](?<day>\\d\\d)[T ]";
    private static final String TIME = "(?<time>\\d\\d:\\d\\d:\\d\\d(?:[.,]\\d{1,9})?)(?<offset>Z|[+-]\\d\\d:?\\d\\d)?";
    private static final Pattern COMPLETE = Pattern.compile("(?<year>\\d{4})" + MONTH_AND_DAY + TIME);
    private static final Pattern LEADING = Pattern.compile("(?:raft|\\[[^\\]:]*+\\] ?|\\[|[A-Z]++:? ++){0,3}"
            + "(?:(?<year>\\d{4}|\\d\\d)" + MONTH_AND_DAY
            + "|(?<monthName>" + String.join("|", MONTHS) + ") +(?<syslogDay>\\d\\d?) )?"
            + TIME);

    /** The date of the previous line. At first, it is such that a date without a year falls into the past year. */
    private LocalDate recent = LocalDate.now(ZoneOffset.UTC).minusDays(180);

    private boolean knowsYear;
    private boolean guessed;

    /** A timestamp, and the indices at which it starts and ends in its text. */
    public record Located(Instant instant, int start, int end) {}

    /** Returns the first timestamp with a complete date. One without an offset is read in this machine's time zone. */
    public static Optional<Located> firstIn(String text) {
        Matcher found = COMPLETE.matcher(text);
        if (!found.find()) {
            return Optional.empty();
        }
        try {
            Instant instant = instant(statedDate(found), found, ZoneId.systemDefault());
            return Optional.of(new Located(instant, found.start(), found.end()));
        } catch (DateTimeException notATimestamp) {
            return Optional.empty();
        }
    }

    /** Returns whether the last timestamp had no year, and neither had any before it. */
    public boolean guessedYear() {
        return guessed;
    }

    /**
     * Returns zap's {@code ts} field, or else the timestamp with which the text begins. A timestamp without an offset
     * is read as UTC. A bare number is Unix time in milliseconds, microseconds or nanoseconds.
     */
    public Optional<Instant> parse(String line) {
        guessed = false;
        if (EPOCH.matcher(line).matches()) {
            return Optional.of(Instant.ofEpochMilli(Long.parseLong(line.substring(0, 13))));
        }
        Matcher zap = ZAP_FIELD.matcher(line);
        boolean hasField = zap.find();
        if (hasField && zap.group(1) != null) {
            return Optional.of(Instant.ofEpochMilli(Math.round(Double.parseDouble(zap.group(1)) * 1000)));
        }
        Matcher found = LEADING.matcher(line);
        if (!found.region(hasField ? zap.end() : 0, line.length()).lookingAt()) {
            return Optional.empty();
        }
        try {
            recent = date(found);
            guessed = !knowsYear;
            return Optional.of(instant(recent, found, ZoneOffset.UTC))
                    .filter(time -> recent.getYear() > 2000); // otherwise the clock was not set yet
        } catch (DateTimeException notATimestamp) {
            return Optional.empty();
        }
    }

    private LocalDate date(Matcher found) {
        if (found.group("year") != null) {
            knowsYear = true;
            return statedDate(found);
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

    private static LocalDate statedDate(Matcher found) {
        String year = found.group("year");
        return LocalDate.of(
                Integer.parseInt(year.length() == 2 ? "20" + year : year),
                Integer.parseInt(found.group("month")),
                Integer.parseInt(found.group("day")));
    }

    private static Instant instant(LocalDate date, Matcher found, ZoneId defaultZone) {
        String offset = found.group("offset");
        return date.atTime(LocalTime.parse(found.group("time").replace(',', '.')))
                .atZone(offset == null ? defaultZone : ZoneOffset.of(offset))
                .toInstant();
    }
}
