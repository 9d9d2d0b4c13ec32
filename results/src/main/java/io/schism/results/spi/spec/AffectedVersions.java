package io.schism.results.spi.spec;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The versions that have a bug: all from the oldest in which it was seen, until its fix. Immutable.
 *
 * <p>Only the numbers of a version count, so {@code 3.8.0-rc.1}, {@code 3.8.0-SNAPSHOT} and {@code 3.8.0-acme.2} are
 * all {@code 3.8.0}. Such a build may have a fix that is listed for {@code 3.8.0} or for an older series, so it is
 * never considered affected by that bug. Text such as {@code main} has no order, and must be listed.
 *
 * @param seen the releases, or series such as {@code 3.7}, in which the bug was seen; empty if it was always there
 * @param fixed the first fixed release of each series; empty if there is no fix
 */
public record AffectedVersions(List<String> seen, List<String> fixed) {
    private static final Pattern NUMBERS = Pattern.compile("v?(\\d{1,9}(?:\\.\\d{1,9})+)");
    private static final Comparator<String> OLDEST_FIRST =
            Comparator.comparing(AffectedVersions::numbers, Arrays::compare);

    /** The major and the minor number identify a series. */
    private static final int SERIES_LENGTH = 2;

    public AffectedVersions {
        seen = List.copyOf(seen);
        fixed = List.copyOf(fixed);
    }

    /** Returns whether a version precedes a release or series. One without numbers precedes none. */
    public static boolean isOlder(String version, String release) {
        return numbers(version).length > 0 && compare(version, release) < 0;
    }

    /** Returns whether a version is known or presumed to have the bug. */
    public boolean includes(String version) {
        boolean listed = seen.isEmpty() || seen.stream().anyMatch(release -> (version + ".").startsWith(release + "."));
        if (numbers(version).length == 0) {
            return listed && fixed.isEmpty();
        }
        return (listed || numbered().stream().anyMatch(release -> compare(version, release) >= 0)) && !hasFix(version);
    }

    /** Returns the newest release in which an unfixed bug was seen, if the version is newer still. */
    public Optional<String> knownUpTo(String version) {
        return numbered().stream().max(OLDEST_FIRST).filter(newest -> fixed.isEmpty() && compare(version, newest) > 0);
    }

    /** Returns the oldest fixed release that is newer than a version. */
    public Optional<String> firstFixAfter(String version) {
        return fixed.stream().filter(fix -> isOlder(version, fix)).min(OLDEST_FIRST);
    }

    /** Returns text such as {@code 3.5 to 3.7.5} or {@code before 3.4.31, 3.5.13}; empty if all are affected. */
    public String describe() {
        List<String> numbered = numbered();
        String range = numbered.size() > 1 && numbered.size() == seen.size()
                ? numbered.get(0) + " to " + numbered.get(numbered.size() - 1)
                : String.join(", ", seen);
        return (range + (fixed.isEmpty() ? "" : " before " + String.join(", ", fixed))).strip();
    }

    /** A series without a fix of its own has the fix if it is newer than all that got one, and otherwise lacks it. */
    private boolean hasFix(String version) {
        return fixed.stream()
                .filter(fix -> Arrays.equals(numbers(fix, SERIES_LENGTH), numbers(version, SERIES_LENGTH)))
                .findFirst()
                .or(() -> fixed.stream().max(OLDEST_FIRST))
                .filter(fix -> compare(version, fix) >= 0)
                .isPresent();
    }

    private List<String> numbered() {
        return seen.stream()
                .filter(release -> numbers(release).length > 0)
                .sorted(OLDEST_FIRST)
                .toList();
    }

    /** Compares as many numbers as the listed release has, so that {@code 3.7.5} equals the series {@code 3.7}. */
    private static int compare(String version, String listed) {
        int[] numbers = numbers(listed);
        return Arrays.compare(numbers(version, numbers.length), numbers);
    }

    private static int[] numbers(String version, int length) {
        return Arrays.copyOf(numbers(version), length);
    }

    private static int[] numbers(String version) {
        Matcher matcher = NUMBERS.matcher(version);
        return matcher.lookingAt()
                ? Arrays.stream(matcher.group(1).split("\\."))
                        .mapToInt(Integer::parseInt)
                        .toArray()
                : new int[0];
    }
}
