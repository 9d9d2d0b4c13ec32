package io.schism.core.spi.options;

import io.schism.api.environment.Endpoint;
import io.schism.api.environment.provider.EnvironmentProvider;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.environment.provider.EnvironmentRequest.Containers;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.environment.provider.Placement;
import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.api.spi.image.ImageStore;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.core.internal.options.ExternalCluster;
import io.schism.core.internal.options.LimitOptions;
import io.schism.core.internal.options.OptionValues;
import io.schism.core.internal.options.SoakOptions;
import io.schism.core.internal.options.TargetedSettings;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.schedule.Intensity;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.workloads.SessionWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options of a run with their defaults and help texts. Picocli or the setters fill them in, and {@link #build}
 * validates them. Not thread-safe.
 */
public final class RunOptions {
    @Option(
            names = "--system",
            paramLabel = "NAME",
            completionCandidates = OptionValues.Systems.class,
            description = "System under test: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private @Nullable String system =
            Plugins.installed().systemNames().stream().findFirst().orElse(null);

    @Option(
            names = "--env",
            paramLabel = "NAME",
            completionCandidates = OptionValues.Environments.class,
            description = "Where nodes run: ${COMPLETION-CANDIDATES} (default: the first).")
    private @Nullable String environment;

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "LIST",
            description = "SSH hosts for --env ssh. See docs/how-to/use-containers-and-ssh.md.")
    private List<String> hosts = List.of();

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "LIST",
            description = "Test a running cluster at these client addresses, without faults and by default at "
                    + "--rate 100. See docs/how-to/test-a-running-cluster.md.")
    private List<String> endpoints = List.of();

    @Option(
            names = "--compose",
            paramLabel = "FILE",
            description = "Test the cluster that this Compose file starts. See docs/how-to/test-your-containers.md.")
    private @Nullable Path composeFile;

    @Option(
            names = "--compose-nodes",
            split = ",",
            paramLabel = "LIST",
            description = "The services that are nodes, each as SERVICE or SERVICE:PORT (default: inferred).")
    private List<String> composeNodes = List.of();

    @Option(
            names = "--client",
            paramLabel = "PROGRAM",
            description = "Test any store through your own client, in any language; replaces --system. "
                    + "See docs/how-to/test-any-store.md.")
    private @Nullable String client;

    @Option(
            names = "--helper-image",
            paramLabel = "NAME",
            description = "Base image of the containers that inject faults (default: built on first use).")
    private @Nullable String helperImage;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = {
                "Cluster size (default: 5; your own system sets its own).",
                "With --env ssh, the default is one node per host."
            })
    private @Nullable Integer nodes;

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            completionCandidates = OptionValues.Workloads.class,
            description = {
                "Client workload, such as register (default), store, append, set or lease.",
                "All workloads: ${COMPLETION-CANDIDATES}. See docs/reference/workloads.md."
            })
    private @Nullable String workload;

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            completionCandidates = OptionValues.Faults.class,
            description = {
                "none, all, targeted, crash-point, or a list of fault[:variant][@target], such as kill@leader,clock:bump "
                        + "(default: partition,kill,pause and one clock skew).",
                "The default is targeted for the store workload and none for maelstrom. all,-corrupt-file "
                        + "excludes a fault. All faults: ${COMPLETION-CANDIDATES}. See docs/reference/faults.md."
            })
    private @Nullable String faults;

    @Option(
            names = "--optional-faults",
            description = "If a fault in --faults is never injected, report why and check the run anyway. By default "
                    + "the verdict is then unknown.")
    private boolean optionalFaults;

    @Option(
            names = "--intensity",
            paramLabel = "NAME",
            completionCandidates = OptionValues.Intensities.class,
            description = {
                "Fault frequency and severity: low, medium (default) or high.",
                "Mean intervals: ${COMPLETION-CANDIDATES}."
            })
    private String profile = Intensity.MEDIUM.id();

    @Option(
            names = "--targets",
            split = ",",
            paramLabel = "LIST",
            completionCandidates = OptionValues.Targets.class,
            description = "Restrict faults to these targets: ${COMPLETION-CANDIDATES} (default: set by --intensity).")
    private List<String> targets = List.of();

    @Option(
            names = "--fault-interval",
            paramLabel = "TIME",
            description = "Mean time between faults (default: set by --intensity).")
    private @Nullable Duration faultInterval;

    @Option(names = "--keep-quorum", description = "Never disrupt a majority of the nodes at the same time.")
    private boolean keepQuorum;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description = {
                "Replay a fault plan: a run's faults.jsonl, your own file, or builtin:NAME.",
                "docs/reference/faults.md describes the format, and bugs --list NAME shows the built-in plan "
                        + "of a known bug."
            })
    private @Nullable Path plan;

    @Option(
            names = "--scenarios",
            paramLabel = "FILE",
            description = {
                "Run your own scenarios as targeted faults, or only some built-in ones: builtin:NAME,NAME.",
                "See docs/how-to/write-a-scenario.md."
            })
    private @Nullable Path scenarios;

    @Option(
            names = "--keep-timeouts",
            description = "Do not shorten the system's timeouts in a targeted run or a sweep.")
    private boolean keepTimeouts;

    @Option(
            names = "--crash-points",
            paramLabel = "FILE",
            description = {
                "Continue a sweep of --faults crash-point.",
                "The run starts with the points that have the fewest attempts in this file, and appends its own."
            })
    private @Nullable Path crashPoints;

    @Option(
            names = "--time-limit",
            paramLabel = "TIME",
            description = "Duration of the workload, such as 60 (seconds) or 5m (default: 30s).")
    private Duration timeLimit = Duration.ofSeconds(30);

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = {
                "Total operations per second; 0 for no limit (default: 400).",
                "The default is 100 for maelstrom and 0 for the store workload."
            })
    private @Nullable Double rate;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = {
                "Concurrent clients, such as 10, or 2n for two per node (default: 4n).",
                "The default is 2n for maelstrom and 32n for the store workload. Some systems use more."
            })
    private @Nullable String concurrency;

    @Option(
            names = "--ops-per-key",
            paramLabel = "N",
            description = "Approximate number of operations on a key before clients move to the next key.")
    private @Nullable Integer operationsPerKey;

    @Option(names = "--seed", paramLabel = "N", description = "Random seed (default: a new one for each run).")
    private @Nullable Long seed;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            completionCandidates = OptionValues.Settings.class,
            description = {
                "System setting, such as election-timeout=2s; repeatable.",
                "Settings: ${COMPLETION-CANDIDATES}. See docs/reference/systems.md."
            })
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--binary",
            paramLabel = "PATH",
            description = {
                "Program that nodes run: a path, or a version of the system (3.5).",
                "The default depends on the system; doctor lists the installed versions."
            })
    private @Nullable String program;

    @Option(
            names = "--target-name",
            paramLabel = "NAME",
            description =
                    "Name from which the ids of failures are derived (default: the system, its version, its settings and the environment).")
    private @Nullable String targetName;

    @Option(names = "--arg", paramLabel = "TEXT", description = "Argument for your Maelstrom node; repeatable.")
    private List<String> arguments = List.of();

    @Option(
            names = "--image",
            paramLabel = "NAME",
            description =
                    "Container image for the nodes (default: built from this machine, or the system's published image "
                            + "if it is not installed).")
    private @Nullable String image;

    @Option(
            names = "--call-timeout",
            paramLabel = "TIME",
            description = "Timeout of each client request (default: 1s; 4s for the store workload; 5s for maelstrom, "
                    + "except 1s for lin-kv).")
    private @Nullable Duration callTimeout;

    @Option(
            names = "--ready-timeout",
            paramLabel = "TIME",
            description = "Timeout for the cluster to start or recover (default: 60s).")
    private Duration readyTimeout = Duration.ofSeconds(60);

    @Option(names = "--check-budget", paramLabel = "TIME", description = "Time limit for each checker (default: 60s).")
    private Duration checkBudget = Duration.ofSeconds(60);

    @Option(
            names = "--protocol",
            paramLabel = "MODE",
            description =
                    "Check Raft's rules on peer messages and fsyncs: off, advisory, auto (default; a violation fails the run), "
                            + "enforce (so does a gap in the check, such as syncs that no FUSE disk shows), or strict (so does a known deviation).")
    private String protocol = ProtocolMode.AUTO.id();

    @Option(names = "--runs", paramLabel = "DIR", description = "Directory for runs (default: ./runs).")
    private Path runs = Path.of("runs");

    @Option(
            names = "--keep-data",
            negatable = true,
            description = "Keep the nodes' data in the run directory (default: only if --fail-fast stops the run).")
    private @Nullable Boolean keepData;

    @Mixin
    private SoakOptions.Builder soak = new SoakOptions.Builder();

    @Mixin
    private LimitOptions limits = new LimitOptions();

    private @Nullable Plugins plugins;
    private @Nullable DatabaseProvider customSystem;
    private @Nullable SessionWorkload customWorkload;
    private @Nullable OwnEnvironment suppliedContainers;
    private List<String> commandLine = List.of();

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if a value is not allowed
     */
    public RunConfiguration build() {
        Plugins registry = Objects.requireNonNullElseGet(plugins, Plugins::installed);
        DatabaseProvider type = selectedSystem(registry);
        TestDefaults defaults = TestDefaults.of(type);
        boolean external = !endpoints.isEmpty();
        List<String> members = external ? endpoints : hosts;
        SessionWorkload selectedWorkload = selectedWorkload(type);
        Optional<Compose> compose = readCompose(registry, type);
        int count = nodes != null
                ? nodes
                : compose.map(Compose::nodes)
                        .orElseGet(
                                () -> members.isEmpty() ? defaults.defaultNodeCount(selectedWorkload) : members.size());
        boolean targeted =
                !external && targeted(scenarios != null || defaults.defaultsToTargetedFaults(selectedWorkload));
        String defaultFaults = external ? ExternalCluster.FAULTS : defaults.defaultFaults();
        double defaultRate = external ? ExternalCluster.RATE : selectedWorkload.defaultRate();
        int processesPerNode = external
                ? selectedWorkload.defaultProcessesPerNode()
                : defaults.defaultProcessesPerNode(selectedWorkload);
        // The timers of a client library do not shrink with those of the servers, and other machines are not measured.
        boolean localServers = !selectedWorkload.testsClients()
                && selectedEnvironment(registry).placement() == Placement.PROCESSES;
        return new RunConfiguration(
                registry,
                type,
                selectedEnvironment(registry),
                hosts,
                endpoints.stream().map(Endpoint::parse).toList(),
                count,
                selectedWorkload,
                targeted ? Scenarios.ID : Objects.requireNonNullElse(faults, defaultFaults),
                optionalFaults || faults == null,
                Intensity.parse(profile),
                targets.stream().map(Target::parse).collect(Collectors.toSet()),
                Optional.ofNullable(faultInterval),
                keepQuorum,
                Optional.ofNullable(plan),
                Optional.ofNullable(scenarios),
                Optional.ofNullable(crashPoints),
                timeLimit,
                rate == null ? defaultRate : rate,
                concurrency == null ? processesPerNode * count : processes(concurrency, count),
                operationsPerKey(),
                seed == null ? 0 : seed,
                allSettings(impliedSettings(type, targeted, localServers, count)),
                Optional.ofNullable(program),
                Optional.ofNullable(targetName),
                new Containers(
                        Optional.ofNullable(image),
                        Optional.ofNullable(helperImage),
                        compose,
                        Optional.ofNullable(suppliedContainers)),
                callTimeout == null ? defaults.defaultCallTimeout(selectedWorkload, settings) : callTimeout,
                readyTimeout,
                checkBudget,
                ProtocolMode.parse(protocol),
                runs,
                Boolean.TRUE.equals(keepData),
                soak.build(!Boolean.FALSE.equals(keepData)),
                limits.build(),
                commandLine);
    }

    private Optional<Compose> readCompose(Plugins registry, DatabaseProvider type) {
        Path file = composeFile;
        if (file == null) {
            if (!composeNodes.isEmpty()) {
                throw new IllegalArgumentException("--compose-nodes requires --compose FILE");
            }
            return Optional.empty();
        }
        if (image != null
                || program != null
                || !(selectedEnvironment(registry) instanceof ImageStore.Provider reader)) {
            throw new IllegalArgumentException(
                    "--compose defines the nodes and their images; omit --env, --image and --binary");
        }
        Compose compose = reader.readCompose(
                file, composeNodes, type.name(), TestDefaults.of(type).defaultClientPort());
        if (nodes != null && nodes != compose.nodes()) {
            throw new IllegalArgumentException(
                    "--nodes (" + nodes + ") differs from the " + compose.nodes() + " in " + file + "; omit it");
        }
        return Optional.of(compose);
    }

    /** Returns the settings that the faults call for. A cluster that Schism does not start has none. */
    private Map<String, String> impliedSettings(
            DatabaseProvider type, boolean targeted, boolean localServers, int count) {
        if (composeFile != null || suppliedContainers != null || !endpoints.isEmpty()) {
            return Map.of();
        }
        if (plan != null) {
            return TargetedSettings.ofReplay(type, plan, settings);
        }
        TestDefaults defaults = TestDefaults.of(type);
        if (!targeted && !CrashPointSweep.ID.equals(faults)) {
            return Map.of();
        }
        Map<String, String> implied =
                new TreeMap<>(targeted ? defaults.frequentSnapshotSettings() : defaults.crashPointSettings());
        if (localServers) {
            implied.putAll(TargetedSettings.varied(defaults, seed == null ? 0 : seed, settings));
        }
        if (localServers && !keepTimeouts) {
            implied.putAll(TargetedSettings.shortTimeouts(defaults, count, settings));
        }
        return implied;
    }

    private EnvironmentProvider selectedEnvironment(Plugins registry) {
        if (environment != null) {
            return registry.environment(environment);
        }
        if (composeFile != null || suppliedContainers != null) {
            return registry.environmentForContainers();
        }
        return endpoints.isEmpty() ? registry.defaultEnvironment() : registry.environmentForEndpoints();
    }

    private DatabaseProvider selectedSystem(Plugins registry) {
        if (customSystem != null) {
            return customSystem;
        }
        if (client != null) {
            return registry.systemForClientPrograms();
        }
        return system == null ? registry.defaultSystem() : registry.system(system);
    }

    private SessionWorkload selectedWorkload(DatabaseProvider type) {
        if (customWorkload != null) {
            return customWorkload;
        }
        return Optional.ofNullable(workload)
                .or(() -> TestDefaults.of(type).defaultWorkload(settings))
                .map(name -> SystemWorkloads.named(type, name))
                .orElseGet(() -> SystemWorkloads.of(type).workloads().get(0));
    }

    /** Parses a concurrency such as {@code 7}, or {@code 3n} for three per node. */
    private static int processes(String number, int nodes) {
        try {
            return number.endsWith("n")
                    ? Math.multiplyExact(Integer.parseInt(number.substring(0, number.length() - 1)), nodes)
                    : Integer.parseInt(number);
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "--concurrency (" + number + ") must be a number such as 10, or 2n for two per node", e);
        }
    }

    /**
     * Returns whether the run uses {@code --faults targeted}. Some workloads default to targeted faults, unless an
     * option configures random faults.
     */
    private boolean targeted(boolean byDefault) {
        boolean randomFaultsConfigured =
                !profile.equals(Intensity.MEDIUM.id()) || !targets.isEmpty() || faultInterval != null || keepQuorum;
        if ((Scenarios.ID.equals(faults) || CrashPointSweep.ID.equals(faults)) && randomFaultsConfigured) {
            throw new IllegalArgumentException(
                    "--faults " + faults + " chooses its own targets and timing; omit --intensity, --targets,"
                            + " --fault-interval and --keep-quorum");
        }
        return plan == null && (faults == null ? byDefault && !randomFaultsConfigured : faults.equals(Scenarios.ID));
    }

    /**
     * Returns the {@code --set} values plus the given defaults and the nodes' program arguments. Both are recorded as
     * settings, so that a replay uses them too.
     */
    private Map<String, String> allSettings(Map<String, String> defaults) {
        Map<String, String> all = new LinkedHashMap<>(settings);
        new TreeMap<>(defaults).forEach(all::putIfAbsent);
        if (client != null) {
            all.put(ClientProgramProvider.SETTING, client);
        }
        if (!arguments.isEmpty()) {
            all.put("args", String.join("\n", arguments));
        }
        return all;
    }

    private int operationsPerKey() {
        if (operationsPerKey == null) {
            return 0;
        }
        if (operationsPerKey < 1) {
            throw new IllegalArgumentException("--ops-per-key (" + operationsPerKey + ") must be at least 1");
        }
        return operationsPerKey;
    }

    /** Sets the registry in which names are looked up; by default, the {@linkplain Plugins#installed installed} one. */
    public RunOptions plugins(Plugins registry) {
        this.plugins = registry;
        return this;
    }

    public RunOptions system(String name) {
        this.system = name;
        return this;
    }

    /** Selects a system under test by its provider rather than by name, so that it need not be registered. */
    public RunOptions system(DatabaseProvider type) {
        this.customSystem = type;
        return this;
    }

    public RunOptions environment(String name) {
        this.environment = name;
        return this;
    }

    public RunOptions hosts(List<String> names) {
        this.hosts = names;
        return this;
    }

    public RunOptions nodes(int number) {
        this.nodes = number;
        return this;
    }

    public RunOptions workload(String name) {
        this.workload = name;
        return this;
    }

    /** Selects a workload that the system need not list. */
    public RunOptions workload(SessionWorkload definition) {
        this.customWorkload = definition;
        return this;
    }

    public RunOptions faults(String list) {
        this.faults = list;
        return this;
    }

    public RunOptions faultInterval(Duration interval) {
        this.faultInterval = interval;
        return this;
    }

    public RunOptions plan(Path file) {
        this.plan = file;
        return this;
    }

    public RunOptions timeLimit(Duration limit) {
        this.timeLimit = limit;
        return this;
    }

    /** Sets how long to wait for the cluster to become ready, at the start and after the last fault. */
    public RunOptions readyTimeout(Duration timeout) {
        this.readyTimeout = timeout;
        return this;
    }

    public RunOptions rate(double perSecond) {
        this.rate = perSecond;
        return this;
    }

    public RunOptions seed(long number) {
        this.seed = number;
        return this;
    }

    public RunOptions settings(Map<String, String> values) {
        this.settings = values;
        return this;
    }

    public RunOptions program(String name) {
        this.program = name;
        return this;
    }

    public RunOptions compose(Path file) {
        this.composeFile = file;
        return this;
    }

    public RunOptions composeNodes(List<String> services) {
        this.composeNodes = services;
        return this;
    }

    /** Tests containers that the caller has defined, like those of a Compose file. */
    public RunOptions containers(OwnEnvironment containers) {
        this.suppliedContainers = containers;
        return this;
    }

    public RunOptions client(String command) {
        this.client = command;
        return this;
    }

    public RunOptions image(String reference) {
        this.image = reference;
        return this;
    }

    public RunOptions callTimeout(Duration timeout) {
        this.callTimeout = timeout;
        return this;
    }

    public RunOptions protocol(ProtocolMode mode) {
        this.protocol = mode.id();
        return this;
    }

    public RunOptions runs(Path directory) {
        this.runs = directory;
        return this;
    }

    /** Sets the concurrency, such as {@code 7}, or {@code 3n} for three per node. */
    public RunOptions concurrency(String processes) {
        this.concurrency = processes;
        return this;
    }

    /** Turns {@code --fail-fast} on, unless it was set explicitly. */
    public void failFastByDefault() {
        soak.failFastByDefault();
    }

    /** Sets the command that reproduces the run. */
    public RunOptions commandLine(List<String> commandArguments) {
        this.commandLine = commandArguments;
        return this;
    }

    /** Returns those of a run's settings that targeted faults may have chosen. None names a program or a host. */
    public static Map<String, String> targetedAmong(DatabaseProvider system, Map<String, String> settings) {
        return TargetedSettings.among(system, settings);
    }
}
