package io.schism.tune.internal;

import java.time.Duration;

/**
 * How long the trials of one election timeout take. Immutable.
 *
 * @param spent the time so far, including the start of the cluster
 * @param cycle the time from one failover to the next
 */
public record Pace(Duration election, Duration spent, int failovers, Duration cycle) {
    /** About this many election timeouts pass in each cycle: before the faults, in the failover, and to settle. */
    private static final int TIMEOUTS_PER_CYCLE = 5;

    /** A guess at the part of a cycle that no timeout shortens, mostly the restart of a node. */
    private static final Duration RESTART = Duration.ofSeconds(3);

    /** Failover times vary, so an estimate from a few of them gets this much room. */
    private static final double RESERVE = 1.25;

    /** Returns the pace of trials that have not begun. */
    static Pace of(Duration election) {
        return new Pace(election, Duration.ZERO, 0, Duration.ZERO);
    }

    /** Returns the cycle that is expected without a measurement, in seconds. Budgets are split in this proportion. */
    static double weight(Duration election, Duration stall) {
        return election.multipliedBy(TIMEOUTS_PER_CYCLE)
                        .plus(stall)
                        .plus(RESTART)
                        .toMillis()
                / 1e3;
    }

    /** Returns the sentence that asks for a budget which covers an estimate, in whole minutes. */
    static String askFor(Duration estimate) {
        return "Run again with --budget " + (long) Math.ceil(estimate.toMillis() * RESERVE / 60_000) + "m.";
    }

    /** Adds a failover that ended at this time. The first cycle includes the start, so the second replaces it. */
    Pace withFailoverAt(Duration time) {
        Duration earlier = cycle.multipliedBy(Math.max(0, failovers - 1));
        Duration mean = failovers == 0 ? time : earlier.plus(time.minus(spent)).dividedBy(failovers);
        return new Pace(election, time, failovers + 1, mean);
    }

    /** Returns the pace after the cluster has stopped and its history has been checked. */
    Pace endedAt(Duration time) {
        return new Pace(election, time, failovers, cycle);
    }

    /** Returns how long a new cluster takes for this many failovers. */
    Duration timeFor(int count) {
        return spent.plus(cycle.multipliedBy(count - failovers));
    }

    /** Returns a bound for another timeout: the trials grow at most in proportion to it. */
    Duration timeFor(int count, Duration other) {
        double factor = Math.max(1, (double) other.toMillis() / election.toMillis());
        return Duration.ofMillis(Math.round(timeFor(count).toMillis() * factor));
    }
}
