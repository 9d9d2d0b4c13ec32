package io.schism.learn.internal.play;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * An election that followed a fault on the leader. Immutable.
 *
 * @param fault the name of the fault
 * @param leader the new leader
 * @param nanos the time from the fault until the new leader was elected
 */
record Failover(String fault, String leader, long term, long nanos) {
    /**
     * Returns the failovers of a run in chronological order. Each is measured from the last fault that hit the old
     * leader or its links, because earlier ones did not suffice. An election without such a fault is left out.
     */
    static List<Failover> of(List<RoleChange> roles, List<FaultPeriod> faults) {
        List<RoleChange> elections =
                roles.stream().filter(change -> change.role() == Role.LEADER).toList();
        List<Failover> failovers = new ArrayList<>();
        for (int i = 1; i < elections.size(); i++) {
            RoleChange old = elections.get(i - 1);
            RoleChange next = elections.get(i);
            faults.stream()
                    .filter(fault -> fault.begun() != null && fault.begun() > old.time() && fault.begun() < next.time())
                    .filter(fault -> next.term() > old.term() && hits(fault, old.node()))
                    // A restart is over at once, but any other fault that has been healed did not cause the election.
                    .filter(fault ->
                            fault.healed() == null || fault.healed() > next.time() || fault.has(Effect.RESTARTS))
                    .max(Comparator.comparingLong(FaultPeriod::start))
                    .ifPresent(fault -> failovers.add(
                            new Failover(fault.name(), next.node(), next.term(), next.time() - fault.start())));
        }
        return failovers;
    }

    private static boolean hits(FaultPeriod fault, String node) {
        return fault.down().contains(node) || fault.cutsLinkOf(node);
    }
}
