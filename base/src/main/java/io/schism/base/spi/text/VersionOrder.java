package io.schism.base.spi.text;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Orders versions such as {@code 3.7}, {@code v3.7.5} and {@code 3.8.0-rc.1}. Stateless. */
public final class VersionOrder {
    /**
     * The total order. Text without numbers, such as {@code main}, comes first. Versions with a word after their
     * numbers precede the release, in the order of that word and its number: {@code alpha}, {@code beta}, {@code rc.2},
     * {@code rc.10}, {@code SNAPSHOT}.
     */
    public static final Comparator<String> OLDEST_FIRST = Comparator.comparing(VersionOrder::numbers, Arrays::compare)
            .thenComparing(version -> stage(version).isEmpty())
            .thenComparing(VersionOrder::stage)
            .thenComparingInt(version -> Integer.parseInt("0" + part(version, 3)))
            .thenComparing(Comparator.naturalOrder());

    private static final Pattern VERSION =
            Pattern.compile("v?(\\d{1,9}(?:\\.\\d{1,9})+)(?:-([a-zA-Z]+)\\.?(\\d{0,9}))?");

    private VersionOrder() {}

    /** Returns whether a version starts with at least two numbers. */
    public static boolean isNumbered(String version) {
        return numbers(version).length > 0;
    }

    /** Returns whether the numbers of a version precede a release or series. One without numbers precedes none. */
    public static boolean isOlder(String version, String release) {
        return isNumbered(version) && compareNumbers(version, release) < 0;
    }

    /**
     * Compares only as many numbers as the release has, so that {@code 3.7.5} equals the series {@code 3.7}, and
     * {@code 3.8.0-rc.1} equals {@code 3.8.0}.
     */
    public static int compareNumbers(String version, String release) {
        int[] numbers = numbers(release);
        return Arrays.compare(Arrays.copyOf(numbers(version), numbers.length), numbers);
    }

    /** Returns whether two versions have the same major and minor number. */
    public static boolean inSameSeries(String version, String other) {
        return Arrays.equals(Arrays.copyOf(numbers(version), 2), Arrays.copyOf(numbers(other), 2));
    }

    private static int[] numbers(String version) {
        return Arrays.stream(part(version, 1).split("\\."))
                .filter(number -> !number.isEmpty())
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    private static String stage(String version) {
        return part(version, 2).toLowerCase(Locale.ROOT);
    }

    private static String part(String version, int group) {
        Matcher matcher = VERSION.matcher(version);
        return matcher.lookingAt() && matcher.group(group) != null ? matcher.group(group) : "";
    }
}
