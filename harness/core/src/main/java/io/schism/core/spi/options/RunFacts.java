package io.schism.core.spi.options;

import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.system.StoreFeatures;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.Packaged;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.base.spi.file.KnownDigests;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.core.internal.load.Preload;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.workloads.Workload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.RevisionedStore.Feature;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Derives the workload options, the system and the run metadata from a configuration. */
public final class RunFacts {
    private RunFacts() {}

    /**
     * Returns the options of the workload.
     *
     * @throws UsageException if an option is out of range
     */
    public static WorkloadOptions workload(RunConfiguration configuration, Database system) {
        WorkloadOptions.Builder builder = WorkloadOptions.builder()
                .concurrency(configuration.concurrency())
                .nodes(configuration.members().stream().map(Node::name).toList())
                .rate(configuration.rate())
                .timeLimit(configuration.timeLimit())
                .seed(configuration.seed())
                .capabilities(system.capabilities())
                .transactions(SystemWorkloads.of(configuration.system()).transactions(configuration.settings()))
                .extras(features(configuration, system));
        return configuration.operationsPerKey() > 0
                ? builder.operationsPerKey(configuration.operationsPerKey()).build()
                : builder.build();
    }

    /**
     * Returns the consistency model to check. Call this after the system was created, so that it can use its settings.
     *
     * @throws UsageException if the model does not apply to the workload
     */
    public static CheckerOptions guarantee(RunConfiguration configuration) {
        return SystemWorkloads.of(configuration.system())
                .withSettings(configuration.settings())
                .checkerOptions(configuration.selectedWorkload(), configuration.settings());
    }

    /** Leaves out ranges without an end if they would cover the keys of a {@link Preload}. */
    private static Set<Feature> features(RunConfiguration configuration, Database system) {
        return StoreFeatures.of(system).stream()
                .filter(feature -> feature != Feature.OPEN_RANGES || configuration.get(TestKey.PRELOAD) == 0)
                .collect(Collectors.toSet());
    }

    /**
     * Creates the system under test.
     *
     * @param versionsChange whether a fault upgrades or downgrades nodes
     * @param progress receives progress messages about slow steps
     * @throws UsageException if a setting is invalid or the system lacks a capability that the workload needs
     * @throws io.schism.api.environment.EnvironmentException if the binary or image is missing
     */
    public static Database system(
            RunConfiguration configuration, Workload workload, boolean versionsChange, Consumer<String> progress) {
        rejectIgnoredOptions(configuration);
        configuration
                .program()
                .flatMap(Binaries.of(configuration.system())::unsupportedReason)
                .ifPresent(reason -> {
                    throw new UsageException("--binary: " + reason);
                });
        Database system = configuration.createSystem(versionsChange, progress);
        requireCapabilities(workload, system);
        if (configuration.get(TestKey.PRELOAD) > 0 && !system.capabilities().contains(KeyValue.class)) {
            throw new UsageException(
                    "--preload writes keys and values, which " + system.name() + " does not support; omit it");
        }
        return system;
    }

    /** Throws a {@link UsageException} if the system lacks a capability that the workload needs. */
    public static void requireCapabilities(Workload workload, Database system) {
        List<Class<?>> missing = workload.requiredCapabilities().stream()
                .filter(capability -> !system.capabilities().contains(capability))
                .toList();
        if (!missing.isEmpty()) {
            String missingCapabilities =
                    missing.stream().map(Class::getSimpleName).collect(Collectors.joining(" and "));
            throw new UsageException("workload (" + workload.name() + ") requires " + missingCapabilities
                    + ", which "
                    + system.capabilitiesLimitedBy(missing)
                            .map(option -> option + " does not support; change that option or choose another")
                            .orElse(system.name() + " does not support; choose another --system or")
                    + " --workload");
        }
    }

    /**
     * Rejects options that have no effect on a system that starts its own nodes, so that a run does not report options
     * that it ignored.
     */
    private static void rejectIgnoredOptions(RunConfiguration configuration) {
        DatabaseProvider type = configuration.system();
        if (!(type instanceof OwnEnvironment)) {
            return;
        }
        List<String> ignored = new ArrayList<>();
        if (configuration.placement() != Placement.PROCESSES) {
            ignored.add("--env " + configuration.environment());
        }
        if (configuration.nodes() != TestDefaults.of(type).defaultNodeCount()) {
            ignored.add("--nodes " + configuration.nodes());
        }
        if (configuration.keepData()) {
            ignored.add("--keep-data");
        }
        if (!ignored.isEmpty()) {
            throw new UsageException(type.name() + " always starts "
                    + Formats.count(TestDefaults.of(type).defaultNodeCount(), "node")
                    + " of its own and would ignore " + String.join(" and ", ignored) + "; omit "
                    + (ignored.size() == 1 ? "that option" : "these options"));
        }
    }

