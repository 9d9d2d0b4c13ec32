package io.schism.nemesis.spi.plan;

import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Intensity;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Options that control how faults are distributed over a run. Immutable.
 *
 * @param timeLimit the duration of the run
 * @param interval the mean time between the starts of consecutive faults
 * @param shortestHold the minimum hold time of a fault
 * @param longestHold the maximum hold time of a fault
 * @param quietBefore the fault-free period at the start of the run
 * @param quietAfter the fault-free period at the end of the run, which shows the recovery
 * @param overlaps whether a fault may start while another is active
 * @param keepQuorum whether faults must keep the quorum intact
 */
public record FaultDistribution(
        Duration timeLimit,
        Duration interval,
        Duration shortestHold,
        Duration longestHold,
        Duration quietBefore,
        Duration quietAfter,
        boolean overlaps,
        boolean keepQuorum) {
    private static final Duration QUIET_BEFORE = Duration.ofSeconds(3);
    private static final Duration QUIET_AFTER = Duration.ofSeconds(5);
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

    public FaultDistribution {
        if (timeLimit.isNegative() || timeLimit.isZero()) {
            throw new UsageException("time limit (" + timeLimit + ") must be positive, such as 30s");
        }
        if (interval.isNegative() || interval.isZero()) {
            throw new UsageException("fault interval (" + interval + ") must be positive, such as 5s");
        }
        if (shortestHold.isNegative() || longestHold.compareTo(shortestHold) < 0) {
            throw new UsageException("the hold range (" + shortestHold + " to " + longestHold
                    + ") is invalid; give the shorter, non-negative time first");
        }
    }

    /** Returns the distribution of an intensity, with fault-free periods that suit the time scale of the cluster. */
    public static FaultDistribution of(Intensity intensity, Duration timeLimit, int timeScale) {
        Duration fifth = timeLimit.dividedBy(5);
        return new FaultDistribution(
                timeLimit,
                intensity.interval(),
                intensity.shortestHold(),
                intensity.longestHold(),
                Collections.min(List.of(QUIET_BEFORE.multipliedBy(timeScale), fifth)),
                Collections.min(List.of(QUIET_AFTER.multipliedBy(timeScale), fifth)),
                intensity.overlaps(),
                intensity.keepsQuorum());
    }

    /** Returns a copy whose faults, and the intervals between them, are stretched. */
    public FaultDistribution scaled(TimeScale scale) {
        return new FaultDistribution(
                timeLimit,
                scale.apply(interval),
                scale.apply(shortestHold),
                scale.apply(longestHold),
                quietBefore,
                quietAfter,
                overlaps,
                keepQuorum);
    }

    /** Returns a copy with a different mean interval. */
    public FaultDistribution withInterval(Duration other) {
        return new FaultDistribution(
                timeLimit, other, shortestHold, longestHold, quietBefore, quietAfter, overlaps, keepQuorum);
    }

    /**
     * Returns a copy whose interval is short enough to fit the given number of faults, but is not reduced below 1 s.
     */
    public FaultDistribution withRoomFor(int faults) {
        Duration room = timeLimit.minus(quietBefore).minus(quietAfter).minus(shortestHold);
        // Consecutive faults are at most 1.5 intervals apart.
        Duration fitting = room.multipliedBy(2).dividedBy(3L * Math.max(1, faults - 1));
        Duration clamped = fitting.compareTo(MIN_INTERVAL) > 0 ? fitting : MIN_INTERVAL;
        return faults > 1 && clamped.compareTo(interval) < 0 ? withInterval(clamped) : this;
    }

    /** Returns a copy that keeps the quorum intact. */
    public FaultDistribution keepingQuorum() {
        return new FaultDistribution(
                timeLimit, interval, shortestHold, longestHold, quietBefore, quietAfter, overlaps, true);
    }
}
