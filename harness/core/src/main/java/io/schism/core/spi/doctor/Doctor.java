package io.schism.core.spi.doctor;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.system.Binaries;
import io.schism.api.system.ContractReport;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.Leadership;
import io.schism.api.system.SystemOptions;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.core.internal.faults.Capabilities;
import io.schism.core.internal.faults.FaultPlanning;
import io.schism.core.spi.options.Environments;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.options.Version;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.protocol.ProtocolExtension;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.run.TestRun;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks which features this machine supports and how to enable the missing ones. Not thread-safe. */
public final class Doctor {
    private static final Duration RECOGNITION_RUN = Duration.ofSeconds(1);
    private static final String PACKETS = "packets";

    private final Plugins plugins;
    private final Optional<String> program;
    private final List<String> hosts;
    private boolean recognized;

    /**
     * Creates a doctor for this machine and, in an environment that uses them, the given hosts. {@code program} is the
     * binary under test; empty selects the system's default.
     */
    public Doctor(Plugins plugins, Optional<String> program, List<String> hosts) {
        this.plugins = plugins;
        this.program = Objects.requireNonNull(program, "program");
        this.hosts = List.copyOf(hosts);
    }

    /**
     * Checks which systems under test and environments are available on this machine, and the prerequisites of faults
     * on local nodes.
     */
    public List<DoctorCheck> machine() {
        List<Callable<List<DoctorCheck>>> checks = new ArrayList<>();
        checks.add(() -> List.of(new DoctorCheck("machine", true, Version.ofMachine())));
        plugins.systems().forEach(type -> checks.add(() -> system(type)));
        plugins.environments().stream()
                .filter(provider -> provider.placement().onThisMachine())
                .forEach(provider -> checks.add(() -> provider.check(List.of())));
        if (LockStepService.installed().isEmpty()) {
            checks.add(() -> List.of(new DoctorCheck("explore", false, LockStepService.MISSING)));
        }
        // The checks wait for processes or for a container engine, so they run in parallel.
        ExecutorService executor = Executors.newFixedThreadPool(checks.size());
        try {
            List<DoctorCheck> findings = new ArrayList<>();
            for (Future<List<DoctorCheck>> future : executor.invokeAll(checks)) {
                try {
                    findings.addAll(future.get());
                } catch (ExecutionException e) {
                    findings.add(new DoctorCheck("doctor", false, "a check failed: " + e.getCause()));
                }
            }
            return findings;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while checking this machine", e);
        } finally {
            executor.shutdown();
        }
    }

    /**
     * Returns the availability of each fault. If the environment has several ways to manipulate packets, the first
     * entry names the one in use. Returns a single failed check with the reason if the environment cannot create nodes
     * of this system, or if the system does not run with these options and its default settings. Starts no
     * root-equivalent container, so the faults that need one are reported as unavailable.
     *
     * @param environment the name of the environment
     * @param name the name of the system
     */
    public List<DoctorCheck> faults(String environment, String name) {
        return faultsOfAnySize(options(environment, name).with(TestKey.CONFINE, true), line -> {});
    }

    /** Like {@link #faults(RunOptions, Consumer)}, on a cluster that is large enough for every fault. */
    public List<DoctorCheck> faultsOfAnySize(RunOptions run, Consumer<String> progress) {
        return faults(hosts.isEmpty() ? run.nodes(5) : run, progress);
    }

    /**
     * Returns the reasons, by fault, for which a system with its default settings cannot take faults in any
     * environment. Asks local nodes, and starts none.
     */
    public Map<String, String> lackedBySystem(String name) {
        // Such a class injects every fault itself. What containers lack depends on the machine and on --confine.
        boolean injectsAll = plugins.system(name) instanceof ClusterProvider provider
                && !(provider.cluster() instanceof OwnEnvironment);
        Map<String, String> lacked = new LinkedHashMap<>();
        for (DoctorCheck check : faults(plugins.environments().get(0).name(), name)) {
            FaultLabel label = FaultLabel.parse(check.name());
            if (!check.passed()
                    && !label.variant().isEmpty()
                    && (injectsAll
                            || Capabilities.dependsOnSystem(
                                    plugins.faults().variant(label.fault(), label.variant())))) {
                lacked.put(check.name(), check.message());
            }
        }
        return lacked;
    }

    /** Returns whether the target or the machine rules out a fault whose check has failed. */
    public static Omission.Cause causeOfLack(FaultVariant variant) {
        return Capabilities.causeOfLack(variant);
    }

    /** Makes later checks of faults assume that the system uses a Raft library whose messages can be decoded. */
    public void assumeRaftLibrary() {
        recognized = true;
    }

    /**
     * Finds out whether a product uses such a library, for later checks of faults. Makes a short run without faults,
     * unless the answer is known without one.
     *
     * @return the error that prevented the run, which then recognizes nothing; otherwise empty
     */
    public Optional<String> recognizeRaftLibrary(RunOptions run, Database system, Consumer<String> progress) {
        Path directory = null;
        try {
            directory = ScratchFiles.directory("doctor");
            RunConfiguration configuration = run.faults("none")
                    .timeLimit(RECOGNITION_RUN)
                    .runs(directory)
                    .build();
            if (ProtocolExtension.needsRecognition(configuration, system)) {
                progress.accept("starting " + system.name() + " (" + configuration.environment()
                        + ") to recognize its Raft library");
                RunInfo info = new TestRun(configuration, line -> {})
                        .execute()
                        .record()
                        .info();
                recognized = info.versions().containsKey(RunInfo.RAFT_LIBRARY);
            }
            return Optional.empty();
        } catch (EnvironmentException | InputException e) {
            recognized = false;
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a temporary directory: " + e.getMessage(), e);
        } finally {
            delete(directory);
        }
    }

