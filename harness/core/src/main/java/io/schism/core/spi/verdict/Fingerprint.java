package io.schism.core.spi.verdict;

import io.schism.results.Failure;
import io.schism.results.RunInfo;
import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a bug across runs, campaigns and machines, by the guarantee that it violates, its cause if that is known,
 * and the target. Users commit fingerprints to their baselines, so the computation must never change.
 */
public final class Fingerprint {
    private static final int BYTES = 4;

    private static final String DIVERGENCE = "replica-agreement";
    private static final String STALE_READ = "stale-read";

    /** The anomalies by which the checkers of other workloads report a {@value #STALE_READ}. */
    private static final Set<String> STALE_READS =
            Set.of("stale", "nonlinearizable/stale-leader", "nonlinearizable/local-read");

    /** The anomalies by guarantee. Any other anomaly stands for itself. */
    private static final Map<String, Set<String>> GUARANTEES = Map.of(
            DIVERGENCE,
            Set.of("replicas-diverged", "watches-diverged"),
            "linearizability",
            Set.of("nonlinearizable", STALE_READ, "write-out-of-order"),
            "durability",
            Set.of("lost-write", "revision-used-twice", "revision-reused", "lost"),
            "responses-match-state",
            Set.of("wrong-response", "wrong-list"),
            "watch-events",
            Set.of("missed-events", "missing-event", "events-out-of-order", "wrong-event"));

    /** The anomalies that are also a cause, because other bugs produce them than the rest of their guarantee. */
    private static final Set<String> CAUSES =
            Set.of(STALE_READ, "write-out-of-order", "wrong-list", "events-out-of-order", "wrong-event");

    /** The other anomalies of a node's stored state, which clients may observe before the divergence that caused them. */
    private static final Set<String> AFTER_DIVERGENCE = Set.of(
            "write-applied-twice",
            "failed-write-applied",
            "unexpected-write",
            "torn-write",
            "corruption-alarm",
            "compacted-revision-served",
            "key-survived-revocation",
            "revoked-lease-accepted",
            "lock-owner-gone");

    /** Maps an anomaly to those that the same misbehavior can then show. */
    private static final Map<String, Set<String>> CONSEQUENCES = Map.of(
            "lease-expired-early",
            Set.of("lease-granted-twice", "lock-held-twice"),
            STALE_READ,
            Set.of("compacted-revision-served"));

    /** Matches Adya's phenomena, such as {@code G1c} and {@code G-single-realtime}. */
    private static final Pattern ISOLATION = Pattern.compile("G[-\\d].*");

    /** Splits an anomaly such as {@code nonlinearizable/power-loss}, but not the signature of a crash. */
    private static final Pattern WITH_CAUSE = Pattern.compile("([\\w-]+)/([\\w-]+)");

    private Fingerprint() {}

