package io.schism.core.spi.options;

import io.schism.api.environment.provider.EnvironmentRequest.Compose;
import io.schism.api.environment.provider.EnvironmentRequest.Containers;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.image.ImageStore;
import io.schism.api.spi.image.ImageStore.NodeOptions;
import io.schism.api.spi.storage.Storage;
import io.schism.api.spi.system.ComposeSettings;
import io.schism.api.spi.system.TrialSettings;
import io.schism.api.spi.system.Upgrades;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.base.InputException;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.core.spi.configuration.FromFile;
import io.schism.core.spi.configuration.SettingFiles;
import io.schism.core.spi.configuration.SettingOrigin;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.workloads.SessionWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link RunConfiguration} from a {@link TestSpec} and from what a file cannot hold: the plug-ins, and a
 * system, workload or containers that are objects. Most setters are shorthand for {@link #with}. Not thread-safe.
 */
public final class RunOptions {

    private TestSpec test = TestSpec.EMPTY;
    private @Nullable Plugins plugins;
    private @Nullable DatabaseProvider customSystem;
    private @Nullable SessionWorkload customWorkload;
    private @Nullable OwnEnvironment suppliedContainers;
    private List<String> commandLine = List.of();
    private Optional<String> testName = Optional.empty();
    private List<ScopeItem> droppedSettings = List.of();

    /**
     * Builds the configuration.
     *
     * @throws UsageException if a value is not allowed
     */
    public RunConfiguration build() {
        if (test.isScripted()) {
            throw new UsageException("a test with steps or a case has no workload; run it with schism replay FILE");
        }
        test.requireNeedsIn(test);
        if (test.has(TestKey.AGAINST)) {
            throw new UsageException(
                    "one real-time run cannot compare builds; remove the key against, or use explore or nightly");
        }
        if (test.has(TestKey.SET_BOTH) || test.has(TestKey.EXPECT_SAME) || test.has(TestKey.DIFF)) {
            throw new UsageException(
                    "set-both, expect-same and diff compare builds in lock-step; remove them, or use explore");
        }
        test = test.withProgramSealed();
        Plugins registry = Objects.requireNonNullElseGet(plugins, Plugins::installed);
        if (test.has(TestKey.FROM)) {
            FromFile.Resolved resolved = FromFile.read(test, registry, line -> {});
            test = resolved.test();
            droppedSettings = resolved.dropped();
        }
        if (test.has(TestKey.STORAGE) && (test.has(TestKey.COMPOSE) || suppliedContainers != null)) {
            throw new UsageException("your containers declare their own volumes; omit --storage");
        }
        test.get(TestKey.STORAGE).forEach(Storage::parse);
        test = PlanSources.withRoomForPlan(registry, test);
        DatabaseProvider system = selectedSystem(registry);
        Secrets.mark(system.secretSettings());
        test = test.withSettings(Map.of()); // seals what the system has just marked
        SessionWorkload workload = selectedWorkload(registry, system);
        EnvironmentProvider environment = selectedEnvironment(registry);
        Containers containers = new Containers(
                test.find(TestKey.IMAGE),
                test.find(TestKey.HELPER_IMAGE),
                readCompose(environment, system),
                Optional.ofNullable(suppliedContainers),
                test.get(TestKey.CONFINE));
        Map<String, String> needed =
                new TreeMap<>(containers.compose().map(Compose::settings).orElse(Map.of()));
        needed.keySet().removeAll(test.get(TestKey.SET).keySet());
        TestSpec requested = test.withSettings(needed)
                .with(TestKey.SYSTEM, system.name())
                .with(TestKey.WORKLOAD, workload.name())
                .withDefault(TestKey.SEED, 0L);
        return new RunConfiguration(
                registry,
                new RunDefaults(requested, system, workload, environment, containers),
                commandLine,
                testName,
                droppedSettings);
    }

    private Optional<Compose> readCompose(EnvironmentProvider environment, DatabaseProvider system) {
        if (!test.has(TestKey.COMPOSE)) {
            if (test.has(TestKey.COMPOSE_NODES)) {
                throw new UsageException("--compose-nodes requires --compose FILE");
            }
            return Optional.empty();
        }
        Secrets.missing(test.get(TestKey.SET)).ifPresent(reason -> {
            throw new UsageException(reason);
        });
        if (test.has(TestKey.BINARY) || !(environment instanceof ImageStore.Provider reader)) {
            throw new UsageException("--compose defines the nodes and their images; omit --env and --binary");
        }
        Map<String, String> explicit = Upgrades.withoutTarget(test.get(TestKey.SET));
        Map<String, String> given = new TreeMap<>(explicit);
        given.replaceAll((name, value) -> Secrets.reveal(value));
        Path file = Path.of(test.get(TestKey.COMPOSE));
        Compose compose = reader.readCompose(
                file,
                test.get(TestKey.COMPOSE_NODES),
                system instanceof TrialSettings early ? early.forTrial(given) : system,
                test.find(TestKey.HELPER_IMAGE),
                composeVariables(system),
                system instanceof ComposeSettings settings ? settings.serverOptions(explicit) : List.of(),
                test.get(TestKey.WITHOUT));
        int nodes = test.find(TestKey.NODES).orElse(compose.nodes());
        if (nodes != compose.nodes()) {
            throw new UsageException(
                    "--nodes (" + nodes + ") differs from the " + compose.nodes() + " in " + file + "; omit it");
        }
        return Optional.of(compose);
    }

    /** Returns the options of the test's Compose file that a trial can do without. This may need a trial start. */
    public List<SettingOrigin> composeOrigins() {
        Plugins registry = Objects.requireNonNullElseGet(plugins, Plugins::installed);
        Optional<Compose> compose = build().compose();
        if (compose.isEmpty() || !(selectedEnvironment(registry) instanceof ImageStore.Provider reader)) {
            return List.of();
        }
        NodeOptions options = reader.nodeOptions(compose.get(), selectedSystem(registry));
        SettingFiles files = new SettingFiles(options.files());
        return options.all().stream()
                .map(option -> files.origin(option, NodeOptions.id(option), "", ""))
                .toList();
    }

    /** Includes the defaults, so that the nodes have the settings that the system reports. */
    private Map<String, String> composeVariables(DatabaseProvider system) {
        SequencedMap<String, String> settings = new LinkedHashMap<>();
        system.parameters().forEach(setting -> settings.put(setting.name(), setting.defaultValue()));
        test.get(TestKey.SET).forEach((name, value) -> settings.putLast(name, Secrets.reveal(value)));
        Map<String, String> variables = new TreeMap<>();
        Upgrades.withoutTarget(settings).forEach((name, value) -> variables.put(Compose.variableFor(name), value));
        return variables;
    }

    private EnvironmentProvider selectedEnvironment(Plugins registry) {
        if (test.has(TestKey.ENV)) {
            return registry.environment(test.get(TestKey.ENV));
        }
        if (test.has(TestKey.COMPOSE) || suppliedContainers != null) {
            return registry.environmentForContainers();
        }
        return test.has(TestKey.ENDPOINTS) ? registry.environmentForEndpoints() : registry.defaultEnvironment();
    }

    DatabaseProvider selectedSystem(Plugins registry) {
        if (customSystem != null) {
            return customSystem;
        }
        if (test.has(TestKey.CLIENT)) {
            return registry.systemForClientPrograms();
        }
        return test.find(TestKey.SYSTEM).map(registry::system).orElseGet(registry::defaultSystem);
    }

    private SessionWorkload selectedWorkload(Plugins registry, DatabaseProvider type) {
        if (customWorkload != null) {
            return customWorkload;
        }
        List<SessionWorkload> workloads = registry.workloads(
                type, test.withSettings(RunDefaults.programSettings(test)).get(TestKey.SET));
        return test.find(TestKey.WORKLOAD)
                .or(() -> TestDefaults.of(type).defaultWorkload(test.get(TestKey.SET)))
                .map(name -> SystemWorkloads.named(type, workloads, name))
                .orElseGet(() -> workloads.get(0));
    }

    /** Returns the keys that have been set. */
    public TestSpec test() {
        return test;
    }

    /** {@linkplain TestSpec#overriddenBy Overrides} the keys that another test has. */
    public RunOptions with(TestSpec overrides) {
        test = test.overriddenBy(overrides);
        return this;
    }

    /**
     * Sets one key.
     *
     * @throws UsageException if the value is not allowed; the Java API passes this exception on to its callers
     */
    public <T> RunOptions with(TestKey<T> key, T value) {
        try {
            test = test.with(key, value);
        } catch (InputException e) {
            throw new UsageException(String.valueOf(e.getMessage()), e);
        }
        return this;
    }

    /** Sets the registry in which names are looked up; by default, the {@linkplain Plugins#installed installed} one. */
    public RunOptions plugins(Plugins registry) {
        this.plugins = registry;
        return this;
    }

    public RunOptions system(String name) {
        return with(TestKey.SYSTEM, name);
    }

    /** Selects a system under test by its provider rather than by name, so that it need not be registered. */
    public RunOptions system(DatabaseProvider type) {
        this.customSystem = type;
        return this;
    }

    public RunOptions environment(String name) {
        return with(TestKey.ENV, name);
    }

    public RunOptions hosts(List<String> names) {
        return with(TestKey.HOSTS, names);
    }

    public RunOptions nodes(int number) {
        return with(TestKey.NODES, number);
    }

    public RunOptions workload(String name) {
        return with(TestKey.WORKLOAD, name);
    }

    /** Selects a workload that the system need not list. */
    public RunOptions workload(SessionWorkload definition) {
        this.customWorkload = definition;
        return this;
    }

    public RunOptions faults(String list) {
        return with(TestKey.FAULTS, list);
    }

    public RunOptions faultInterval(Duration interval) {
        return with(TestKey.FAULT_INTERVAL, interval);
    }

    public RunOptions plan(Path file) {
        return with(TestKey.PLAN, new FaultPlan.Reference(file.toString()));
    }

    public RunOptions timeLimit(Duration limit) {
        return with(TestKey.TIME_LIMIT, limit);
    }

    /** Sets how long to wait for the cluster to become ready, at the start and after the last fault. */
    public RunOptions readyTimeout(Duration timeout) {
        return with(TestKey.READY_TIMEOUT, timeout);
    }

    public RunOptions rate(double perSecond) {
        return with(TestKey.RATE, perSecond);
    }

    public RunOptions seed(long number) {
        return with(TestKey.SEED, number);
    }

    public RunOptions settings(Map<String, String> values) {
        return with(TestKey.SET, values);
    }

    public RunOptions program(String name) {
        return with(TestKey.BINARY, name);
    }

    public RunOptions compose(Path file) {
        return with(TestKey.COMPOSE, file.toString());
    }

    public RunOptions composeNodes(List<String> services) {
        return with(TestKey.COMPOSE_NODES, services);
    }

    /** Tests containers that the caller has defined, like those of a Compose file. */
    public RunOptions containers(OwnEnvironment containers) {
        this.suppliedContainers = containers;
        return this;
    }

    public RunOptions client(String command) {
        return with(TestKey.CLIENT, command);
    }

    public RunOptions image(String reference) {
        return with(TestKey.IMAGE, reference);
    }

    public RunOptions callTimeout(Duration timeout) {
        return with(TestKey.CALL_TIMEOUT, timeout);
    }

    public RunOptions protocol(ProtocolMode mode) {
        return with(TestKey.PROTOCOL, mode.id());
    }

    public RunOptions runs(Path directory) {
        return with(TestKey.RUNS, directory.toString());
    }

    /** Sets the concurrency, such as {@code 7}, or {@code 3n} for three per node. */
    public RunOptions concurrency(String processes) {
        return with(TestKey.CONCURRENCY, processes);
    }

    /** Turns {@code --fail-fast} on, unless it was set explicitly. */
    public void failFastByDefault() {
        test = test.withDefault(TestKey.FAIL_FAST, true);
    }

    /** Sets what the test lacks of a file that has been {@linkplain FromFile#read read} already. */
    public RunOptions droppedSettings(List<ScopeItem> items) {
        this.droppedSettings = items;
        return this;
    }

    /** Sets the command that reproduces the run. */
    public RunOptions commandLine(List<String> commandArguments) {
        this.commandLine = commandArguments;
        return this;
    }

    /** Sets the {@linkplain io.schism.results.spi.run.RunInfo#testName name of the test}. */
    public RunOptions testName(String name) {
        this.testName = Optional.of(name);
        return this;
    }
}
