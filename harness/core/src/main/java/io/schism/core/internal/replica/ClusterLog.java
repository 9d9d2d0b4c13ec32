package io.schism.core.internal.replica;

import io.schism.api.event.EventStream;
import io.schism.api.event.RunEvent;
import io.schism.checkers.replica.Observation;
import io.schism.nemesis.control.Node;
import io.schism.results.FaultWindow;
import io.schism.results.RoleChange;
import io.schism.results.internal.store.FaultLog;
import io.schism.results.spi.PolledRoles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Remembers the faults, roles and progress of the nodes, so that a run never reads them from its files. Thread-safe. */
public final class ClusterLog {
    private final FaultLog faults = new FaultLog();
    private final List<RoleChange> loggedRoles = new ArrayList<>();
    private final PolledRoles polledRoles = new PolledRoles();
    private final Map<String, Long> highestApplied = new HashMap<>();

    /** Subscribes to the events of a run. */
    public ClusterLog(EventStream events) {
        events.subscribeDirect(RunEvent.FaultChanged.class, this::onFault);
        events.subscribeDirect(RunEvent.RoleChanged.class, this::onRole);
        events.subscribeDirect(RunEvent.ReplicaObserved.class, this::onReplica);
    }

    private synchronized void onFault(RunEvent.FaultChanged event) {
        faults.add(event.fault());
    }

    private synchronized void onRole(RunEvent.RoleChanged event) {
        loggedRoles.add(new RoleChange(event.node().name(), event.time(), event.time(), event.role(), event.term()));
    }

    private synchronized void onReplica(RunEvent.ReplicaObserved event) {
        polledRoles.add(event.observation());
        if (event.observation() instanceof Observation.Status status) {
            highestApplied.merge(status.node(), status.applied(), Math::max);
        }
    }

    /** Returns the faults so far, ordered by id. */
    public synchronized List<FaultWindow> faults() {
        return faults.faults();
    }

    /** Returns the role changes in chronological order: those from the node logs or, if there are none, from polls. */
    public synchronized List<RoleChange> roles() {
        loggedRoles.sort(Comparator.comparingLong(RoleChange::time));
        return loggedRoles.isEmpty() ? polledRoles.changes() : List.copyOf(loggedRoles);
    }

    /** Returns the highest index, because the last one hides the progress that a node made before a restart or a wipe. */
    public synchronized Optional<Long> highestApplied(Node node) {
        return Optional.ofNullable(highestApplied.get(node.name()));
    }
}
