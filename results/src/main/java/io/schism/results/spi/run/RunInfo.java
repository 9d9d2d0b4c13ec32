package io.schism.results.spi.run;

import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a run, which its directory stores in {@code test.yaml} and {@code run.json}. Immutable.
 *
 * @param workload the workload name, such as {@code register}
 * @param system the system under test, such as {@code ratis} or {@code etcd}
 * @param environment the environment, such as {@code local} or {@code docker}
 * @param nodes the node names, in the order in which processes are assigned to them
 * @param concurrency the number of client threads, or 0 if unknown; thread {@code i} uses node {@code i mod nodes}
 * @param seed the seed of all randomness in the run
 * @param started the wall-clock start time; the epoch if {@code run.json} lacks it
 * @param origin the wall-clock time at which the run's clock was zero, which is when the cluster became ready; null
 *     before that
 * @param ended the end time, or null if the run is in progress or crashed
 * @param commandLine the command that repeats the run, split into arguments
 * @param configuration all settings as JSON values, in a stable order
 * @param versions the version of each component by name, in a stable order
 * @param unpinnedClients whether the clients choose the node of each request themselves
 */
public record RunInfo(
        String workload,
        String system,
        String environment,
        List<String> nodes,
        int concurrency,
        long seed,
        Instant started,
        @Nullable Instant origin,
        @Nullable Instant ended,
        List<String> commandLine,
        Map<String, @Nullable Object> configuration,
        Map<String, String> versions,
        boolean unpinnedClients) {
    /** The {@link #environment} of a run {@linkplain #inLockStep in lock-step}. */
    public static final String LOCK_STEP = "lock-step";

    /** The {@link #workload} of a run whose only clients are the user's own. */
    public static final String NO_WORKLOAD = "none";

    /** The key of the {@link #testName} in the {@link #configuration}. */
    public static final String TEST_NAME = "test-name";

    /** The key in {@link #configuration} of the consistency models that the run checked, if not the default one. */
    public static final String CONSISTENCY = "consistency";

    /**
     * The key in {@link #configuration} of the number of client operations in the history, for a run that has no
     * statistics.
     */
    public static final String HISTORY_LINES = "history-lines";

    /** The key in {@link #versions} of the Raft library that was recognized in a product, named as a system is. */
    public static final String RAFT_LIBRARY = "raft-library";

    /** The key of the {@link #plugin} in the {@link #configuration}. */
    public static final String PLUGIN = "plugin";

    private static final String IMPLIED = "implied";

    public RunInfo {
        nodes = List.copyOf(nodes);
        if (concurrency < 0) {
            throw new IllegalArgumentException("concurrency (" + concurrency + ") must not be negative");
        }
        commandLine = Secrets.sealCommand(commandLine);
        configuration = Collections.unmodifiableMap(new LinkedHashMap<>(configuration));
        versions = Collections.unmodifiableMap(Secrets.seal(versions));
    }

    /** Creates the parameters of a run whose clients do not choose their nodes. */
    public RunInfo(
            String workload,
            String system,
            String environment,
            List<String> nodes,
            int concurrency,
            long seed,
            Instant started,
            @Nullable Instant origin,
            @Nullable Instant ended,
            List<String> commandLine,
            Map<String, @Nullable Object> configuration,
            Map<String, String> versions) {
        this(
                workload,
                system,
                environment,
                nodes,
                concurrency,
                seed,
                started,
                origin,
                ended,
                commandLine,
                configuration,
                versions,
                false);
    }

    /**
     * Returns the {@code configuration} of a run as a new, mutable map.
     *
     * @param implied the settings, image and services that Schism has chosen, which do not identify the target
     */
    public static Map<String, @Nullable Object> configurationOf(TestSpec effective, TestSpec implied) {
        TestSpec all = effective.overriddenBy(implied).only(TestKey::isOption);
        if (all.inlinePlan().isPresent()) {
            all = all.withPlan(new FaultPlan.Reference(TestFile.NAME));
        }
        Map<String, @Nullable Object> configuration = new LinkedHashMap<>(all.toMap());
        if (!implied.equals(TestSpec.EMPTY)) {
            configuration.put(IMPLIED, implied.toMap());
        }
        return configuration;
    }

    /**
     * Returns the test with the defaults that applied, but without the settings, image and services that Schism has
     * chosen.
     *
     * @throws IllegalArgumentException if the configuration is damaged
     */
    public TestSpec test() {
        TestSpec all = TestSpec.fromMap(configuration);
        return configuration.get(IMPLIED) instanceof Map<?, ?> implied
                ? all.differenceFrom(TestSpec.fromMap(implied))
                : all;
    }

    /** Returns whether the test lists its faults itself, so that only its file describes it completely. */
    public boolean hasInlinePlan() {
        return TestFile.NAME.equals(configuration.get(TestKey.PLAN.name()));
    }

    /** Returns the name that the user's code gave the test, such as {@code LockTest.survivesPause}. */
    public Optional<String> testName() {
        return Optional.ofNullable(configuration.get(TEST_NAME)).map(String::valueOf);
    }

    /** Returns the value of {@code --plugin}, for commands that are printed. Never load it. */
    public Optional<String> plugin() {
        return Optional.ofNullable(configuration.get(PLUGIN)).map(String::valueOf);
    }

    /** Returns what ran on the system: the workload or, without one, the named test. */
    public String subject() {
        return workload.equals(NO_WORKLOAD) ? testName().orElse(workload) : workload;
    }

    /** Returns a copy with the given end time. */
    public RunInfo endedAt(Instant end) {
        return copy(origin, end, commandLine, configuration, versions);
    }

    /** Returns a copy with the given wall-clock origin. */
    public RunInfo withOrigin(Instant zero) {
        return copy(zero, ended, commandLine, configuration, versions);
    }

    /** Returns a copy that states how long its history is, so that a shorter one is known to be damaged. */
    public RunInfo withLengthOf(History history) {
        Map<String, @Nullable Object> options = new LinkedHashMap<>(configuration);
        options.put(
                HISTORY_LINES,
                history.operations().stream().filter(Operation::ofClient).count());
        return copy(origin, ended, commandLine, options, versions);
    }

    /** Returns a copy with other versions. */
    public RunInfo withVersions(Map<String, String> others) {
        return copy(origin, ended, commandLine, configuration, others);
    }

    /** Returns a copy that another command repeats, with that command's configuration. */
    public RunInfo repeatedBy(List<String> command, Map<String, @Nullable Object> options) {
        return copy(origin, ended, command, options, versions);
    }

    private RunInfo copy(
            @Nullable Instant origin,
            @Nullable Instant ended,
            List<String> commandLine,
            Map<String, @Nullable Object> configuration,
            Map<String, String> versions) {
        return new RunInfo(
                workload,
                system,
                environment,
                nodes,
                concurrency,
                seed,
                started,
                origin,
                ended,
                commandLine,
                configuration,
                versions,
                unpinnedClients);
    }

    /** Returns the version of the system under test; empty if it is unknown. */
    public String softwareVersion() {
        return versions.getOrDefault("version", "");
    }

    /** Returns the name and, if known, the version of the system under test: {@code Apache Ratis 3.3.0}. */
    public String software() {
        return (versions.getOrDefault("software", system) + " " + softwareVersion()).strip();
    }

    /**
     * Returns the {@link #software} with the start of its digest, if that is known: {@code etcd 3.7.5 (sha256
     * 1f0c93ab77d2)}.
     */
    public String build() {
        String digest = versions.getOrDefault("sha256", "");
        return software()
                + (digest.isEmpty() ? "" : " (sha256 " + digest.substring(0, Math.min(12, digest.length())) + ")");
    }

    /** Returns the settings passed with {@code --set} as sorted {@code NAME=VALUE} pairs, separated by commas. */
    public String describeSettings() {
        return settings().entrySet().stream().map(String::valueOf).sorted().collect(Collectors.joining(", "));
    }

    /** Returns the settings passed with {@code --set}. */
    public Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>();
        if (configuration.get("set") instanceof Map<?, ?> set) {
            set.forEach((name, value) -> settings.put(String.valueOf(name), String.valueOf(value)));
        }
        return settings;
    }

    /**
     * Returns whether the run is a lock-step episode. Its times count steps, and its faults are steps of a schedule, so
     * durations, rates and the list of faults say nothing about it.
     */
    public boolean inLockStep() {
        return environment.equals(LOCK_STEP);
    }

    /** Returns how the run's times read in text. */
    public TimeFormat timeFormat() {
        return inLockStep() ? TimeFormat.STEPS : TimeFormat.SECONDS;
    }

    /** Returns whether each client is pinned to one node, so that responses can be attributed to nodes. */
    public boolean hasPinnedClients() {
        return concurrency > 0 && !nodes.isEmpty() && !unpinnedClients;
    }

    /** Returns the node that a client process is pinned to, or an empty string if unknown. */
    public String nodeOf(int process) {
        if (process < 0 || !hasPinnedClients()) {
            return "";
        }
        return nodes.get(process % concurrency % nodes.size());
    }

    /** Returns the node that got a request, or an empty string if unknown. In lock-step, each request names its node. */
    public String nodeOf(Operation invocation) {
        return inLockStep() ? Objects.requireNonNullElse(invocation.node(), "") : nodeOf(invocation.process());
    }
}
