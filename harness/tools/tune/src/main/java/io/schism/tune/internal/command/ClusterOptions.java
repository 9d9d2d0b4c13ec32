package io.schism.tune.internal.command;

import io.schism.api.spi.image.ImageStore;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Tunable;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.configuration.Configuration;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.command.simulate.SimulateCommand;
import io.schism.tune.internal.command.simulate.TopologyOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of {@code schism tune} that describe the cluster, its network and its disks. Not thread-safe. */
final class ClusterOptions {
    @Option(
            names = "--binary",
            paramLabel = "PATH",
            description = "The build to measure, as for schism test. For etcd: a path, a name on the PATH, or a version"
                    + " such as 3.5 (default: etcd, or the newest that was fetched).")
    private @Nullable String binary;

    @Option(
            names = "--call-timeout",
            paramLabel = "TIME",
            description = "Time limit of each request (default: four round trips plus 250ms, or plus at least 2s for a"
                    + " system from --plugin).")
    private @Nullable Duration callTimeout;

    @Option(
            names = "--env",
            paramLabel = "NAME",
            description = "Where nodes run: local (processes, default), or ssh (the --hosts, with their real network "
                    + "and disks).")
    private String environment = "local";

    @Option(
            names = "--hosts",
            split = ",",
            paramLabel = "LIST",
            description = "SSH hosts for --env ssh. See docs/how-to/use-containers-and-ssh.md.")
    private List<String> hosts = List.of();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Cluster size (default: as in your data, or 3; one node per host with --env ssh).")
    private @Nullable Integer nodes;

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Option(names = "--jitter", paramLabel = "TIME", description = "Mean additional round-trip time (default: none).")
    private Duration jitter = Duration.ZERO;

    @Option(
            names = "--loss",
            paramLabel = "PERCENT",
            description = "Packet loss between nodes, such as 0.1%%. Only simulated unless root and nft are available.")
    private String loss = "0%";

    @Option(
            names = "--disk-delay",
            paramLabel = "TIME",
            description = "Additional fsync latency of your disk compared with this one. Only simulated unless FUSE is "
                    + "available.")
    private Duration diskDelay = Duration.ZERO;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Other system settings, as for schism test. The client history is checked.")
    private Map<String, String> settings = Map.of();

    /** The keys that name the user's own cluster. */
    private TestSpec own = TestSpec.EMPTY;

    /** Adds the options that name the user's own cluster. */
    static void addTo(CommandSpec command) {
        TestOptions.add(
                command,
                TestKey.COMPOSE,
                "Measure the cluster that this Compose file starts, and take the current setting from it. For a system"
                        + " from --plugin, it must use the variables of the timeout's settings, such as"
                        + " $${SCHISM_ELECTION_MS}.");
        TestOptions.addCluster(command, ClusterOptions::namesCluster);
    }

    private static boolean namesCluster(TestKey<?> key) {
        return key.equals(TestKey.COMPOSE_NODES) || TestKey.OWN_CLUSTER.stream().anyMatch(key::equals);
    }

    /** Takes the values of the options that {@link #addTo} has added. */
    void read(CommandSpec command) {
        Map<TestKey<?>, List<String>> arguments = new LinkedHashMap<>();
        for (TestKey<?> key :
                TestKey.all().stream().filter(ClusterOptions::namesCluster).toList()) {
            Object value = command.findOption(key.option()).getValue();
            if (value != null) {
                arguments.put(
                        key,
                        value instanceof List<?> items
                                ? items.stream().map(String::valueOf).toList()
                                : List.of(value.toString()));
            }
        }
        own = TestSpec.ofArguments(arguments);
    }

    /** Returns the file that configures the servers, if there is one. */
    Optional<String> file() {
        return configuredBy().map(own::get);
    }

    private Optional<TestKey<String>> configuredBy() {
        return Stream.of(TestKey.COMPOSE, TestKey.FROM).filter(own::has).findFirst();
    }

    /**
     * Reads the file that configures the servers, if there is one. Compose resolves the variables of its file.
     *
     * @throws UsageException if the timeouts cannot be determined from it
     */
    Optional<Configuration> configuration(
            Plugins plugins, String name, TimeoutModel model, Optional<DeploymentProfile> known) {
        return configuredBy().map(key -> {
            Path file = Path.of(own.get(key));
            Optional<String> resolved = key.equals(TestKey.COMPOSE)
                            && plugins.environmentForContainers() instanceof ImageStore.Provider compose
                    ? Optional.of(compose.interpolate(file, own.get(TestKey.COMPOSE_NODES), plugins.system(name)))
                    : Optional.empty();
            String text = TextFiles.read(file);
            try {
                Configuration read = Configuration.read(file.toString(), resolved.orElse(text), model, known);
                // The servers get the other keys from the file itself.
                return (resolved.isPresent() ? read.writtenAs(text, model) : read)
                        .inFile(file.toString())
                        .withoutOtherKeys();
            } catch (InputException e) {
                throw new UsageException(key.option() + " (" + file + ") " + e.getMessage() + " (see --current)", e);
            }
        });
    }

