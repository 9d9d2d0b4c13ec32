package io.schism.workloads;

import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.spi.availability.Availability;
import io.schism.checkers.spi.progress.Liveness;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.spi.StatefulWorkload;
import io.schism.workloads.spi.check.ConditionalChecker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Bundles a generator, a client and checkers. Implementations other than a {@link StatefulWorkload} are stateless;
 * all configuration comes from the options. Each workload has its own package with one public class, and is listed in
 * {@link io.schism.workloads.spi.catalog.Workloads}.
 */
public interface Workload {
    /** The condition that a generator's context lacks while a fault waits for a compaction at the latest revision. */
    String QUIET_COMPACTION = "quiet-compaction";

    /** Returns the stable name used on the command line. */
    String name();

    /**
     * Returns the capabilities that every session must have, such as {@link io.schism.workloads.client.Transactions}.
     */
    default List<Class<?>> requiredCapabilities() {
        return List.of();
    }

    /**
     * Opens a client that is pinned to one node.
     *
     * @param node the zero-based node number
     * @throws UsageException if the system lacks a required capability; the message names it
     */
    Client open(SessionFactory stores, int node);

    /**
     * Loads a client library before the main phase, whose first calls would otherwise time out. Must not change any
     * data. Does nothing by default.
     */
    default void warmUp(SessionFactory stores) {}

    /** Returns the default rate in operations per second, or 0 for no limit. */
    default double defaultRate() {
        return 400;
    }

    /**
     * Returns the name of a workload with the same checker and fewer kinds of request, which include these; empty by
     * default. {@code schism shrink} tries it first.
     *
     * @param functions the {@linkplain Operation#f functions} of the operations in a counterexample
     */
    default Optional<String> narrowedTo(Set<String> functions) {
        return Optional.empty();
    }

    /** Returns the default number of processes per node. */
    default int defaultProcessesPerNode() {
        return 4;
    }

    /** Returns the default request timeout. */
    default Duration defaultCallTimeout() {
        return Duration.ofSeconds(1);
    }

    /**
     * Returns whether the workload reads a key on one node right after writing it on another. If so, delaying a node's
     * peer traffic exposes stale reads.
     */
    default boolean probesForStaleReads() {
        return false;
    }

    /** Returns whether each client sends every request to its own node, as by default, rather than to the leader. */
    default boolean pinsClients() {
        return true;
    }

    /** Returns whether the generator compacts the store while its context lacks {@link #QUIET_COMPACTION}. */
    default boolean compactsOnRequest(WorkloadOptions options) {
        return false;
    }

    /** Returns whether runs default to {@code --faults targeted}. */
    default boolean defaultsToTargetedFaults() {
        return false;
    }

    /**
     * Returns whether the workload tests a client library rather than the store. If so, targeted runs keep the
     * servers' timeouts, because those of the library would not shrink with them.
     */
    default boolean testsClients() {
        return false;
    }

    /** Returns the name of the built-in scenarios of {@code --faults targeted}; {@code cluster} by default. */
    default String scenarios() {
        return "cluster";
    }

    /**
     * Returns the run-wide sizes derived from the seed, by name, for {@code run.json}. Empty by
     * default.
     */
    default Map<String, Integer> seededParameters(WorkloadOptions options) {
        return Map.of();
    }

    /**
     * Describes, in one line, what the workload leaves out because the system lacks an optional capability. Empty if
     * it leaves out nothing.
     */
    default Optional<String> untested(WorkloadOptions options) {
        return Optional.empty();
    }

    /** Returns the generator of the main phase, without rate or time limit. */
    Generator generator(WorkloadOptions options);

    /** Returns {@link #generator} limited to the rate and duration in the options, with racing writes. */
    default Generator pacedGenerator(WorkloadOptions options) {
        return options.pace(generator(options));
    }

    /**
     * Returns a new final phase, which runs after all faults are healed, typically for final reads. The caller passes
     * every operation of the main phase to it. Empty by default.
     */
    default FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(Generators.nothing());
    }

    /**
     * Returns how long the checkers need without faults to decide what faults excuse, such as a lease that does not
     * expire. Generated schedules leave such a period regularly in runs that are more than ten times as long. Shorter
     * runs rely on the {@link #finalPhase}. Zero by default.
     */
    default Duration quietPeriod() {
        return Duration.ZERO;
    }

    /**
     * Returns how long replicas may take to converge under the given guarantee. The {@link #finalPhase} starts that
     * much later. Zero by default.
     */
    default Duration settleTime(CheckerOptions options) {
        return Duration.ZERO;
    }

    /** Returns the time after which the final phase is cut short; 30 s by default. */
    default Duration finalPhaseTimeout() {
        return Duration.ofSeconds(30);
    }

    /** Returns the names of the checker options that {@link #checkers} reads. Empty by default. */
    default Set<CheckerOptions.Name> checkerOptions() {
        return Set.of();
    }

    /**
     * Returns the checkers of the workload's guarantee, for both runs and imported histories. Never empty.
     *
     * @param options the options of {@code schism check}; a run is checked with the defaults
     * @throws UsageException if an option has an invalid value
     */
    List<Checker> checkers(CheckerOptions options);

    /** Returns {@link #checkers} plus the checkers of every run: statistics, availability and liveness. */
    default List<Checker> runCheckers(WorkloadOptions options, CheckerOptions checkerOptions) {
        List<Checker> all = new ArrayList<>(checkers(checkerOptions.withOwnRun(true)));
        all.add(new Statistics());
        all.add(new ConditionalChecker.Incremental(
                operation -> operation.time() >= 0, Availability.ofNodes(options.nodeNames(), options.concurrency())));
        all.add(Liveness.ofRun());
        return List.copyOf(all);
    }
}
