package io.schism.core.spi.verdict;

import io.schism.api.spi.system.Settings;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.base.spi.cache.BoundedCache;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.Anomaly;
import io.schism.nemesis.plan.Parameter;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.Expectation;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Identifies a bug across runs, campaigns and machines, by the guarantee that it violates, its cause if that is known,
 * and the target. Users commit fingerprints to their baselines, so the computation must never change.
 */
public final class Fingerprint {
    private static final int DIGITS = 8;
    private static final Pattern PATCH_VERSION = Pattern.compile("^(\\S+ \\d+\\.\\d+)\\.\\d[^\\s,]*");
    private static final Pattern NODE_COUNT = Pattern.compile(", \\d+ nodes?$");

    // A campaign decides all of its runs again whenever a trial adds evidence.
    private static final BoundedCache<String, String> IDS = new BoundedCache<>();
    private static final BoundedCache<String, String> COVERED_TARGETS = new BoundedCache<>();

    private Fingerprint() {}

    /**
     * Groups the failures of one run by id, in order of first occurrence. The anomalies that follow from another,
     * such as diverged replicas or a lease that has expired early, have the id of that failure and follow it in its
     * list.
     *
     * @param failures the failures in {@linkplain Failure#chronological chronological} order
     */
    public static Map<String, List<Failure>> group(String target, List<Failure> failures) {
        Optional<Failure> divergence = failures.stream()
                .filter(failure -> failure.bug().isEmpty() && failure.anomaly().isDivergence())
                .findFirst();
        Map<String, List<Failure>> groups = new LinkedHashMap<>();
        for (int i = 0; i < failures.size(); i++) {
            Failure failure = failures.get(i);
            List<Failure> earlier = failures.subList(0, i);
            Failure root = divergence
                    .filter(found ->
                            failure.bug().isEmpty() && failure.anomaly().mayFollow(found.anomaly()))
                    .or(() -> earlier.stream()
                            .filter(cause -> explainsLater(cause, failure))
                            .findFirst())
                    .orElse(failure);
            List<Failure> group = groups.computeIfAbsent(of(target, root), id -> new ArrayList<>());
            group.add(divergence.equals(Optional.of(failure)) ? 0 : group.size(), failure);
        }
        return groups;
    }

    /** A checker that has seen replicas diverge has no single state to compare the later responses with. */
    private static boolean explainsLater(Failure cause, Failure later) {
        return cause.bug().isEmpty()
                && later.bug().isEmpty()
                && cause.checker().equals(later.checker())
                && (cause.anomaly().isDivergence() || later.anomaly().mayFollow(cause.anomaly()));
    }

    /** Returns the guarantee that a failure violates, such as {@code durability}, or else its checker and anomaly. */
    public static String guarantee(Failure failure) {
        return failure.anomaly().guarantee().orElseGet(failure::name);
    }

    /**
     * Returns what trials compare of a decision: its id and, for a known bug, the guarantee. That the reference breaks
     * a rule of Raft because of a bug does not make a stale read old that looks like the same bug.
     */
    public static String compared(String id, Failure failure) {
        return failure.bug().isEmpty() ? id : id + " as " + guarantee(failure);
    }

    /** Returns whether a failure is the one that a reproducer expects. */
    public static boolean meets(Expectation expected, Failure failure) {
        // An anomaly stands for its guarantee, because one bug shows as different anomalies from run to run.
        String guarantee = Anomaly.of(expected.guarantee()).guarantee().orElse(expected.guarantee());
        String bug = expected.bug();
        if (!bug.isEmpty() && !failure.bug().isEmpty() && !failure.bug().equals(bug)) {
            return false;
        }
        if (guarantee.isEmpty()) {
            return true;
        }
        // Only a recording, which describes its violation, says that no known bug explained it.
        boolean recordedAsNew = bug.isEmpty() && !expected.violation().isEmpty();
        return (guarantee(failure).equals(guarantee)
                        || failure.anomaly().id().equals(guarantee)
                        || (failure.checker() + ": " + failure.anomaly()).equals(guarantee)
                        || failure.anomaly()
                                .systemFailure()
                                .filter(kind -> kind.id().equals(guarantee))
                                .isPresent())
                && (!recordedAsNew || failure.bug().isEmpty());
    }