    /**
     * Groups the failures of one run by id, in order of first occurrence. The anomalies that follow from another,
     * such as diverged replicas or a lease that has expired early, have the id of that failure and follow it in its list.
     *
     * @param failures the failures in {@linkplain Failure#chronological chronological} order
     */
    public static Map<String, List<Failure>> group(String target, List<Failure> failures) {
        Optional<Failure> divergence = failures.stream()
                .filter(failure -> failure.bug().isEmpty() && guarantee(failure).equals(DIVERGENCE))
                .findFirst();
        Map<String, List<Failure>> groups = new LinkedHashMap<>();
        for (int i = 0; i < failures.size(); i++) {
            Failure failure = failures.get(i);
            List<Failure> earlier = failures.subList(0, i);
            Failure root = divergence
                    .filter(found -> followsFromDivergence(failure))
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
                && (guarantee(cause).equals(DIVERGENCE)
                        || CONSEQUENCES.getOrDefault(cause.anomaly(), Set.of()).contains(later.anomaly()));
    }

    private static boolean followsFromDivergence(Failure failure) {
        return failure.bug().isEmpty()
                && (GUARANTEES.containsKey(guarantee(failure)) || AFTER_DIVERGENCE.contains(failure.anomaly()));
    }

    /** Returns the guarantee that a failure violates, such as {@code durability}, or else its checker and anomaly. */
    public static String guarantee(Failure failure) {
        Matcher parts = WITH_CAUSE.matcher(anomaly(failure));
        String anomaly = parts.matches() ? parts.group(1) : anomaly(failure);
        if (ISOLATION.matcher(anomaly).matches()) {
            return "isolation";
        }
        return GUARANTEES.entrySet().stream()
                .filter(guarantee -> guarantee.getValue().contains(anomaly))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(failure.name());
    }

    /** Returns what tells bugs with the same guarantee apart, in parentheses; empty if nothing does. */
    private static String cause(Failure failure) {
        String anomaly = anomaly(failure);
        if (CAUSES.contains(anomaly) || ISOLATION.matcher(anomaly).matches()) {
            return " (" + anomaly + ")";
        }
        Matcher parts = WITH_CAUSE.matcher(anomaly);
        return parts.matches() ? " (" + parts.group(2) + ")" : "";
    }

    private static String anomaly(Failure failure) {
        return STALE_READS.contains(failure.anomaly()) ? STALE_READ : failure.anomaly();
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
        try {
            byte[] text = describe(target, failure).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text), 0, BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns what a fingerprint covers, such as {@code durability on ratis 3.3, local}. */
    public static String describe(String target, Failure failure) {
        return guarantee(failure) + cause(failure) + " on " + series(target).replaceFirst(", \\d+ nodes?$", "");
    }

    /**
     * Returns the name of a target, such as {@code ratis 3.3.0 read=stale, local}.
     *
     * @param binary the value of {@code --binary}; a path becomes {@code custom}, because it may change with every build
     * @param settings the values of {@code --set}
     */
    public static String target(
            String system, String version, Optional<String> binary, Map<String, String> settings, String environment) {
        StringBuilder name = new StringBuilder((system + " " + version).strip());
        binary.filter(value -> value.contains("/")).ifPresent(path -> name.append(" custom"));
        new TreeMap<>(settings)
                .forEach(
                        (key, value) -> name.append(' ').append(key).append('=').append(value.replace('\n', ' ')));
        return name + ", " + environment;
    }

    /**
     * Returns the value of {@code --target-name}, or else the name that a campaign gives to the target of this run.
     *
     * @param selfChecks the settings that a campaign adds to some runs of a target, which are not part of its name
     */
    public static String target(RunInfo run, Map<String, String> selfChecks) {
        TestSpec test = run.test().differenceFrom(TestSpec.EMPTY.withSettings(selfChecks));
        return test.find(TestKey.TARGET_NAME)
                .orElseGet(() -> target(
                        run.system(),
                        run.versions().getOrDefault("version", ""),
                        test.find(TestKey.BINARY),
                        test.get(TestKey.SET),
                        environment(run.environment(), test.find(TestKey.COMPOSE), test.find(TestKey.IMAGE))));
    }

    /**
     * Returns the environment in a target's name, with its Compose file or its image. The file's directory differs between
     * machines and the image's tag changes with upgrades, so both are left out.
     */
    public static String environment(String name, Optional<String> compose, Optional<String> image) {
        return name
                + compose.map(file -> " " + Path.of(file).getFileName())
                        .or(() -> image.map(reference -> " " + reference.replaceFirst("[:@][^/]*$", "")))
                        .orElse("");
    }

    /** Returns the name of a target without its patch version, which changes with every upgrade, or a canary's shard. */
    public static String series(String target) {
        return target.replaceFirst("^(\\S+ \\d+\\.\\d+)\\.\\d[^\\s,]*", "$1").replaceFirst("^(canary, [^,]*),.*", "$1");
    }
}
