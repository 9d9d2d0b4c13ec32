package io.schism.ratis.internal;

import io.schism.api.spi.system.Documented;
import io.schism.api.spi.system.VariedSettings;
import io.schism.api.system.Binaries;
import io.schism.api.system.BuildFiles;
import io.schism.api.system.Database;
import io.schism.api.system.Packaging;
import io.schism.api.system.SettingSpace;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.TestDefaults;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Tunable;
import io.schism.nemesis.plan.Parameter;
import io.schism.ratis.spi.cluster.RatisCluster;
import io.schism.ratis.spi.cluster.RatisSettings;
import io.schism.ratis.spi.cluster.StoreOnRatis;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.logtext.LogLine;
import io.schism.results.spi.run.NodeEvent;
import io.schism.workloads.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The {@code ratis} system: the built-in key-value store based on Apache Ratis. */
public final class RatisProvider
        implements StoreOnRatis, Tunable, Documented, TestDefaults, Binaries, LogFormat, VariedSettings {
    static final String SNAPSHOT_INSTALLED = "successfully install the entire snapshot";

    /** The thread and the logger, which precede each message and are often longer than it. */
    private static final Pattern LOG_SOURCE = Pattern.compile("\\[\\S+] (?:\\S+\\.)?(\\S+) - ");

    /** The name of the only Raft group, which Ratis appends to every node name. */
    private static final Pattern GROUP = Pattern.compile("@group-\\p{XDigit}{12}");

    @Override
    public LogLine parseLine(String text) {
        LogLine line = LogLine.ofText(text);
        Matcher source = LOG_SOURCE.matcher(line.message());
        String message = source.lookingAt()
                ? line.message().substring(source.end()) + "  logger=" + source.group(1)
                : line.message();
        return new LogLine(
                line.timestamp(), line.level(), GROUP.matcher(message).replaceAll(""));
    }

    @Override
    public TimeoutModel timeoutModel() {
        return new RatisTimeouts();
    }

    @Override
    public String name() {
        return "ratis";
    }

    @Override
    public boolean isDefaultSystem() {
        return true;
    }

    @Override
    public Set<Class<?>> defaultCapabilities() {
        return RatisSession.CAPABILITIES;
    }

    @Override
    public String summary() {
        return "A built-in replicated key-value store based on [Apache Ratis](https://ratis.apache.org). Each node is a"
                + " JVM; there is nothing to install.";
    }

    @Override
    public List<Parameter<?>> parameters() {
        return RatisSettings.ALL;
    }

    @Override
    public String notes() {
        return """
                ### Which version is tested

                Ratis 3.3.0 is bundled. `--binary DIRECTORY` tests [your own build](../how-to/test-your-build.md#test-a-build-of-ratis), and
                `--binary VERSION` another release.

                ### Known bugs of Ratis 3.3.0

                A run is occasionally *invalid* because of [`ratis-linearizable-reads`](bugs.md#ratis-linearizable-reads), which `--set read=logged` avoids.

                So that a run can find new bugs, the nodes work around lost entries and some [bugs](bugs.md) that disable a server.
                Your own servers may have them. `append=composed`, `bootstrap=per-node` and `snapshot-install=plain` turn the workarounds off.
                """;
    }

    @Override
    public List<String> deviations(Map<String, String> settings) {
        return RatisSettings.withoutWorkarounds(settings).isEmpty()
                ? List.of()
                : List.of("The nodes work around some Ratis bugs; see docs/reference/systems.md");
    }

    /** A {@code -SNAPSHOT} build is named after a future release, so the bundled release is taken as its base. */
    @Override
    public Optional<String> releaseOf(Optional<String> program) {
        String version = RatisBuild.find(program, line -> {}).version();
        return Optional.of(
                version.endsWith("-SNAPSHOT") ? RatisBuild.current().version() : version.replaceFirst("-.*", ""));
    }

    @Override
    public Optional<BuildFiles> filesOf(String program) {
        return RatisJars.filesOf(program);
    }

    @Override
    public Optional<String> commitOf(Optional<String> program) {
        return RatisBuild.find(program, line -> {}).commit();
    }

    @Override
    public Database create(SystemOptions options) {
        RatisModules.requireForClusters(RatisProvider.class.getClassLoader());
        NativeProperties.requireSnapshotTransfer(options.settings());
        return new RatisSystem(
                RatisSettings.of(options.settings()), RatisBuild.select(options.program(), options.progress()));
    }

    @Override
    public RatisCluster cluster(SystemOptions options) {
        RatisBuild build = RatisBuild.find(options.program(), options.progress());
        return new RatisSystem(RatisSettings.of(options.settings()), build);
    }

    @Override
    public Map<String, Object> declaredProperties() {
        return NativeProperties.defaults();
    }

    @Override
    public Optional<String> unsupportedReason(String program) {
        return RatisJars.unsupportedReason(program);
    }

    @Override
    public List<Packaging> packagings(List<String> programs, Consumer<String> progress) {
        return packagingsOf(programs, program -> RatisBuild.select(program, progress));
    }

    static List<Packaging> packagingsOf(List<String> programs, Function<Optional<String>, RatisBuild> builds) {
        return (programs.isEmpty()
                        ? Stream.of(Optional.<String>empty())
                        : programs.stream().map(Optional::of))
                .map(program -> Packaging.ofJava(builds.apply(program).classPath()))
                .toList();
    }

    @Override
    public Optional<NodeEvent.Kind> event(String line) {
        return line.contains(SNAPSHOT_INSTALLED) ? Optional.of(NodeEvent.Kind.SNAPSHOT_INSTALLED) : Optional.empty();
    }

    @Override
    public Optional<String> defaultWorkload(Map<String, String> settings) {
        return usesLibrary(settings) ? Optional.of("pipeline") : Optional.empty();
    }

    /** Uses three nodes to test the client, because they restart sooner than five. */
    @Override
    public int defaultNodeCount(Workload workload) {
        return workload.testsClients() ? 3 : defaultNodeCount();
    }

    @Override
    public Duration defaultCallTimeout(Workload workload, Map<String, String> settings) {
        return usesLibrary(settings) ? LibraryTransport.CALL_TIMEOUT : workload.defaultCallTimeout();
    }

    private static boolean usesLibrary(Map<String, String> settings) {
        return RatisSettings.of(settings).get(RatisSettings.CLIENT) == RatisSettings.ClientMode.RATIS;
    }

    /** Turns off the workarounds in the servers' configuration. Those in the state machine stay. */
    @Override
    public Map<String, String> asReleasedSettings() {
        return Map.of(RatisSettings.APPEND.name(), "composed", RatisSettings.BOOTSTRAP.name(), "per-node");
    }

    /** Makes snapshots frequent, and with them log rolls and purges. */
    @Override
    public Map<String, String> frequentSnapshotSettings() {
        return Map.of(RatisSettings.SNAPSHOT_THRESHOLD.name(), "100");
    }

    /** Triples the timeout, because a JVM pauses, and Ratis draws each timeout from a third of it upwards. */
    @Override
    public Map<String, String> shortTimeoutSettings(Duration electionTimeout) {
        long millis = Math.min(1000, 3 * electionTimeout.toMillis());
        return Map.of(
                RatisSettings.HEARTBEAT.name(),
                millis / 6 + "ms",
                RatisSettings.ELECTION_TIMEOUT.name(),
                millis + "ms");
    }

    @Override
    public Map<String, String> upstreamDefaults() {
        return RatisSettings.UPSTREAM_DEFAULTS;
    }

    @Override
    public SettingSpace realTimeSettings(Map<String, String> explicit) {
        return RatisVariations.REAL_TIME;
    }
}
