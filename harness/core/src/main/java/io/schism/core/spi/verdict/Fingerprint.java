package io.schism.core.spi.verdict;

import io.schism.results.Failure;
import io.schism.results.RunInfo;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Identifies a kind of failure across runs, campaigns and machines. Users commit fingerprints to their baselines, so
 * the computation must never change.
 */
public final class Fingerprint {
    private static final int BYTES = 4;

    private Fingerprint() {}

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

    /** Returns what a fingerprint covers, such as {@code replay: lost-write on ratis 3.3, local}. */
    public static String describe(String target, Failure failure) {
        return failure.name() + " on " + series(target);
    }

    /**
     * Returns the name of a target, such as {@code ratis 3.3.0 read=stale, local}.
     *
     * @param binary the value of {@code --binary}; a path is included, because two builds may have the same version
     * @param settings the values of {@code --set}
     */
    public static String target(
            String system, String version, Optional<String> binary, Map<String, String> settings, String environment) {
        StringBuilder name = new StringBuilder((system + " " + version).strip());
        binary.filter(value -> value.contains("/"))
                .ifPresent(path -> name.append(' ').append(path));
        new TreeMap<>(settings)
                .forEach(
                        (key, value) -> name.append(' ').append(key).append('=').append(value));
        return name + ", " + environment;
    }

    /**
     * Returns the name that a campaign gives to the target of this run.
     *
     * @param selfChecks the settings that a campaign adds to some runs of a target, which are not part of its name
     */
    public static String target(RunInfo run, Map<String, String> selfChecks) {
        Map<String, String> settings = new TreeMap<>(run.settings());
        settings.entrySet().removeAll(selfChecks.entrySet());
        return target(
                run.system(),
                run.versions().getOrDefault("version", ""),
                Optional.ofNullable(run.configuration().get("binary")).map(String::valueOf),
                settings,
                environment(
                        run.environment(),
                        Optional.ofNullable(run.configuration().get("compose")).map(String::valueOf),
                        Optional.ofNullable(run.configuration().get("image")).map(String::valueOf)));
    }

    /** Returns the environment in a target's name, with its Compose file or its image, whose tag changes with upgrades. */
    public static String environment(String name, Optional<String> compose, Optional<String> image) {
        return name
                + compose.map(file -> " "
                                + Path.of("")
                                        .toAbsolutePath()
                                        .relativize(
                                                Path.of(file).toAbsolutePath().normalize()))
                        .or(() -> image.map(reference -> " " + reference.replaceFirst("[:@][^/]*$", "")))
                        .orElse("");
    }

    /** Returns the name of a target without its patch version, which changes with every upgrade, or a canary's shard. */
    public static String series(String target) {
        return target.replaceFirst("^(\\S+ \\d+\\.\\d+)\\.\\d[^\\s,]*", "$1").replaceFirst("^(canary, [^,]*),.*", "$1");
    }
}
