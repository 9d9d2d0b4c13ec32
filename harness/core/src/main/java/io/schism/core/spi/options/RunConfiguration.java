package io.schism.core.spi.options;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.Endpoint;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.environment.provider.EnvironmentRequest.Containers;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.system.Upgrades;
import io.schism.api.spi.system.UserData;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.UsageException;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Limits;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.workloads.SessionWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A validated {@link TestSpec} with its defaults and plug-ins. {@link #get} returns the effective value of any {@link
 * TestKey}, which documents it. Immutable.
 */
public final class RunConfiguration {
    private static final int MAX_NODES = 31;
    /** Matches a host name that ssh cannot mistake for an option. */
    private static final Pattern HOST = Pattern.compile("[\\w@.:%][\\w@.:%-]*");

    private static final int MAX_PROCESSES = 10_000;

    /** The smallest {@code --disk-budget}, in bytes. */
    private static final long MIN_DISK_BUDGET = 1_000_000;

    private final Plugins plugins;
    private final RunDefaults selection;
    private final Map<String, String> impliedSettings;
    private final TestSpec effective;
    private final Intensity intensity;
    private final Set<Target> targets;
    private final ProtocolMode protocol;
    private final List<String> commandLine;
    private final Optional<String> testName;
    private final List<ScopeItem> droppedSettings;

    /**
     * Applies the defaults and validates the result.
     *
     * @throws UsageException if a value is not allowed; the message names the option
     */
    RunConfiguration(
            Plugins plugins,
            RunDefaults selection,
            List<String> commandLine,
            Optional<String> testName,
            List<ScopeItem> droppedSettings) {
        int scale = selection.test().find(TestKey.TIME_SCALE).orElse(1);
        if (scale < 1 || scale > Calibration.MAX_SCALE) {
            throw new UsageException(TestKey.TIME_SCALE.option() + " (" + scale + ") must be between 1 and "
                    + Calibration.MAX_SCALE + "; omit it to have it measured");
        }
        this.plugins = plugins;
        this.selection = selection;
        this.impliedSettings = Collections.unmodifiableMap(selection.impliedSettings());
        this.effective = selection.applied().withSettings(impliedSettings);
        this.intensity = Intensity.parse(effective.get(TestKey.INTENSITY));
        this.targets =
                effective.get(TestKey.TARGETS).stream().map(Target::parse).collect(Collectors.toUnmodifiableSet());
        this.protocol = ProtocolMode.parse(effective.get(TestKey.PROTOCOL));
        this.commandLine = List.copyOf(commandLine);
        this.testName = testName;
        this.droppedSettings = List.copyOf(droppedSettings);
        validate();
    }

    private RunConfiguration(RunConfiguration original, int timeScale) {
        this.plugins = original.plugins;
        this.selection = original.selection;
        this.impliedSettings = original.impliedSettings;
        this.effective = selection.withTimeScale(timeScale).applied().withSettings(impliedSettings);
        this.intensity = original.intensity;
        this.targets = original.targets;
        this.protocol = original.protocol;
        this.commandLine = original.commandLine;
        this.testName = original.testName;
        this.droppedSettings = original.droppedSettings;
    }

    /**
     * Returns a copy whose default timings suit a slow cluster; empty if they do already, or if the user has set the
     * time scale. The {@linkplain #test requested test} stays the same.
     */
    public Optional<RunConfiguration> calibrated(Calibration measured) {
        int scale = measured.timeScale(nodes(), Collections.max(List.of(callTimeout(), selection.usualCallTimeout())));
        return scale == 1 || effective.has(TestKey.TIME_SCALE)
                ? Optional.empty()
                : Optional.of(new RunConfiguration(this, scale));
    }

    /** Returns the factor by which the default timings are stretched. */
    public int timeScale() {
        return find(TestKey.TIME_SCALE).orElse(1);
    }

    /** Returns the longest call timeout that calibration can lead to. */
    public Duration longestCallTimeout() {
        return effective.has(TestKey.TIME_SCALE)
                ? callTimeout()
                : new RunConfiguration(this, Calibration.MAX_SCALE).callTimeout();
    }

    /** Returns the settings of the {@code --from} file that the run does not test. */
    public List<ScopeItem> droppedSettings() {
        return droppedSettings;
    }

    private void validate() {
        checkHosts(plugins, environmentProvider(), hosts(), nodes());
        checkEndpoints(environmentProvider(), endpoints());
        require(
                TestKey.NODES,
                nodes() >= 1 && nodes() <= MAX_NODES,
                "must be between 1 and " + MAX_NODES + "; typical clusters have 3 or 5");
        require(TestKey.RATE, rate() >= 0 && rate() <= 1e9, "must not be negative; use 0 for no limit");
        require(
                TestKey.CONCURRENCY,
                concurrency() >= 1 && concurrency() <= MAX_PROCESSES,
                "must be between 1 and " + MAX_PROCESSES + "; 4n means four per node");
        require(TestKey.OPS_PER_KEY, operationsPerKey() >= 0, "must not be negative; use 0 to derive it from the rate");
        require(TestKey.DISK_BUDGET, get(TestKey.DISK_BUDGET) >= MIN_DISK_BUDGET, "must be at least 1MB");
        for (TestKey<?> key : effective.keys()) {
            require(key, !Duration.ZERO.equals(get(key)), "must be positive, such as 30s");
        }
        if (crashPoints().isPresent() && !faults().equals(CrashPointSweep.ID)) {
            throw new UsageException("--crash-points requires --faults crash-point; add that or omit the file");
        }
        if (scenarios().isPresent() && !targeted()) {
            throw new UsageException(
                    "--scenarios runs targeted faults; omit --plan, --endpoints and the options of other faults");
        }
    }

