package io.schism.nemesis.spi.plan;

import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.PlannedFault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The faults that the nemesis will inject. Immutable.
 *
 * @param faults the faults, sorted by {@link PlannedFault#at()}, with unique IDs
 */
public record Plan(List<PlannedFault> faults) {
    /** No faults at all. */
    public static final Plan NONE = new Plan(List.of());

    public Plan {
        List<PlannedFault> ordered = new ArrayList<>(faults);
        ordered.sort(Comparator.comparing(PlannedFault::at).thenComparing(PlannedFault::id));
        Set<Integer> seen = new HashSet<>();
        for (PlannedFault fault : ordered) {
            if (!seen.add(fault.id())) {
                throw new UsageException("two planned faults have the id " + fault.id() + "; ids must be unique");
            }
        }
        faults = List.copyOf(ordered);
    }
}
