package io.schism.checkers.availability;

import io.schism.checkers.availability.Served.Interval;
import io.schism.checkers.availability.Served.Moments;
import io.schism.checkers.history.FaultPeriod;
import java.util.List;

/**
 * What a fault cost.
 *
 * @param downtime the longest time without a success that reaches into the fault, in nanoseconds
 * @param recovery time from the healing to the next success, in nanoseconds; {@link #NEVER} when there was none or no healing
 */
record Outage(FaultPeriod fault, long downtime, long recovery) {
    static final long NEVER = -1;

    /** Returns the worse of reads and writes. */
    static Outage of(FaultPeriod fault, List<Unavailability> kinds) {
        long downtime =
                kinds.stream().mapToLong(kind -> kind.around(fault)).max().orElse(0);
        boolean recovered = kinds.stream().allMatch(kind -> kind.recovery(fault) != NEVER);
        long recovery =
                kinds.stream().mapToLong(kind -> kind.recovery(fault)).max().orElse(NEVER);
        return new Outage(fault, downtime, recovered ? recovery : NEVER);
    }

    /** For the part of it that these successes belong to. */
    static Outage of(FaultPeriod fault, Moments successes, Served served) {
        long downtime = successes.longestGapTouching(Interval.of(fault), served.run(), served.idle());
        long next = fault.healed() ? successes.next(fault.to()) : NEVER;
        return new Outage(fault, downtime, next == NEVER ? NEVER : next - fault.to());
    }
}
