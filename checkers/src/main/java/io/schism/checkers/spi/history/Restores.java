package io.schism.checkers.spi.history;

import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import java.util.List;

/**
 * The periods in which the whole cluster was restored from a snapshot. A restore resets terms and revisions, so values
 * from before and after it are not comparable. Times are in nanoseconds. Immutable.
 */
public record Restores(List<FaultPeriod> periods) {

    public Restores {
        periods = List.copyOf(periods);
    }

    /** Returns the restores that a history records. */
    public static Restores in(History history) {
        return among(FaultTimeline.of(history).periods());
    }

    /** Returns the restores among faults that have begun. */
    public static Restores among(List<FaultPeriod> faults) {
        return new Restores(faults.stream()
                .filter(fault -> fault.has(Effect.RESTORES_SNAPSHOT))
                .toList());
    }

    /**
     * Returns whether a restore overlaps the given time interval. A request that ran during such an interval may have
     * been served before or after the restore.
     */
    public boolean during(long from, long to) {
        return periods.stream().anyMatch(restore -> restore.from() <= to && restore.endOr(Long.MAX_VALUE) >= from);
    }

    /** Returns the number of restores completed by the given time. */
    public long before(long time) {
        return periods.stream()
                .filter(restore -> restore.endOr(Long.MAX_VALUE) < time)
                .count();
    }
}
