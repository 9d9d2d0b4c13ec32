package io.schism.nemesis.spi.plan;

import java.time.Duration;

/**
 * Interrupts the faults of a long run, so that checks that faults excuse can complete before a restart erases what they
 * look for. Quiet periods take at most a tenth of the run. Each instance serves one schedule. Not thread-safe.
 */
public final class QuietPeriods {
    /** The time with faults before each quiet period, as a multiple of its length. */
    private static final int SPACING = 9;

    private final Duration length;
    private Duration lastEnd = Duration.ZERO;

    /** Creates quiet periods of the given length; zero for none. */
    public QuietPeriods(Duration length) {
        this.length = length;
    }

    /**
     * Returns when the next fault starts: as planned, or after a quiet period if one is due. None is due near the end
     * of the run, because the final phase is quiet anyway. Times are relative to the start of the run.
     *
     * @param healed when all earlier faults have been healed
     */
    public Duration nextStart(Duration planned, Duration healed, Duration timeLimit) {
        Duration end = healed.plus(length);
        if (length.isZero()
                || planned.minus(lastEnd).compareTo(length.multipliedBy(SPACING)) < 0
                || end.plus(length).compareTo(timeLimit) > 0) {
            return planned;
        }
        lastEnd = end.compareTo(planned) > 0 ? end : planned;
        return lastEnd;
    }
}
