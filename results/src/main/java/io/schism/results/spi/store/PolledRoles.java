package io.schism.results.spi.store;

import io.schism.checkers.spi.replica.Observation;
import io.schism.results.RoleChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Infers role changes from successive status responses. This is less precise than parsing node logs, but works for any
 * system that reports its status. Not thread-safe.
 */
final class PolledRoles {
    private final List<RoleChange> changes = new ArrayList<>();
    private final Map<String, Observation.Status> last = new HashMap<>();

    /** Consumes the next response of any node. */
    void add(Observation observation) {
        if (observation instanceof Observation.Status now && now.coherent()) {
            Observation.Status before = last.put(now.node(), now);
            if (before == null || before.leads() != now.leads() || before.term() != now.term()) {
                changes.add(new RoleChange(
                        now.node(),
                        before == null ? 0 : before.occasion().requestTime(),
                        now.occasion().responseTime(),
                        now.leads() ? RoleChange.Role.LEADER : RoleChange.Role.FOLLOWER,
                        now.term()));
            }
        }
    }

    /** Returns the changes so far, in chronological order. */
    public List<RoleChange> changes() {
        return changes.stream()
                .sorted(Comparator.comparingLong(RoleChange::time))
                .toList();
    }
}