    /** Returns the options of a run with this doctor's binary and hosts. */
    public RunOptions options(String environment, String name) {
        RunOptions run = RunConfiguration.builder()
                .plugins(plugins)
                .environment(environment)
                .system(name)
                .hosts(hosts);
        program.ifPresent(run::program);
        return run;
    }

    /** Like {@link #faults(String, String)}, for a run with the given options and settings. */
    public List<DoctorCheck> faults(RunOptions run, Consumer<String> progress) {
        Path directory = null;
        try {
            RunConfiguration configuration = run.build();
            directory = ScratchFiles.directory("doctor");
            Database system = configuration.image().isPresent()
                    ? configuration.createSystem(false, progress)
                    : configuration.system().create(SystemOptions.local(configuration.settings(), program));
            boolean proxied = ProtocolExtension.decodes(configuration, system);
            Path unique = Environments.runDirectoryIn(directory);
            Map<String, DoctorCheck> findings = new LinkedHashMap<>();
            try (Environment cluster = Environments.create(configuration, system, unique, true, proxied, progress)) {
                findings.putAll(faults(configuration, system, cluster, variant -> true));
            }
            if (proxied && configuration.placement() == Placement.CONTAINERS) {
                // A run that needs these faults goes without the proxy.
                try (Environment cluster = Environments.create(configuration, system, unique, false, line -> {})) {
                    findings.putAll(faults(
                            configuration, system, cluster, variant -> Environments.rulesOutProxy(variant.needs())));
                }
            }
            return findings.values().stream()
                    .sorted(Comparator.comparing(check -> !check.name().equals(PACKETS)))
                    .toList();
        } catch (EnvironmentException | InputException unavailable) {
            return List.of(new DoctorCheck("nodes", false, String.valueOf(unavailable.getMessage())));
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a temporary directory: " + e.getMessage(), e);
        } finally {
            delete(directory);
        }
    }

    private Map<String, DoctorCheck> faults(
            RunConfiguration configuration, Database system, Environment cluster, Predicate<FaultVariant> asked) {
        Controls controls = FaultPlanning.controls(configuration, cluster, system, recognized);
        Leadership.of(system).observe(controls.cluster());
        Map<String, DoctorCheck> findings = new LinkedHashMap<>();
        cluster.network()
                .mechanism()
                .ifPresent(method -> findings.put(PACKETS, new DoctorCheck(PACKETS, true, method)));
        for (FaultFamily family : plugins.faults().families()) {
            family.variants().stream().filter(asked).forEach(variant -> {
                String label = FaultLabel.of(family.name(), variant.name());
                findings.put(label, DoctorCheck.of(label, variant.unsupportedReason(controls), variant.summary()));
            });
        }
        return findings;
    }

    /** Reports the version of the system that would be tested, or what is missing, and runs the system's own checks. */
    private List<DoctorCheck> system(DatabaseProvider provider) {
        List<DoctorCheck> findings = new ArrayList<>();
        Binaries binaries = Binaries.of(provider);
        Optional<String> download = program.isEmpty() ? binaries.pendingDownload() : Optional.empty();
        if (download.isPresent()) {
            findings.add(new DoctorCheck(provider.name(), true, download.get() + ", which the first run downloads"));
        } else if (!binaries.needsProgram()) {
            try {
                Map<String, String> description =
                        provider.create(SystemOptions.local(Map.of(), program)).description();
                findings.add(new DoctorCheck(
                        provider.name(), true, description.get("software") + " " + description.get("version")));
            } catch (EnvironmentException | InputException missing) {
                findings.add(new DoctorCheck(provider.name(), false, String.valueOf(missing.getMessage())));
            }
        }
        findings.addAll(binaries.doctorChecks());
        return findings;
    }

    private static void delete(@Nullable Path directory) {
        if (directory == null) {
            return;
        }
        try {
            ScratchFiles.remove(directory);
        } catch (IOException e) {
            throw new EnvironmentException("cannot remove " + directory + ": " + e.getMessage(), e);
        }
    }

    /** Returns the version of Schism, or {@code development} when not running from a jar. */
    public static String version() {
        return Version.ofSchism();
    }

    /**
     * Starts a cluster, checks its adapter against the contract, and removes the cluster. Only the options for the
     * system, the cluster, the workload and the timeouts apply. The node logs are kept in a temporary directory if a
     * check fails.
     *
     * @param progress receives one-line progress messages, including the path of the logs
     * @param listener receives each result as soon as it is known
     * @throws UsageException if the configuration is invalid
     * @throws EnvironmentException if the nodes cannot be launched
     */
    public static ContractReport checkContract(
            RunConfiguration configuration, Consumer<String> progress, Consumer<ContractReport.Result> listener) {
        return ContractRun.execute(configuration, progress, listener);
    }

    /**
     * Like {@link #checkContract}, but if the options name no workload, also tries the operations of each other
     * workload that the adapter declares, on a new cluster. Changes the workload of the options.
     */
    public static ContractReport checkDeclared(
            RunOptions options, Consumer<String> progress, Consumer<ContractReport.Result> listener) {
        return ContractRun.executeDeclared(options, progress, listener);
    }
}
