package io.schism.workloads;

import io.schism.checkers.Checker;
import io.schism.checkers.availability.Availability;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.liveness.Liveness;
import io.schism.checkers.stats.Statistics;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Stores;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A generator, a client and the checkers that belong together. Stateless: all that varies comes with the options. Each workload is a
 * package of its own with one public class, and is listed in {@link io.schism.workloads.catalog.Workloads}.
 */
public interface Workload {
    /** Short, stable name, as on the command line. */
    String name();

    /** The abilities that every session of the system must offer, such as {@link io.schism.workloads.client.Transactions}. */
    default List<Class<?>> needs() {
        return List.of();
    }

    /**
     * Opens a client that is pinned to one node.
     *
     * @param node number of the node, from 0
     * @throws IllegalArgumentException when the system lacks an ability that the workload needs; the message names it
     */
    Client open(Stores stores, int node);

    /** Operations a second when nobody says another rate; 0 for as fast as it goes. */
    default double usualRate() {
        return 400;
    }

    /** Processes for each node when nobody says another number. */
    default int usualProcesses() {
        return 4;
    }

    /** How long clients wait for an answer when nobody says another time. */
    default Duration usualCallTimeout() {
        return Duration.ofSeconds(1);
    }

    /**
     * Whether it asks one node for what was just written on another, so that old answers show if a node hears a little later than the others what they
     * say.
     */
    default boolean seeksOldAnswers() {
        return false;
    }

    /** Whether its runs get {@code --faults targeted} when nobody names faults. */
    default boolean usuallyAimed() {
        return false;
    }

    /** What it draws from the seed for a whole run, by name, values as JSON has them; nothing by default. {@code run.json} keeps it. */
    default Map<String, Object> drawn(WorkloadOptions options) {
        return Map.of();
    }

    /** What the processes do, without rate and time limit. */
    Generator generator(WorkloadOptions options);

    /** {@link #generator} at the rate and for the time of the options. */
    default Generator pacedGenerator(WorkloadOptions options) {
        return Generators.timeLimit(options.timeLimit(), Generators.rate(options.rate(), generator(options)));
    }

    /**
     * What the processes do after every fault is healed: final reads, for example. Nothing by default.
     *
     * @param main the history so far, which tells what keys were used
     */
    default Generator finalGenerator(WorkloadOptions options, History main) {
        return Generators.nothing();
    }

    /** The options that {@link #checkers} look at; none by default. */
    default Set<CheckerOptions.Name> checkerOptions() {
        return Set.of();
    }

    /**
     * What judges the promise that this workload is about, in a run and in a history from elsewhere; at least one.
     *
     * @param options what {@code ./schism check} was told; a run is judged with the defaults
     * @throws IllegalArgumentException when a value does not fit
     */
    List<Checker> checkers(CheckerOptions options);

    /** Returns {@link #checkers} and those that every run gets: statistics, availability and liveness. */
    default List<Checker> runCheckers(WorkloadOptions options, CheckerOptions given) {
        List<Checker> all = new ArrayList<>(checkers(given.withOwnRun(true)));
        all.add(new Statistics());
        all.add(new WhereRecorded(
                operation -> operation.time() >= 0, Availability.ofNodes(options.nodeNames(), options.concurrency())));
        all.add(Liveness.ofRun());
        return List.copyOf(all);
    }
}
