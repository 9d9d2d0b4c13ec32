package io.schism.checkers.spi.availability;

import io.schism.checkers.spi.history.FaultPeriod;
import java.util.List;

/**
 * The unavailability around one fault.
 *
 * @param downtime the longest unavailability that overlaps the fault, in nanoseconds
 * @param recovery the time from healing to the next success, in nanoseconds; {@link #NEVER} if the fault was not healed
 *     or no success followed
 */
record Outage(FaultPeriod fault, long downtime, long recovery) {
    static final long NEVER = -1;

    /**
     * Measures the outage separately for reads and for writes, and returns the longer of the two downtimes and the
     * longer of the two recovery times.
     */
    public static Outage of(FaultPeriod fault, List<Unavailability> kinds) {
        long downtime =
                kinds.stream().mapToLong(kind -> kind.around(fault)).max().orElse(0);
        boolean recovered = kinds.stream().allMatch(kind -> kind.recovery(fault) != NEVER);
        long recovery =
                kinds.stream().mapToLong(kind -> kind.recovery(fault)).max().orElse(NEVER);
        return new Outage(fault, downtime, recovered ? recovery : NEVER);
    }
}
