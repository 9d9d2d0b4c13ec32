package io.schism.results.spi.store;

import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.replica.Observation;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.results.RoleChange;
import io.schism.results.spi.run.Resources;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the faults, and the roles, states and resource usage of the nodes, so that a run never reads them from its
 * files. Thread-safe.
 */
public final class ClusterLog {
    private final FaultLog faults = new FaultLog();
    private final List<RoleChange> loggedRoles = new ArrayList<>();
    private final PolledRoles polledRoles = new PolledRoles();
    private final List<Observation> observations = new ArrayList<>();
    private final List<Resources.Sample> samples = new ArrayList<>();

    /** Records a step in the life of a fault. */
    public synchronized void add(FaultEvent event) {
        faults.add(event);
    }

    /** Records a role change that a node logged. */
    public synchronized void add(RoleChange change) {
        loggedRoles.add(change);
    }

    /** Records a node's response to a poll. */
    public synchronized void add(Observation observation) {
        observations.add(observation);
        polledRoles.add(observation);
    }

    /** Records a measurement of resource usage. */
    public synchronized void add(Resources.Sample sample) {
        samples.add(sample);
    }

    /** Returns the nodes' responses so far, in order of arrival. */
    public synchronized List<Observation> observations() {
        return List.copyOf(observations);
    }

    /** Returns the resource usage so far. */
    public synchronized Resources resources() {
        return new Resources(List.copyOf(samples));
    }

    /** Returns the faults so far, ordered by id. */
    public synchronized List<FaultPeriod> faults() {
        return faults.faults();
    }

    /** Returns the role changes in chronological order: those from the node logs or, if there are none, from polls. */
    public synchronized List<RoleChange> roles() {
        loggedRoles.sort(Comparator.comparingLong(RoleChange::time));
        return loggedRoles.isEmpty() ? polledRoles.changes() : List.copyOf(loggedRoles);
    }

    /**
     * Returns the highest index, because the last one hides the progress that a node made before a restart or a wipe.
     */
    public synchronized Optional<Long> highestApplied(Node node) {
        return observations.stream()
                .filter(each ->
                        each instanceof Observation.Status && each.node().equals(node.name()))
                .map(each -> ((Observation.Status) each).applied())
                .max(Long::compare);
    }
}
