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
    /** What may precede the time of day at the start of a line. */
    private static final Pattern LEADING = Pattern.compile("(?:raft|\\[[^\\]:]*+\\] ?|\\[|[A-Z]++:? ++){0,3}"
            + "(?:(?<year>\\d{4}|\\d\\d)[-/]\\d\\d[-/]\\d\\d[T ]"
            + "|(?<monthName>" + String.join("|", MONTHS) + ") +(?<syslogDay>\\d\\d?) )?"
            + "(?=\\d\\d:\\d\\d:\\d\\d)");

    /** The {@linkplain #hasShape shape} of the usual timestamp. Every line has one, and a pattern is slow. */
    private static final String COMPLETE = "0000-00-00T00:00:00";

    private static final List<String> OFFSETS = List.of("Z", "+00:00", "+0000");
    private static final int DATE_LENGTH = COMPLETE.indexOf('T') + 1;
    private static final int NANO_DIGITS = 9;

    private final Matcher zap = ZAP_FIELD.matcher("");
    private final Matcher leading = LEADING.matcher("");

    /** The date of the previous line. At first, it is such that a date without a year falls into the past year. */
    private LocalDate recent = LocalDate.now(ZoneOffset.UTC).minusDays(180);

    private boolean knowsYear;
    private boolean guessed;

    /** A timestamp, and the indices at which it starts and ends in its text. */
    public record Located(Instant instant, int start, int end) {}

    /** Returns the first timestamp with a complete date. One without an offset is read in this machine's time zone. */
    public static Optional<Located> firstIn(String text) {
        int firstColon = COMPLETE.indexOf(':');
        int colon = text.indexOf(':', firstColon);
        while (colon >= 0 && !hasShape(text, colon - firstColon, COMPLETE)) {
            colon = text.indexOf(':', colon + 1);
        }
        if (colon < 0) {
            return Optional.empty();
        }
        int start = colon - firstColon;
        try {
            return Optional.of(
                    locate(text, start, start + DATE_LENGTH, statedDate(text, start, 4), ZoneId.systemDefault()));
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
        if (line.length() < 20 && EPOCH.matcher(line).matches()) {
            return Optional.of(Instant.ofEpochMilli(Long.parseLong(line.substring(0, 13))));
        }
        int field = line.indexOf("\"ts");
        boolean hasField = field >= 0 && zap.reset(line).find(field);
        if (hasField && zap.start(1) >= 0) {
            return Optional.of(Instant.ofEpochMilli(Math.round(Double.parseDouble(zap.group(1)) * 1000)));
        }
        int start = hasField ? zap.end() : 0;
        boolean complete = hasShape(line, start, COMPLETE);
        if (!complete && !leading.reset(line).region(start, line.length()).lookingAt()) {
            return Optional.empty();
        }
        try {
            knowsYear |= complete || leading.start("year") >= 0;
            recent = complete ? statedDate(line, start, 4) : leadingDate(line);
            guessed = !knowsYear;
            Located found = locate(line, start, complete ? start + DATE_LENGTH : leading.end(), recent, ZoneOffset.UTC);
            // In an earlier year, the clock was not set yet.
            return recent.getYear() > 2000 ? Optional.of(found.instant) : Optional.empty();
        } catch (DateTimeException notATimestamp) {
            return Optional.empty();
        }
    }

    private LocalDate leadingDate(String line) {
        int year = leading.start("year");
        if (year >= 0) {
            return statedDate(line, year, leading.end("year") - year);
        }
        String month = leading.group("monthName");
        if (month == null) {
            return recent;
        }
        MonthDay day = MonthDay.of(MONTHS.indexOf(month) + 1, Integer.parseInt(leading.group("syslogDay")));
        if (day.getMonth() == recent.getMonth()) {
            return day.atYear(recent.getYear());
        }
        return Stream.of(-1, 0, 1)
                .map(years -> day.atYear(recent.getYear() + years))
                .min(Comparator.comparing(date -> Math.abs(date.toEpochDay() - recent.toEpochDay())))
                .orElseThrow();
    }

    private static LocalDate statedDate(String text, int start, int yearDigits) {
        int month = start + yearDigits + 1;
        return LocalDate.of(
                number(text, start, yearDigits) + (yearDigits == 2 ? 2000 : 0),
                number(text, month, 2),
                number(text, month + 3, 2));
    }

    /** Reads the time of day at index {@code time}, and the fraction and the offset that may follow it. */
    private static Located locate(String text, int start, int time, LocalDate date, ZoneId defaultZone) {
        int end = time + "00:00:00".length();
        int nanos = 0;
        if (hasShape(text, end, ".0")) {
            end++;
            for (int place = 0; place < NANO_DIGITS; place++) {
                nanos = 10 * nanos + (end < text.length() && isDigit(text.charAt(end)) ? text.charAt(end++) - '0' : 0);
            }
        }
        LocalTime local =
                LocalTime.of(number(text, time, 2), number(text, time + 3, 2), number(text, time + 6, 2), nanos);
        for (String shape : OFFSETS) {
            if (hasShape(text, end, shape)) {
                ZoneOffset offset = ZoneOffset.of(text.substring(end, end + shape.length()));
                return new Located(date.atTime(local).toInstant(offset), start, end + shape.length());
            }
        }
        return new Located(date.atTime(local).atZone(defaultZone).toInstant(), start, end);
    }

    /** Compares the text at an index with an example, whose digits and separators stand for all of their kind. */
    private static boolean hasShape(String text, int start, String shape) {
        if (start + shape.length() > text.length()) {
            return false;
        }
        for (int i = 0; i < shape.length(); i++) {
            char c = text.charAt(start + i);
            boolean fits = switch (shape.charAt(i)) {
                case '0' -> isDigit(c);
                case '-' -> c == '-' || c == '/';
                case 'T' -> c == 'T' || c == ' ';
                case '.' -> c == '.' || c == ',';
                case '+' -> c == '+' || c == '-';
                default -> c == shape.charAt(i);
            };
            if (!fits) {
                return false;
            }
        }
        return true;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static int number(String text, int start, int digits) {
        int number = 0;
        for (int i = start; i < start + digits; i++) {
            number = 10 * number + text.charAt(i) - '0';
        }
        return number;
    }
}
