package io.schism.harness.run;

import io.schism.harness.clock.VdsoProbe;
import io.schism.harness.disk.NodeDisks;
import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Finding;
import io.schism.harness.environment.ScratchFiles;
import io.schism.harness.environment.docker.DockerEngine;
import io.schism.harness.environment.docker.DockerEngine.EngineLimits;
import io.schism.harness.environment.local.cgroup.ControlGroups;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.TestedSystem;
import io.schism.harness.system.catalog.Systems;
import io.schism.nemesis.DirectoryTree;
import io.schism.nemesis.catalog.FaultCatalog;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.schedule.FaultLabel;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks which features this machine supports and how to enable the missing ones. Not thread-safe. */
public final class Doctor {
    private final Optional<String> program;
    private final List<String> hosts;

    /**
     * Creates a doctor for this machine. {@code program} is the binary under test; empty selects the system's default.
     */
    public Doctor(Optional<String> program) {
        this(program, List.of());
    }

    /** Creates a doctor that also checks the given hosts of the {@code ssh} environment. */
    public Doctor(Optional<String> program, List<String> hosts) {
        this.program = Objects.requireNonNull(program, "program");
        this.hosts = List.copyOf(hosts);
    }

    /** Checks the systems, the environments and the prerequisites of faults on local nodes. */
    public List<Finding> machine() {
        List<Callable<List<Finding>>> questions = new ArrayList<>();
        questions.add(() -> List.of(new Finding("machine", true, Version.ofMachine())));
        Systems.all().forEach(type -> questions.add(() -> type.findings(program)));
        questions.add(Doctor::local);
        questions.add(Doctor::disks);
        questions.add(Doctor::docker);
        // The checks wait for processes or for Docker, so they run in parallel.
        ExecutorService asking = Executors.newFixedThreadPool(questions.size());
        try {
            List<Finding> findings = new ArrayList<>();
            for (Future<List<Finding>> answer : asking.invokeAll(questions)) {
                try {
                    findings.addAll(answer.get());
                } catch (ExecutionException e) {
                    findings.add(new Finding("doctor", false, "a check failed: " + e.getCause()));
                }
            }
            return findings;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while checking this machine", e);
        } finally {
            asking.shutdown();
        }
    }

    /**
     * Returns the availability of each fault, preceded by the packet manipulation method if there is a choice. Returns
     * a single finding with the reason if the environment cannot create nodes of this system.
     *
     * @param environment {@code local}, {@code docker} or {@code ssh}
     * @param name the name of the system
     */
    public List<Finding> faults(String environment, String name) {
        RunOptions run = RunConfiguration.builder().environment(environment).system(name);
        if (environment.equals("ssh")) {
            run.hosts(hosts);
        } else {
            run.nodes(5);
        }
        program.ifPresent(run::program);
        RunConfiguration configuration = run.build();
        Path folder = null;
        try {
            folder = ScratchFiles.folder("doctor");
            TestedSystem system = Systems.named(name).create(SystemOptions.local(Map.of(), program));
            try (Environment made = Environments.create(configuration, system, folder, true, line -> {})) {
                Controls controls = new FaultPlanning(configuration).controls(made, system);
                Stream<Finding> means = made.network().means().stream().map(how -> new Finding("packets", true, how));
                Stream<Finding> faults = FaultCatalog.standard().families().stream()
                        .flatMap(family -> family.variants().stream()
                                .map(variant -> finding(
                                        FaultLabel.of(family.name(), variant.name()),
                                        variant.refusal(controls),
                                        variant.summary())));
                return Stream.concat(means, faults).toList();
            }
        } catch (EnvironmentException none) {
            return List.of(new Finding("nodes", false, String.valueOf(none.getMessage())));
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a temporary directory: " + e.getMessage(), e);
        } finally {
            delete(folder);
        }
    }

    /** Checks support for local nodes, clock faults and cgroups. */
    private static List<Finding> local() {
        List<Finding> findings = new ArrayList<>();
        findings.add(new Finding("local", true, "nodes can run as local processes"));
        findings.add(finding("clocks", VdsoProbe.refusal(), "clock faults are supported"));
        Map<String, List<String>> refusals =
                ControlGroups.ofThisMachine("doctor").refusals();
        refusals.forEach((why, controllers) ->
                findings.add(new Finding("cgroups", false, "no " + String.join(", ", controllers) + ": " + why)));
        if (refusals.isEmpty()) {
            findings.add(new Finding("cgroups", true, "freeze, memory and CPU faults are supported"));
        }
        return findings;
    }

    private static List<Finding> disks() throws IOException {
        Path folder = null;
        try {
            folder = ScratchFiles.folder("doctor");
            try (NodeDisks disks = NodeDisks.create(List.of(new Node("n1")), folder, false)) {
                return List.of(finding("disks", disks.lossRefusal(), "disk faults and power loss are supported"));
            }
        } finally {
            delete(folder);
        }
    }

    private static Finding finding(String name, Optional<String> refusal, String words) {
        return new Finding(name, refusal.isEmpty(), refusal.orElse(words));
    }

    /** Checks the container engine and lists the features that its setup rules out. */
    private static List<Finding> docker() {
        Optional<String> refusal = DockerEngine.refusal();
        if (refusal.isPresent()) {
            return List.of(new Finding("docker", false, refusal.get()));
        }
        try {
            DockerEngine engine = DockerEngine.connect();
            EngineLimits limits = engine.limits();
            List<Finding> findings = new ArrayList<>();
            findings.add(new Finding(
                    "docker", limits.clients().isEmpty(), limits.clients().orElseGet(engine::description)));
            limits.mounts().ifPresent(why -> findings.add(new Finding("docker disks", false, why)));
            limits.control().ifPresent(why -> findings.add(new Finding("docker cgroups", false, why)));
            return findings;
        } catch (EnvironmentException e) {
            return List.of(new Finding("docker", false, String.valueOf(e.getMessage())));
        }
    }

    private static void delete(@Nullable Path folder) {
        if (folder == null) {
            return;
        }
        try {
            DirectoryTree.remove(folder);
        } catch (IOException e) {
            throw new EnvironmentException("cannot remove " + folder + ": " + e.getMessage(), e);
        }
    }
}
