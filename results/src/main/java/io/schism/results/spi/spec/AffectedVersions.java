package io.schism.results.spi.spec;

import io.schism.base.spi.text.VersionOrder;
import java.util.List;
import java.util.Optional;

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
    public AffectedVersions {
        seen = List.copyOf(seen);
        fixed = List.copyOf(fixed);
    }

    /** Returns whether a version is known or presumed to have the bug. */
    public boolean includes(String version) {
        boolean listed = seen.isEmpty() || seen.stream().anyMatch(release -> (version + ".").startsWith(release + "."));
        if (!VersionOrder.isNumbered(version)) {
            return listed && fixed.isEmpty();
        }
        return (listed || numbered().stream().anyMatch(release -> VersionOrder.compareNumbers(version, release) >= 0))
                && !hasFix(version);
    }

    /** Returns the newest release in which an unfixed bug was seen, if the version is newer still. */
    public Optional<String> knownUpTo(String version) {
        return numbered().stream()
                .max(VersionOrder.OLDEST_FIRST)
                .filter(newest -> fixed.isEmpty() && VersionOrder.compareNumbers(version, newest) > 0);
    }

    /** Returns the oldest fixed release that is newer than a version. */
    public Optional<String> firstFixAfter(String version) {
        return fixed.stream().filter(fix -> VersionOrder.isOlder(version, fix)).min(VersionOrder.OLDEST_FIRST);
    }

    /** Returns text such as {@code 3.5 to 3.7.5} or {@code before 3.4.31, 3.5.13}; empty if all are affected. */
    public String describe() {
        List<String> numbered = numbered();
        String range = numbered.size() > 1 && numbered.size() == seen.size()
                ? numbered.get(0) + " to " + numbered.getLast()
                : String.join(", ", seen);
        return (range + (fixed.isEmpty() ? "" : " before " + String.join(", ", fixed))).strip();
    }

    /** A series without a fix of its own has the fix if it is newer than all that got one, and otherwise lacks it. */
    private boolean hasFix(String version) {
        return fixed.stream()
                .filter(fix -> VersionOrder.inSameSeries(fix, version))
                .findFirst()
                .or(() -> fixed.stream().max(VersionOrder.OLDEST_FIRST))
                .filter(fix -> VersionOrder.compareNumbers(version, fix) >= 0)
                .isPresent();
    }

    private List<String> numbered() {
        return seen.stream()
                .filter(VersionOrder::isNumbered)
                .sorted(VersionOrder.OLDEST_FIRST)
                .toList();
    }
}