    /** Returns the value of {@code --from}. */
    Optional<String> from() {
        return own.find(TestKey.FROM);
    }

    /**
     * Takes the settings and the size from a server's properties, as {@code schism test --from} does, in place of the file.
     *
     * @param notes receives what was taken, replaced and dropped
     */
    void adoptProperties(String file, String system, Plugins plugins, PrintWriter notes) {
        if (own.has(TestKey.COMPOSE)
                || from().filter(other -> !other.equals(file)).isPresent()) {
            throw new UsageException(
                    "--current and " + configuredBy().orElseThrow().option() + " both configure the servers; omit one");
        }
        TestSpec resolved = FromFile.resolve(
                own.with(TestKey.FROM, file)
                        .with(TestKey.SYSTEM, system)
                        .withOptional(TestKey.BINARY, Optional.ofNullable(binary))
                        .withOptional(TestKey.NODES, nodes())
                        .withSettings(settings),
                plugins,
                notes::println);
        resolved.find(TestKey.NODES).filter(size -> size < 3 && nodes == null).ifPresent(size -> {
            throw new UsageException(file + " has " + Formats.count(size, "voter")
                    + ", so no other can take over from a leader; plan a larger quorum with --nodes 3");
        });
        settings = resolved.get(TestKey.SET);
        own = own.without(TestKey.FROM)
                .with(TestKey.KEEP_SETTINGS, true)
                .withOptional(TestKey.NODES, resolved.find(TestKey.NODES));
    }

    Optional<Integer> nodes() {
        return Optional.ofNullable(nodes);
    }

    boolean overSsh() {
        return environment.equals("ssh");
    }

    /** Throws a usage error unless the user named the zones, whose loss the cluster is to survive. */
    void requireZones() {
        if (!topology.namesZones()) {
            throw new UsageException(
                    "survive-zone-loss needs the zone of each member; add them, such as --zones a,b,c");
        }
    }

    /** Returns the requested conditions, with observed values for the options that were omitted. */
    Conditions conditions(
            Plugins plugins,
            DeploymentFile file,
            String name,
            Optional<Duration> roundTrip,
            Optional<Integer> members) {
        if (!List.of("local", "ssh").contains(environment)) {
            throw new UsageException("--env (" + environment + ") must be local or ssh");
        }
        TestSpec options = own.withOptional(TestKey.BINARY, Optional.ofNullable(binary))
                .withOptional(TestKey.CALL_TIMEOUT, Optional.ofNullable(callTimeout));
        if ((own.has(TestKey.COMPOSE) || own.has(TestKey.IMAGE)) && overSsh()) {
            throw new UsageException("--compose and --image need containers; omit --env and --hosts");
        }
        // The adapter or its Compose file knows the size of a user's system better than any logs.
        boolean tunable = plugins.system(name) instanceof Tunable;
        int size = (tunable && (members.isPresent() || !own.has(TestKey.COMPOSE))) || overSsh()
                ? members.orElse(Math.max(3, hosts.size()))
                : new RunOptions()
                        .with(options)
                        .plugins(plugins)
                        .system(name)
                        .settings(settings)
                        .build()
                        .nodes();
        Conditions requested = new Conditions(
                name,
                file.interpret("rtt", () -> topology.resolve(nodes, size, roundTrip.orElse(Duration.ZERO))),
                jitter,
                SimulateCommand.parsePercent(loss),
                diskDelay,
                false,
                settings,
                options,
                Optional.empty(),
                plugins);
        RunConfiguration.checkHosts(plugins, plugins.environment(environment), hosts, requested.nodes());
        if (!settings.isEmpty() && !(tunable && requested.hasOwnCluster())) {
            // Creating the system rejects unknown settings.
            var _ = file.interpret("set", () -> requested.create(requested.defaultTimeouts()));
        }
        return requested;
    }

    /** Returns the conditions with the latencies of the {@code --hosts}, if there are any. Contacts the hosts. */
    Conditions measured(Conditions local) throws IOException {
        return hosts.isEmpty() ? local : local.measuredOn(hosts);
    }

    /** Returns what to know about the machines of a measurement; may be empty. */
    static String machineNote(Conditions conditions) {
        return conditions.machines().isEmpty()
                ? loadWarning()
                : String.format(
                        Locale.ROOT,
                        "Measured on %s before the nodes started: mean round trip %.2f ms (slowest pair), fsync"
                                + " %.2f ms (slowest disk). No latency was added.",
                        conditions.location(),
                        TuneJson.millis(conditions.meanRoundTrip()),
                        TuneJson.millis(conditions.sync()));
    }

    /** Returns a warning if the load average may distort the measurement, otherwise an empty string. */
    private static String loadWarning() {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        int processors = Runtime.getRuntime().availableProcessors();
        return load < processors
                ? ""
                : String.format(
                        Locale.ROOT,
                        "This machine was already busy (load %.0f on %s), so failovers may take longer and"
                                + " shorter pauses may cause elections.",
                        load,
                        Formats.count(processors, "processor"));
    }
}