    /** Returns the parameters of an interactive run, changed to those of the planned run that repeats its faults. */
    public static RunInfo asReplay(RunInfo info, TestSpec changes) {
        Map<String, @Nullable Object> options = new LinkedHashMap<>(info.configuration());
        TestKey.all().forEach(key -> options.remove(key.name()));
        options.putAll(
                TestSpec.fromMap(info.configuration()).overriddenBy(changes).toMap());
        List<String> command = new ArrayList<>(info.commandLine());
        if (!command.isEmpty()) {
            command.addAll(changes.arguments());
        }
        return info.repeatedBy(command, options);
    }

    /** Returns the parameters of a run with the timings of its {@linkplain RunConfiguration#calibrated calibration}. */
    public static RunInfo withTimings(RunInfo info, RunConfiguration calibrated) {
        Set<TestKey<?>> timings =
                Set.of(TestKey.TIME_SCALE, TestKey.TIME_LIMIT, TestKey.CALL_TIMEOUT, TestKey.READY_TIMEOUT);
        Map<String, @Nullable Object> options = new LinkedHashMap<>(info.configuration());
        options.putAll(calibrated.effective().only(timings::contains).toMap());
        return info.repeatedBy(info.commandLine(), options);
    }

    /**
     * Adds what only running nodes show: what the system has learned from them, such as their timeouts, and what
     * the harness has observed.
     */
    public static RunInfo ofStarted(RunInfo info, Database system, Map<String, String> observed) {
        Map<String, String> versions = new LinkedHashMap<>(info.versions());
        versions.putAll(system.description());
        versions.putAll(observed);
        return info.withVersions(versions);
    }

    /** Returns the parameters of a run that is about to start. */
    public static RunInfo of(RunConfiguration configuration, Database system, int concurrency) {
        Map<String, String> versions = new LinkedHashMap<>(system.description());
        Optional.ofNullable(versions.get("binary"))
                .or(configuration::program)
                .flatMap(KnownDigests::ofProgram)
                .ifPresent(digest -> versions.putIfAbsent("sha256", digest));
        versions.put("schism", Version.ofSchism());
        versions.put("machine", Version.ofMachine());
        TestSpec implied = TestSpec.EMPTY.with(TestKey.SET, configuration.impliedSettings());
        if (!configuration.test().has(TestKey.COMPOSE_NODES)) {
            implied = implied.with(TestKey.COMPOSE_NODES, configuration.get(TestKey.COMPOSE_NODES));
        }
        if (configuration.find(TestKey.IMAGE).isEmpty()) {
            implied = implied.withOptional(
                    TestKey.IMAGE,
                    configuration.image().or(() -> Packaged.of(system).flatMap(Packaged::image)));
        }
        Map<String, @Nullable Object> settings = RunInfo.configurationOf(configuration.effective(), implied);
        configuration.plugins().path().ifPresent(path -> settings.put(RunInfo.PLUGIN, path));
        configuration.testName().ifPresent(name -> settings.put(RunInfo.TEST_NAME, name));
        List<String> consistency = guarantee(configuration).consistency();
        if (!consistency.isEmpty()) {
            settings.put(RunInfo.CONSISTENCY, consistency);
        }
        Map<String, Integer> randomizedOptions =
                configuration.selectedWorkload().seededParameters(workload(configuration, system));
        if (!randomizedOptions.isEmpty()) {
            settings.put("drawn", randomizedOptions);
        }
        return new RunInfo(
                configuration.workload(),
                system.name(),
                configuration.environment(),
                configuration.members().stream().map(Node::name).toList(),
                concurrency,
                configuration.seed(),
                Instant.now(),
                null,
                null,
                configuration.commandLine(),
                settings,
                versions,
                !system.pinsClients() || !configuration.selectedWorkload().pinsClients());
    }
}
