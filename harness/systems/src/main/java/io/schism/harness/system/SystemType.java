package io.schism.harness.system;

import io.schism.checkers.catalog.CheckerOptions;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Finding;
import io.schism.harness.environment.docker.image.Recipe;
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
 * A system as {@code --system} names it: what it is, what can be set, how one is made. A new system is a package with an implementation of
 * this and of {@link TestedSystem}, and a line in {@link io.schism.harness.system.catalog.Systems}; one that comes from outside this
 * project is named in a file {@code META-INF/services/io.schism.harness.system.SystemType} on the class path instead. Stateless.
 */
public interface SystemType {
    /** What {@code --system} calls it. */
    String name();

    /** What it is, in a sentence or two of Markdown. */
    String summary();

    /** What {@code --set} can set. */
    List<Parameter<?>> settings();

    /** What else the reference page says, as Markdown: versions, known differences. */
    default String notes() {
        return "";
    }

    /** What clients can do with it, the usual first. */
    default List<SessionWorkload> workloads() {
        return Workloads.all();
    }

    /** Those that a night runs when its file names none: all that a healthy system passes. */
    default List<SessionWorkload> nightlyWorkloads() {
        return workloads().stream()
                .filter(workload -> !workload.description().lesson())
                .toList();
    }

    /**
     * The one of these workloads that has this name.
     *
     * @throws IllegalArgumentException when there is none; the message lists those there are
     */
    default SessionWorkload workload(String wanted) {
        return workloads().stream()
                .filter(workload -> workload.name().equals(wanted))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("workload (" + wanted + ") is not known for --system "
                        + name()
                        + Spelling.choice(
                                wanted,
                                workloads().stream().map(SessionWorkload::name).toList())));
    }

    /** Number of the first node in its name: nodes are {@code n1}, {@code n2}, … unless the system names them otherwise. */
    default int firstNode() {
        return 1;
    }

    /** How many nodes a run has when nobody says another number. */
    default int usualNodes() {
        return 5;
    }

    /**
     * Returns whether the system starts its nodes itself. It then always has {@link #usualNodes} of them, and a run
     * refuses the options that say where nodes run and how many there are.
     */
    default boolean startsOwnNodes() {
        return false;
    }

    /** The faults of a run when nobody names any, as {@code --faults} takes them. */
    default String usualFaults() {
        return "partition,kill,pause";
    }

    /** Settings with which a node that was away for seconds needs a snapshot to catch up. Runs with aimed faults get them. */
    default Map<String, String> frequentSnapshots() {
        return Map.of();
    }

    /** Settings with which nodes check themselves, without false alarms. Some runs of a night get them. */
    default Map<String, String> selfChecks() {
        return Map.of();
    }

    /** Variants of faults that its runs get only when they are named, such as {@code partition:client-node}. */
    default Set<String> faultsOnlyNamed() {
        return Set.of();
    }

    /** How long clients of this workload wait for an answer when nobody says another time. */
    default Duration usualCallTimeout(Workload workload, Map<String, String> settings) {
        return workload.usualCallTimeout();
    }

    /** Processes of this workload for each node when nobody says another number. */
    default int usualProcesses(Workload workload) {
        return workload.usualProcesses();
    }

    /** What the transactions of its clients are like under these settings. */
    default TransactionShape transactions(Map<String, String> settings) {
        return TransactionShape.USUAL;
    }

    /** What checkers are told about its promise under these settings: the strictest, unless one of them says less. */
    default CheckerOptions promise(Map<String, String> settings) {
        return CheckerOptions.ofDefaults();
    }

    /** Whether there is nothing to test until the user names a program of his own. */
    default boolean needsProgram() {
        return false;
    }

    /** Why nodes cannot be of this program or version, in one line; empty when they can, or when {@link #create} will say so. */
    default Optional<String> refusal(String program) {
        return Optional.empty();
    }

    /**
     * Makes one. No node is started, but a program or an image may be asked for its version.
     *
     * @throws IllegalArgumentException for options that are wrong, in one line with the mend
     * @throws EnvironmentException when the program or the image is missing
     */
    TestedSystem create(SystemOptions options);

    /** Makes one of local nodes, with all defaults. */
    default TestedSystem create() {
        return create(SystemOptions.local(Map.of(), Optional.empty()));
    }

    /** What clients can do with all defaults, as {@link TestedSystem#abilities} says it. No program is needed to tell. */
    default Set<Class<?>> abilities() {
        return create().abilities();
    }

    /**
     * What {@code ./schism doctor} says about it: the version that would be tested, or what is missing.
     *
     * @param program as in {@link SystemOptions#program}
     */
    default List<Finding> findings(Optional<String> program) {
        try {
            Map<String, String> description =
                    create(SystemOptions.local(Map.of(), program)).description();
            return List.of(new Finding(name(), true, description.get("software") + " " + description.get("version")));
        } catch (EnvironmentException missing) {
            return List.of(new Finding(name(), false, String.valueOf(missing.getMessage())));
        }
    }

    /** The programs of this system that are found on this machine, as {@link SystemOptions#program} takes them; one empty for a system without. */
    default List<Optional<String>> programs() {
        return List.of(Optional.empty());
    }

    /** Programs of this machine that its nodes need in the image of the harness, by their places there. */
    default Map<String, Path> forHarnessImage() {
        return Map.of();
    }

    /**
     * The images that {@code ./schism images} builds for it.
     *
     * @param programs the programs that are wanted in them, as in {@link SystemOptions#program}; none for all that are found here
     * @param narrator told which image cannot be built
     */
    default List<Recipe> images(List<String> programs, Consumer<String> narrator) {
        return List.of();
    }
}