    /** Returns what tells bugs with the same guarantee apart, in parentheses; empty if nothing does. */
    private static String cause(Failure failure) {
        Cause.Rule rule = failure.cause();
        Optional<String> variant = rule != null && rule.impliesStaleRead()
                ? Anomaly.STALE_READ.variant()
                : failure.qualifier().or(failure.anomaly()::variant);
        return variant.map(id -> " (" + id + ")").orElse("");
    }

    /**
     * Returns the name of the known bug that explains the failure, or else eight hex digits of a SHA-256 hash of its
     * {@linkplain #describe description}.
     *
     * @param target the name of the target, such as {@code ratis 3.3.0 read=stale, local}
     */
    public static String of(String target, Failure failure) {
        if (!failure.bug().isEmpty()) {
            return failure.bug();
        }
        return IDS.computeIfAbsent(describe(target, failure), description -> Sha256.ofText(description, DIGITS));
    }

    /** Returns what a fingerprint covers, such as {@code durability on ratis 3.3, local}. */
    public static String describe(String target, Failure failure) {
        if (failure.differsInResponse()) {
            return failure.anomaly().id();
        }
        return guarantee(failure) + cause(failure) + " on "
                + COVERED_TARGETS.computeIfAbsent(
                        target, name -> NODE_COUNT.matcher(series(name)).replaceFirst(""));
    }

    /** Returns the name of a target, such as {@code ratis 3.3.0 read=stale, local}. */
    public static String target(
            String system, String version, Optional<String> binary, Map<String, String> settings, String environment) {
        return software(system, version, binary, settings) + ", " + environment;
    }

    /**
     * Returns the name of a target without its environment.
     *
     * @param binary the value of {@code --binary}; a path becomes {@code custom}, because it may change with every
     *     build
     * @param settings the {@linkplain Settings#canonical canonical} values of {@code --set}
     */
    public static String software(
            String system, String version, Optional<String> binary, Map<String, String> settings) {
        StringBuilder name = new StringBuilder((system + " " + version).strip());
        binary.filter(value -> value.contains("/")).ifPresent(path -> name.append(" custom"));
        new TreeMap<>(settings)
                .forEach(
                        (key, value) -> name.append(' ').append(key).append('=').append(value.replace('\n', ' ')));
        return Secrets.anonymize(name.toString());
    }

    /**
     * Returns the value of {@code --target-name}, or else the name that a campaign gives to the target of this run.
     *
     * @param system the system under test; empty if it is not installed
     */
    public static String target(RunInfo run, Optional<DatabaseProvider> system) {
        return target(
                run,
                system.map(DatabaseProvider::parameters).orElse(List.of()),
                system.map(provider -> TestDefaults.of(provider).selfCheckSettings())
                        .orElse(Map.of()));
    }

    /** Leaves out the {@code selfChecks}, which a campaign adds to some runs of a target. */
    static String target(RunInfo run, List<Parameter<?>> declared, Map<String, String> selfChecks) {
        TestSpec test = run.test().differenceFrom(TestSpec.EMPTY.withSettings(selfChecks));
        return test.find(TestKey.TARGET_NAME)
                .orElseGet(() -> target(
                        run.system(),
                        run.versions().getOrDefault("version", ""),
                        test.find(TestKey.BINARY),
                        Settings.canonical(declared, test.get(TestKey.SET)),
                        environment(run.environment(), test.find(TestKey.COMPOSE), test.find(TestKey.IMAGE))));
    }

    /**
     * Returns the environment in a target's name, with its Compose file or its image. The file's directory differs
     * between machines and the image's tag changes with upgrades, so both are left out.
     */
    public static String environment(String name, Optional<String> compose, Optional<String> image) {
        return name
                + compose.map(file -> " " + Path.of(file).getFileName())
                        .or(() -> image.map(reference -> " " + reference.replaceFirst("[:@][^/]*$", "")))
                        .orElse("");
    }

    /**
     * Returns the name of a target without its patch version, which changes with every upgrade.
     */
    public static String series(String target) {
        return PATCH_VERSION.matcher(target).replaceFirst("$1");
    }
}
