package io.schism.base.spi.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Formats numbers, durations and tables for messages and reports. Thread-safe. */
public final class Formats {
    private static final double MICRO = 1e3;
    private static final double MILLI = 1e6;
    private static final double SECOND = 1e9;
    private static final double MINUTE = 60 * SECOND;

    private Formats() {}

    /** Formats a number with thousands separators: {@code 6,214}. */
    public static String count(long number) {
        // String.format would load locale data, which is a noticeable part of checking a short history.
        StringBuilder digits = new StringBuilder(Long.toString(number));
        for (int at = digits.length() - 3; at > (number < 0 ? 1 : 0); at -= 3) {
            digits.insert(at, ',');
        }
        return digits.toString();
    }

    /** Formats a count and its noun, adding "s" for the plural: {@code 1 fault}, {@code 6,214 operations}. */
    public static String count(long number, String noun) {
        return count(number) + " " + noun + (number == 1 ? "" : "s");
    }

    /** Formats a count whose unit is given as a regular plural, such as {@code packets}. */
    public static String countOf(long number, String plural) {
        return count(number, plural.replaceFirst("s$", ""));
    }

    /** Formats a finite number with a fixed number of decimals, rounding half up: {@code 2.30}. */
    public static String decimal(double number, int decimals) {
        long unit = Math.powExact(10L, decimals);
        double scaled = number * unit;
        // Only a tie needs BigDecimal, which takes a tenth of the time of a short command to initialize.
        if (scaled >= 0 && scaled < 1e9 && Math.abs(scaled % 1 - 0.5) > 1e-6) {
            long rounded = Math.round(scaled);
            String fraction = Long.toString(unit + rounded % unit).substring(1);
            return rounded / unit + (decimals == 0 ? "" : "." + fraction);
        }
        return BigDecimal.valueOf(number)
                .setScale(decimals, RoundingMode.HALF_UP)
                .toPlainString();
    }

    /** Formats a duration with up to three significant digits: {@code 340 µs}, {@code 2.31 s}, {@code 4 min 7 s}. */
    public static String duration(long nanos) {
        if (nanos < MICRO) {
            return nanos + " ns";
        }
        if (nanos < MILLI) {
            return Math.round(nanos / MICRO) + " µs";
        }
        if (nanos < SECOND) {
            return digits(nanos / MILLI) + " ms";
        }
        if (nanos < 2 * MINUTE) {
            return digits(nanos / SECOND) + " s";
        }
        long seconds = Math.round(nanos / SECOND);
        if (nanos >= 120 * MINUTE) {
            return seconds / 3600 + " h " + seconds % 3600 / 60 + " min";
        }
        return seconds / 60 + " min " + seconds % 60 + " s";
    }

    /** Formats a duration given in milliseconds, or returns a dash for null. */
    public static String millis(@Nullable Double millis) {
        return millis == null ? "–" : duration(Math.round(millis * MILLI));
    }

    /** Formats a time since the start of the run: {@code 12.345 s}. */
    public static String timestamp(long nanos) {
        // Every operation in a message has a timestamp, and String.format is slow.
        return BigDecimal.valueOf(nanos, 9).setScale(3, RoundingMode.HALF_UP).toPlainString() + " s";
    }

    /** Formats a rate: {@code 205/s}, {@code 4.3/s}. */
    public static String rate(double perSecond) {
        return (perSecond < 10 ? String.format(Locale.ROOT, "%.1f", perSecond) : count(Math.round(perSecond))) + "/s";
    }

    /** Returns {@code " at 4.124 s"} for use in a message, or an empty string if the history has no timestamps. */
    public static String at(long nanos) {
        return TimeFormat.SECONDS.at(nanos);
    }

    /** Formats a size with three significant digits and a decimal unit: {@code 512 B}, {@code 1.50 GB}. */
    public static String bytes(long bytes) {
        int unit = Math.min(4, (Long.toString(Math.max(0, bytes)).length() - 1) / 3);
        return unit == 0 ? bytes + " B" : digits(bytes / Math.pow(1000, unit)) + " " + " kMGT".charAt(unit) + "B";
    }

    private static String digits(double amount) {
        int decimals = amount < 10 ? 2 : amount < 100 ? 1 : 0;
        return String.format(Locale.ROOT, "%." + decimals + "f", amount);
    }

    /** Formats a header line and one line per row, in aligned columns. Each function extracts a cell from a row. */
    public static <T> String table(List<String> headers, List<T> rows, List<Function<T, String>> columns) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(headers);
        rows.forEach(row ->
                lines.add(columns.stream().map(column -> column.apply(row)).toList()));
        StringBuilder text = new StringBuilder();
        for (List<String> line : lines) {
            StringBuilder written = new StringBuilder();
            for (int column = 0; column < line.size(); column++) {
                written.append(line.get(column))
                        .append(" "
                                .repeat(width(lines, column)
                                        + 2
                                        - line.get(column).length()));
            }
            text.append(written.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }

    private static int width(List<List<String>> lines, int column) {
        return lines.stream().mapToInt(line -> line.get(column).length()).max().orElse(0);
    }

    /**
     * Escapes one line of text for XML or HTML. Replaces the characters that XML forbids, which a system may return.
     */
    public static String xml(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replaceAll("\\p{C}", "?");
    }
}