    private void require(TestKey<?> key, boolean condition, String problem) {
        if (!condition) {
            throw new UsageException(key.option() + " (" + effective.toMap().get(key.name()) + ") " + problem);
        }
    }

    /**
     * Throws {@link UsageException} if {@code --env}, {@code --hosts} and {@code --nodes} are inconsistent.
     */
    public static void checkHosts(Plugins plugins, EnvironmentProvider environment, List<String> hosts, int nodes) {
        boolean usesHosts = environment.placement() == Placement.HOSTS;
        if (usesHosts && hosts.isEmpty()) {
            throw new UsageException("--env " + environment.name() + " requires --hosts, such as --hosts a,b,c");
        }
        if (!usesHosts && !hosts.isEmpty()) {
            String remote = "--env " + plugins.environmentForHosts().name();
            throw new UsageException("--hosts requires " + remote + ", not --env " + environment.name() + "; use "
                    + remote + " or omit --hosts");
        }
        for (String host : hosts) {
            if (!HOST.matcher(host).matches()) {
                throw new UsageException(
                        "--hosts (" + host + ") is not a valid SSH host; use a form such as a,b,c or user@a");
            }
        }
        if (hosts.stream().distinct().count() < hosts.size()) {
            throw new UsageException("--hosts contains a duplicate; each host runs one node");
        }
        if (!hosts.isEmpty() && nodes > hosts.size()) {
            throw new UsageException("--nodes (" + nodes + ") exceeds the number of --hosts (" + hosts.size()
                    + "); each host runs one node");
        }
    }

    private static void checkEndpoints(EnvironmentProvider environment, List<Endpoint> endpoints) {
        if (endpoints.isEmpty() == (environment.placement() == Placement.ENDPOINTS)) {
            throw new UsageException("--env " + environment.name()
                    + (endpoints.isEmpty()
                            ? " requires --endpoints, such as --endpoints a:2379,b:2379"
                            : " starts its own cluster; omit --env or --endpoints"));
        }
        if (endpoints.stream().map(Endpoint::address).distinct().count() < endpoints.size()) {
            throw new UsageException("--endpoints contains a duplicate; list each member once");
        }
    }

    /** Returns a builder with the default options. */
    public static RunOptions builder() {
        return new RunOptions();
    }

    /**
     * Returns the test as it was requested, with its system, workload and seed. This is what {@code test.yaml} holds.
     */
    public TestSpec test() {
        TestSpec test = selection.test().without(TestKey.RUNS).resolvedAgainst(Path.of(""));
        return test.find(TestKey.PLAN).map(test::withPlan).orElse(test);
    }

    /** Returns the test with all defaults and implied settings. With a plan, it has no other keys about faults. */
    TestSpec effective() {
        return plan().map(effective::withPlan).orElse(effective);
    }

    /** Returns those of the {@link #settings} that Schism has chosen for the faults, or for {@code --keep-settings}. */
    public Map<String, String> impliedSettings() {
        return impliedSettings;
    }

    /** Returns the effective value of a key that has a default. */
    public <T> T get(TestKey<T> key) {
        return effective.get(key);
    }

    /** Returns the effective value of a key; empty if it is not set and has no default. */
    <T> Optional<T> find(TestKey<T> key) {
        return effective.find(key);
    }

    public Plugins plugins() {
        return plugins;
    }

    public DatabaseProvider system() {
        return selection.system();
    }

    EnvironmentProvider environmentProvider() {
        return selection.environment();
    }

    public SessionWorkload selectedWorkload() {
        return selection.workload();
    }

    Containers containers() {
        return selection.containers();
    }

    List<String> hosts() {
        return get(TestKey.HOSTS);
    }

    public List<Endpoint> endpoints() {
        return get(TestKey.ENDPOINTS).stream().map(Endpoint::parse).toList();
    }

    public int nodes() {
        return get(TestKey.NODES);
    }

    public String faults() {
        return get(TestKey.FAULTS);
    }

    public Intensity profile() {
        return intensity;
    }

    public Set<Target> targets() {
        return targets;
    }

    public ProtocolMode protocol() {
        return protocol;
    }

    public boolean optionalFaults() {
        return get(TestKey.OPTIONAL_FAULTS);
    }

    public Optional<Duration> faultInterval() {
        return find(TestKey.FAULT_INTERVAL);
    }

