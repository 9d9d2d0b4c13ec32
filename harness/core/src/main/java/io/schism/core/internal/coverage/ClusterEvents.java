package io.schism.core.internal.coverage;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.RoleChange;
import io.schism.results.spi.store.ClusterLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What happened to the nodes of a run, as recorded outside its history. Immutable.
 *
 * @param faults the faults, ordered by id
 * @param roles the role changes in chronological order; empty if unknown
 * @param snapshots the number of snapshots that nodes installed, or null if unknown
 */
public record ClusterEvents(
        List<FaultPeriod> faults,
        List<RoleChange> roles,
        @Nullable Long snapshots) {
    public ClusterEvents {
        faults = List.copyOf(faults);
        roles = List.copyOf(roles);
    }

    /** Returns the events between two times in nanoseconds, and the role that each node had at the first. */
    ClusterEvents between(long from, long to) {
        Map<String, RoleChange> initial = new HashMap<>();
        List<RoleChange> changes = new ArrayList<>();
        for (RoleChange change : roles) {
            if (change.time() < from) {
                initial.put(change.node(), change);
            } else if (change.time() <= to) {
                changes.add(change);
            }
        }
        changes.addAll(initial.values());
        changes.sort(Comparator.comparingLong(RoleChange::time));
        return new ClusterEvents(
                faults.stream().filter(fault -> fault.overlaps(from, to)).toList(), changes, snapshots);
    }

    /** Returns a log that records the faults, roles, polls and resource usage of a run from now on. */
    public static ClusterLog follow(EventStream events) {
        ClusterLog log = new ClusterLog();
        events.subscribeDirect(RunEvent.FaultChanged.class, event -> log.add(event.fault()));
        events.subscribeDirect(
                RunEvent.RoleChanged.class,
                event -> log.add(
                        new RoleChange(event.node().name(), event.time(), event.time(), event.role(), event.term())));
        events.subscribeDirect(RunEvent.ReplicaObserved.class, event -> log.add(event.observation()));
        events.subscribeDirect(RunEvent.ResourcesSampled.class, event -> log.add(event.sample()));
        return log;
    }
}
