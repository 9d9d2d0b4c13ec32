package io.schism.harness.system;

import io.schism.checkers.catalog.CheckerOptions;
import io.schism.harness.environment.DoctorCheck;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.docker.image.ImageSpec;
import io.schism.nemesis.schedule.Parameter;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.TransactionShape;
import io.schism.workloads.Workload;
import io.schism.workloads.catalog.Workloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A kind of system that {@code --system} can select: its description, its settings and a factory. Implementations must
 * be stateless.
 *
 * <p>To add a built-in system, implement this interface and {@link TestedSystem}, and register the type in
 * {@link io.schism.harness.system.catalog.Systems}. External systems are registered on the class path in
 * {@code META-INF/services/io.schism.harness.system.SystemType}.
 */
public interface SystemType {
    /** Returns the name that {@code --system} accepts. */
    String name();

    /** Returns a description of one or two sentences, in Markdown. */
    String summary();

    /** Returns the settings that {@code --set} accepts. */
    List<Parameter<?>> settings();

    /** Returns additional Markdown for the reference page, such as supported versions and their differences. */
    default String notes() {
        return "";
    }

    /** Returns the supported workloads, starting with the default. */
    default List<SessionWorkload> workloads() {
        return Workloads.all();
    }

    /**
     * Returns the workloads that the {@code nightly} command runs by default: all except the teaching examples, which
     * even a correct system can fail.
     */
    default List<SessionWorkload> nightlyWorkloads() {
        return workloads().stream()
                .filter(workload -> !workload.description().lesson())
                .toList();
    }

    /**
     * Returns the supported workload with the given name.
     *
     * @throws IllegalArgumentException if there is none; the message lists the supported workloads
     */
    default SessionWorkload workload(String workloadName) {
        return workloads().stream()
                .filter(workload -> workload.name().equals(workloadName))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("workload (" + workloadName
                        + ") is not known for --system "
                        + name()
                        + Spelling.hint(
                                workloadName,
                                workloads().stream().map(SessionWorkload::name).toList())));
    }

    /** Returns the number in the first node's name. By default, nodes are named {@code n1}, {@code n2}, and so on. */
    default int firstNodeNumber() {
        return 1;
    }

    /** Returns the default number of nodes. */
    default int defaultNodeCount() {
        return 5;
    }

    /**
     * Returns whether the system starts its own nodes. If so, it always has {@link #defaultNodeCount} nodes, and
     * options that set the environment or the node count are rejected.
     */
    default boolean startsOwnNodes() {
        return false;
    }

    /** Returns the default faults, in the syntax of {@code --faults}. */
    default String defaultFaults() {
        return "partition,kill,pause";
    }

    /**
     * Returns settings under which a node that is down for a few seconds needs a snapshot to catch up. Runs with
     * {@code --faults targeted} apply these settings.
     */
    default Map<String, String> frequentSnapshotSettings() {
        return Map.of();
    }

    /**
     * Returns settings that enable the system's internal assertions without false alarms. Some nightly runs apply them.
     */
    default Map<String, String> selfCheckSettings() {
        return Map.of();
    }

    /**
     * Returns the fault variants that are injected only when requested by name, such as {@code partition:client-node}.
     */
    default Set<String> optInFaults() {
        return Set.of();
    }

    /** Returns the default request timeout for this workload. */
    default Duration defaultCallTimeout(Workload workload, Map<String, String> settings) {
        return workload.defaultCallTimeout();
    }

    /** Returns the default number of client processes per node for this workload. */
    default int defaultProcessesPerNode(Workload workload) {
        return workload.defaultProcessesPerNode();
    }

    /**
     * Returns the limits on generated transactions (length, number of keys and writes per key) under these settings.
     */
    default TransactionShape transactions(Map<String, String> settings) {
        return TransactionShape.DEFAULT;
    }

    /** Returns the consistency model to check under these settings. Defaults to the strictest. */
    default CheckerOptions guarantees(Map<String, String> settings) {
        return CheckerOptions.ofDefaults();
    }

    /** Returns whether the user must supply the binary to test. */
    default boolean needsProgram() {
        return false;
    }

    /**
     * Returns a one-line reason if this binary or version is unsupported. Returns empty if it is supported, or if the
     * problem is left for {@link #create} to report.
     */
    default Optional<String> unsupportedReason(String program) {
        return Optional.empty();
    }

    /**
     * Creates the system without starting any node. May run the binary or image to read its version.
     *
     * @throws IllegalArgumentException if the options are invalid; the message is one line with a hint
     * @throws EnvironmentException if the binary or image is missing
     */
    TestedSystem create(SystemOptions options);

    /** Creates the system with local nodes and default settings. */
    default TestedSystem create() {
        return create(SystemOptions.local(Map.of(), Optional.empty()));
    }

    /**
     * Returns the {@link TestedSystem#capabilities capabilities} under default settings. Must work even if the binary
     * is not installed.
     */
    default Set<Class<?>> capabilities() {
        return create().capabilities();
    }

    /**
     * Returns the checks that {@code ./schism doctor} prints: the version that would be tested, or what is missing.
     *
     * @param program see {@link SystemOptions#program}
     */
    default List<DoctorCheck> doctorChecks(Optional<String> program) {
        try {
            Map<String, String> description =
                    create(SystemOptions.local(Map.of(), program)).description();
            return List.of(
                    new DoctorCheck(name(), true, description.get("software") + " " + description.get("version")));
        } catch (EnvironmentException missing) {
            return List.of(new DoctorCheck(name(), false, String.valueOf(missing.getMessage())));
        }
    }

    /**
     * Returns the system's binaries that are installed on this machine, as values for {@link SystemOptions#program}. An
     * empty element stands for the default binary.
     */
    default List<Optional<String>> programs() {
        return List.of(Optional.empty());
    }

    /**
     * Returns the local binaries to copy into the container image that runs the harness itself, keyed by their path in
     * that image.
     */
    default Map<String, Path> harnessImageBinaries() {
        return Map.of();
    }

    /**
     * Returns the images that {@code ./schism images} builds for this system.
     *
     * @param programs the binaries to build images for, see {@link SystemOptions#program}; empty for all installed ones
     * @param progress receives a message for each image that cannot be built
     */
    default List<ImageSpec> images(List<String> programs, Consumer<String> progress) {
        return List.of();
    }
}