    public boolean keepQuorum() {
        return get(TestKey.KEEP_QUORUM);
    }

    public Optional<FaultPlan> plan() {
        return find(TestKey.PLAN);
    }

    public Optional<Path> scenarios() {
        return find(TestKey.SCENARIOS).map(Path::of);
    }

    public Optional<Path> crashPoints() {
        return find(TestKey.CRASH_POINTS).map(Path::of);
    }

    public Duration timeLimit() {
        return get(TestKey.TIME_LIMIT);
    }

    double rate() {
        return get(TestKey.RATE);
    }

    int concurrency() {
        return Integer.parseInt(get(TestKey.CONCURRENCY));
    }

    int operationsPerKey() {
        return get(TestKey.OPS_PER_KEY);
    }

    public long seed() {
        return get(TestKey.SEED);
    }

    public Map<String, String> settings() {
        return get(TestKey.SET);
    }

    Optional<String> program() {
        return find(TestKey.BINARY);
    }

    public Duration callTimeout() {
        return get(TestKey.CALL_TIMEOUT);
    }

    public Duration readyTimeout() {
        return get(TestKey.READY_TIMEOUT);
    }

    public Duration checkBudget() {
        return get(TestKey.CHECK_BUDGET);
    }

    public Path runs() {
        return Path.of(get(TestKey.RUNS));
    }

    public boolean keepData() {
        return get(TestKey.KEEP_DATA);
    }

    public Limits limits() {
        return new Limits(
                find(TestKey.MAX_P99),
                find(TestKey.MAX_OUTAGE),
                find(TestKey.MAX_ERRORS).flatMap(Limits::percentage));
    }

    /** Returns whether a command has started the run, rather than a test in code. */
    public boolean isOfCommand() {
        return !commandLine.isEmpty();
    }

    List<String> commandLine() {
        return commandLine;
    }

    /** Returns the container image of the nodes, or empty for the system's default. */
    public Optional<String> image() {
        return containers().image().or(() -> containers().compose().map(Compose::image));
    }

    /** Returns the nodes of {@code --compose}, if it is given. */
    public Optional<Compose> compose() {
        return containers().compose();
    }

    /** Returns the name of the workload. */
    public String workload() {
        return selectedWorkload().name();
    }

    /** Returns the initial members of the cluster, in order. */
    List<Node> members() {
        int first = TestDefaults.of(system()).firstNodeNumber();
        return IntStream.range(first, first + nodes())
                .mapToObj(number -> new Node("n" + number))
                .toList();
    }

    /** Returns whether the run sweeps crash points. */
    public boolean sweeps() {
        return plan().isEmpty() && faults().equals(CrashPointSweep.ID);
    }

    /** Returns whether faults are targeted, that is, chosen during the run. */
    public boolean targeted() {
        return plan().isEmpty() && faults().equals(Scenarios.ID);
    }

    /** Returns the name of the environment. */
    public String environment() {
        return environmentProvider().name();
    }

    /** Returns where the nodes run. */
    public Placement placement() {
        return environmentProvider().placement();
    }

    /** Creates the system under test. {@code changesVersions} says whether a fault upgrades or downgrades nodes. */
    public Database createSystem(boolean changesVersions, Consumer<String> progress) {
        SystemOptions options = systemOptions(changesVersions, progress);
        options.data().ifPresent(backup -> requireRoomForBackup());
        if (placement() == Placement.ENDPOINTS) {
            return ExternalCluster.attach(this, options);
        }
        Database created = containers().definedByUser() ? system().createForCompose(options) : system().create(options);
        if (options.data().isPresent() && !UserData.isIn(created)) {
            throw new UsageException("--system " + system().name() + " cannot start from a backup; omit --data");
        }
        return created;
    }

    private void requireRoomForBackup() {
        if (!placement().onThisMachine() || containers().definedByUser()) {
            throw new UsageException("--data needs nodes that Schism creates on this machine; use --env local,"
                    + " --env docker or --from, or restore the backup into your cluster and omit --data");
        }
        if (keepData()) {
            throw new UsageException(
                    "--keep-data would put the secrets of --data into the run directory; omit one of them");
        }
        if (get(TestKey.PRELOAD) > 0) {
            throw new UsageException("--preload and --data both fill the cluster; omit one of them");
        }
    }

    /** Returns the images of the engine, or empty if the nodes do not run in containers. */
    public Optional<ContainerImages> images() {
        return environmentProvider() instanceof ContainerImages engine ? Optional.of(engine) : Optional.empty();
    }

    /** Returns the options for creating the system under test. */
    public SystemOptions systemOptions(boolean changesVersions, Consumer<String> progress) {
        boolean seesTarget = system().parameters().stream()
                .anyMatch(setting -> setting.name().equals(Upgrades.TO));
        return new SystemOptions(
                seesTarget ? settings() : Upgrades.withoutTarget(settings()),
                program(),
                workload(),
                images(),
                image(),
                changesVersions,
                progress,
                test().find(TestKey.DATA).map(Path::of));
    }

    Optional<String> testName() {
        return testName;
    }
}
