package io.schism.api.bugs;

import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.results.RunInfo;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The conditions that identify a known bug in a run. Immutable.
 *
 * @param symptom what a violation must show, unless it is one of the deviations
 * @param settings the required settings, by their names in {@code run.json}; {@code workload} is one of them. A value
 *     may have alternatives, as in {@code linearizable or lease}.
 * @param releases the affected versions or release series, such as {@code 3.5}; empty for all
 * @param fixed the first fixed version of each release series, oldest first; empty if there is no fix
 * @param deviations the rules of Raft that the bug breaks, each with the evidence that the trace must show. What
 *     follows from them in the trace belongs to the bug too. If they decide an election or corrupt a log, so does every
 *     later violation in any checker, and a real-time run with such a violation is at best unknown.
 * @param ceiling how often and how long the bug may occur
 * @param failsLockStep whether lock-step reports the deviations, even in a release that is known to have them
 */
public record Signature(
        Symptom symptom,
        Map<String, String> settings,
        List<String> releases,
        List<String> fixed,
        Map<RaftRule, Circumstance> deviations,
        Ceiling ceiling,
        boolean failsLockStep) {
    public Signature {
        settings = Map.copyOf(settings);
        releases = List.copyOf(releases);
        fixed = List.copyOf(fixed);
        deviations = Collections.unmodifiableMap(new TreeMap<>(deviations));
    }

    /** Returns the signature of a bug that affects every version. */
    public static Signature of(Symptom symptom, Map<String, String> settings) {
        return new Signature(symptom, settings, List.of(), List.of(), Map.of(), Ceiling.UNMEASURED, false);
    }

    /** Returns the signature of a bug that shows only in the rules that it {@linkplain #deviates deviates} from. */
    public static Signature inProtocol(Map<String, String> settings) {
        return of(violation -> false, settings);
    }

    /** Restricts the bug to the versions or release series in which it has been observed, and to later {@code -SNAPSHOT} builds. */
    public Signature seenIn(String... versions) {
        return new Signature(symptom, settings, List.of(versions), fixed, deviations, ceiling, failsLockStep);
    }

    /** Restricts the bug to the versions before the given fixes, one per release series. */
    public Signature fixedIn(String... versions) {
        return new Signature(symptom, settings, releases, List.of(versions), deviations, ceiling, failsLockStep);
    }

    /** Adds rules of Raft that the bug breaks in one circumstance. */
    public Signature deviates(Circumstance circumstance, RaftRule... rules) {
        Map<RaftRule, Circumstance> all = new TreeMap<>(deviations);
        Stream.of(rules).forEach(rule -> all.put(rule, circumstance));
        return new Signature(symptom, settings, releases, fixed, all, ceiling, failsLockStep);
    }

    /** Limits the bug to what has been measured. */
    public Signature upTo(Ceiling measured) {
        return new Signature(symptom, settings, releases, fixed, deviations, measured, failsLockStep);
    }

    /**
     * Returns a copy whose deviations lock-step reports as violations instead of tolerating them. Use it for a bug that
     * can split the cluster or cause stale reads.
     */
    public Signature reportedInLockStep() {
        return new Signature(symptom, settings, releases, fixed, deviations, ceiling, true);
    }

    /** Returns whether a run had these settings. */
    public boolean matchesSettings(RunInfo run) {
        Map<String, String> actual = new HashMap<>(run.versions());
        actual.put("workload", run.workload());
        return matchesSettings(actual);
    }

    /** Returns whether each required setting has one of its values. */
    public boolean matchesSettings(Map<String, String> actual) {
        return settings.entrySet().stream()
                .allMatch(setting ->
                        Arrays.asList(setting.getValue().split(" or ", -1)).contains(actual.get(setting.getKey())));
    }

    /** Returns whether the version that a run tested is known to have the bug. */
    public boolean affects(RunInfo run) {
        return affects(version(run));
    }

    boolean affects(String version) {
        return (releases.isEmpty() || releases.stream().anyMatch(release -> includes(release, version)))
                && (fixed.isEmpty() || beforeFix(version));
    }

    /** A development build has the bugs of the releases before it, until a fix is recorded. */
    private static boolean includes(String release, String version) {
        return (version + ".").startsWith(release + ".")
                || (version.matches("\\d+\\.\\d+\\.\\d+-SNAPSHOT")
                        && release.matches("\\d+\\.\\d+\\.\\d+")
                        && Version.parse(version.replace("-SNAPSHOT", "")).compareTo(Version.parse(release)) >= 0);
    }

    private boolean beforeFix(String version) {
        if (!version.matches("\\d+\\.\\d+\\.\\d+.*")) {
            return false;
        }
        String series = version.replaceFirst("^(\\d+\\.\\d+\\.).*", "$1");
        String fix = fixed.stream()
                .filter(release -> release.startsWith(series))
                .findFirst()
                // If no fix is listed for this release series, compare with the newest fix: newer series include it,
                // and older ones never got it.
                .orElse(fixed.get(fixed.size() - 1));
        return Version.parse(version).compareTo(Version.parse(fix)) < 0;
    }

    /** Returns what a run tested, such as {@code ratis 3.3.0 with read=linearizable}. */
    public String describe(RunInfo run) {
        String required = settings.entrySet().stream()
                .map(setting ->
                        setting.getKey() + "=" + run.versions().getOrDefault(setting.getKey(), setting.getValue()))
                .sorted()
                .collect(Collectors.joining(", "));
        return run.system() + " " + version(run) + (required.isEmpty() ? "" : " with " + required);
    }

    private static String version(RunInfo run) {
        return run.versions().getOrDefault("version", "");
    }
}
