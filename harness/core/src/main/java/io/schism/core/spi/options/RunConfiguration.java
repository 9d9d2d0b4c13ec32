package io.schism.core.spi.options;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.Endpoint;
import io.schism.api.environment.provider.EnvironmentProvider;
import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.environment.provider.EnvironmentRequest.Containers;
import io.schism.api.environment.provider.Placement;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.core.internal.options.ExternalCluster;
import io.schism.core.internal.options.SoakOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Limits;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.schedule.Durations;
import io.schism.nemesis.schedule.Intensity;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.workloads.SessionWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one run. {@link #builder()} starts from the defaults of {@code ./schism test}, and
 * {@link RunOptions} documents each option.
 *
 * @param plugins the registry that provides the faults
 * @param environmentProvider the environment that runs the nodes
 * @param hosts the machines of an environment that runs nodes on hosts
 * @param endpoints the members of a cluster that is already running
 * @param faults the faults, in the syntax of {@code --faults}
 * @param optionalFaults whether the run can be valid although a listed fault was never injected
 * @param targets the allowed fault targets; empty uses the default of {@code --intensity}
 * @param faultInterval the mean time between fault starts; empty uses the default of {@code --intensity}
 * @param plan a {@code faults.jsonl} or {@code builtin:NAME} to replay instead of a generated plan
 * @param scenarios the scenarios of a targeted run; empty uses the built-in ones
 * @param crashPoints the file in which runs with {@code --faults crash-point} share what they have tried
 * @param rate the total operations per second; 0 means no limit
 * @param operationsPerKey the operations per key; 0 derives the number from the rate
 * @param program the binary under test; empty uses the system's default
 * @param targetName the name from which the ids of failures are derived; empty for the default
 * @param containers the options for nodes in containers
 * @param protocol how the check of the Raft protocol affects the verdict
 * @param soak the options for long runs
 * @param limits the limits on latency, outages and errors
 * @param commandLine the command that reproduces the run
 */
public record RunConfiguration(
        Plugins plugins,
        DatabaseProvider system,
        EnvironmentProvider environmentProvider,
        List<String> hosts,
        List<Endpoint> endpoints,
        int nodes,
        SessionWorkload selectedWorkload,
        String faults,
        boolean optionalFaults,
        Intensity profile,
        Set<Target> targets,
        Optional<Duration> faultInterval,
        boolean keepQuorum,
        Optional<Path> plan,
        Optional<Path> scenarios,
        Optional<Path> crashPoints,
        Duration timeLimit,
        double rate,
        int concurrency,
        int operationsPerKey,
        long seed,
        Map<String, String> settings,
        Optional<String> program,
        Optional<String> targetName,
        Containers containers,
        Duration callTimeout,
        Duration readyTimeout,
        Duration checkBudget,
        ProtocolMode protocol,
        Path runs,
        boolean keepData,
        SoakOptions soak,
        Limits limits,
        List<String> commandLine) {
    private static final int MAX_NODES = 31;
    /** Matches a host name that ssh cannot mistake for an option. */
    private static final Pattern HOST = Pattern.compile("[\\w@.:%][\\w@.:%-]*");

    private static final int MAX_PROCESSES = 10_000;

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if a value is not allowed; the message names the option
     */
    public RunConfiguration {

        hosts = List.copyOf(hosts);
        checkHosts(plugins, environmentProvider, hosts, nodes);
        endpoints = List.copyOf(endpoints);
        checkEndpoints(environmentProvider, endpoints);
        if (nodes < 1 || nodes > MAX_NODES) {
            throw new IllegalArgumentException(
                    "--nodes (" + nodes + ") must be between 1 and " + MAX_NODES + "; typical clusters have 3 or 5");
        }
        if (!(rate >= 0) || rate > 1e9) {
            throw new IllegalArgumentException(
                    "--rate (" + format(rate) + ") must not be negative; use 0 for no limit");
        }
        if (concurrency < 1 || concurrency > MAX_PROCESSES) {
            throw new IllegalArgumentException("--concurrency (" + concurrency + ") must be between 1 and "
                    + MAX_PROCESSES + "; 4n means four per node");
        }
        if (crashPoints.isPresent() && !faults.equals(CrashPointSweep.ID)) {
            throw new IllegalArgumentException(
                    "--crash-points requires --faults crash-point; add that or omit the file");
        }
        faultInterval.ifPresent(interval -> requirePositive("--fault-interval", interval));
        if (scenarios.isPresent() && (plan.isPresent() || !faults.equals(Scenarios.ID))) {
            throw new IllegalArgumentException(
                    "--scenarios runs targeted faults; omit --plan, --endpoints and the options of other faults");
        }
        requirePositive("--time-limit", timeLimit);
        requirePositive("--call-timeout", callTimeout);
        requirePositive("--ready-timeout", readyTimeout);
        requirePositive("--check-budget", checkBudget);
        limits.p99().ifPresent(limit -> requirePositive("--max-p99", limit));
        limits.outage().ifPresent(limit -> requirePositive("--max-outage", limit));
        targets = Set.copyOf(targets);
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
        commandLine = List.copyOf(commandLine);
    }

    /**
     * Throws {@link IllegalArgumentException} if {@code --env}, {@code --hosts} and {@code --nodes} are inconsistent.
     */
    public static void checkHosts(Plugins plugins, EnvironmentProvider environment, List<String> hosts, int nodes) {
        boolean usesHosts = environment.placement() == Placement.HOSTS;
        if (usesHosts && hosts.isEmpty()) {
            throw new IllegalArgumentException(
                    "--env " + environment.name() + " requires --hosts, such as --hosts a,b,c");
        }
        if (!usesHosts && !hosts.isEmpty()) {
            String remote = "--env " + plugins.environmentForHosts().name();
            throw new IllegalArgumentException("--hosts requires " + remote + ", not --env " + environment.name()
                    + "; use " + remote + " or omit --hosts");
        }
        for (String host : hosts) {
            if (!HOST.matcher(host).matches()) {
                throw new IllegalArgumentException(
                        "--hosts (" + host + ") is not a valid SSH host; use a form such as a,b,c or user@a");
            }
        }
        if (hosts.stream().distinct().count() < hosts.size()) {
            throw new IllegalArgumentException("--hosts contains a duplicate; each host runs one node");
        }
        if (!hosts.isEmpty() && nodes > hosts.size()) {
            throw new IllegalArgumentException("--nodes (" + nodes + ") exceeds the number of --hosts (" + hosts.size()
                    + "); each host runs one node");
        }
    }

    private static void checkEndpoints(EnvironmentProvider environment, List<Endpoint> endpoints) {
        if (endpoints.isEmpty() == (environment.placement() == Placement.ENDPOINTS)) {
            throw new IllegalArgumentException("--env " + environment.name()
                    + (endpoints.isEmpty()
                            ? " requires --endpoints, such as --endpoints a:2379,b:2379"
                            : " starts its own cluster; omit --env or --endpoints"));
        }
        if (endpoints.stream().map(Endpoint::address).distinct().count() < endpoints.size()) {
            throw new IllegalArgumentException("--endpoints contains a duplicate; list each member once");
        }
    }

    /** Returns a builder with the default options. */
    public static RunOptions builder() {
        return new RunOptions();
    }

    /** Returns the container image of the nodes, or empty for the system's default. */
    public Optional<String> image() {
        return containers.compose().map(Compose::image).or(containers::image);
    }

    /** Returns the name of the workload. */
    public String workload() {
        return selectedWorkload.name();
    }

    /** Returns the initial members of the cluster, in order. */
    public List<Node> members() {
        int first = TestDefaults.of(system).firstNodeNumber();
        return IntStream.range(first, first + nodes)
                .mapToObj(number -> new Node("n" + number))
                .toList();
    }

    /** Returns whether the run sweeps crash points. */
    public boolean sweeps() {
        return plan.isEmpty() && faults.equals(CrashPointSweep.ID);
    }

    /** Returns whether faults are targeted, that is, chosen during the run. */
    public boolean targeted() {
        return plan.isEmpty() && faults.equals(Scenarios.ID);
    }

    /** Returns the name of the environment. */
    public String environment() {
        return environmentProvider.name();
    }

    /** Returns where the nodes run. */
    public Placement placement() {
        return environmentProvider.placement();
    }

    /** Creates the system under test. {@code changesVersions} says whether a fault upgrades or downgrades nodes. */
    public Database createSystem(boolean changesVersions, Consumer<String> progress) {
        SystemOptions options = systemOptions(changesVersions, progress);
        if (placement() == Placement.ENDPOINTS) {
            return ExternalCluster.attach(this, options);
        }
        return containers.definedByUser() ? system.createForCompose(options) : system.create(options);
    }

    /** Returns the options for creating the system under test. */
    SystemOptions systemOptions(boolean changesVersions, Consumer<String> progress) {
        Optional<ContainerImages> images =
                environmentProvider instanceof ContainerImages engine ? Optional.of(engine) : Optional.empty();
        return new SystemOptions(settings, program, workload(), images, image(), changesVersions, progress);
    }

    /**
     * Returns the effective options by name, as JSON values in a stable order. With a plan, the options that control
     * fault generation are null.
     */
    public Map<String, @Nullable Object> toMap() {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("system", system.name());
        map.put("env", environment());
        map.put("hosts", hosts);
        map.put("endpoints", endpoints.stream().map(Endpoint::toString).toList());
        map.put("nodes", nodes);
        map.put("workload", workload());
        boolean generated = plan.isEmpty();
        map.put("faults", generated ? faults : null);
        map.put("optional-faults", generated ? optionalFaults : null);
        map.put("intensity", generated ? profile.id() : null);
        map.put("targets", generated ? targets.stream().map(Target::id).sorted().toList() : null);
        map.put(
                "fault-interval",
                faultInterval
                        .map(Durations::format)
                        .filter(interval -> generated)
                        .orElse(null));
        map.put("keep-quorum", generated ? keepQuorum : null);
        scenarios.ifPresent(file -> map.put("scenarios", file.toString()));
        map.put("plan", plan.map(Path::toString).orElse(null));
        map.put("time-limit", Durations.format(timeLimit));
        map.put("rate", rate);
        map.put("concurrency", concurrency);
        map.put("ops-per-key", operationsPerKey);
        map.put("seed", seed);
        map.put("set", settings);
        map.put("binary", program.orElse(null));
        targetName.ifPresent(name -> map.put("target-name", name));
        map.put("image", containers.image().orElse(null));
        containers.helperImage().ifPresent(image -> map.put("helper-image", image));
        containers.compose().ifPresent(compose -> {
            map.put("compose", compose.file().toString());
            map.put("compose-nodes", String.join(",", compose.services()));
        });
        map.put("call-timeout", Durations.format(callTimeout));
        map.put("ready-timeout", Durations.format(readyTimeout));
        map.put("check-budget", Durations.format(checkBudget));
        map.put("protocol", protocol.id());
        map.put("runs", runs.toString());
        map.put("keep-data", keepData);
        map.put("fail-fast", soak.failFast());
        map.put("disk-budget", Formats.exactBytes(soak.diskBudget()));
        map.put("preload", soak.preload() == 0 ? null : Formats.exactBytes(soak.preload()));
        map.put("track-heap", soak.trackHeap());
        Limits.OPTIONS.forEach(option -> map.put(option, limits.options().get(option)));
        return map;
    }

    private static void requirePositive(String option, Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException(
                    option + " (" + Durations.format(duration) + ") must be positive, such as 30s");
        }
    }

    private static String format(double number) {
        return number == Math.rint(number) && Math.abs(number) < 1e15
                ? Long.toString((long) number)
                : Double.toString(number);
    }
}
