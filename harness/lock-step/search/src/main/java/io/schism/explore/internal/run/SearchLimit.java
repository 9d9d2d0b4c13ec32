package io.schism.explore.internal.run;

import io.schism.lockstep.spi.engine.pool.Cutoff;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The end of a search's time, from which the deadlines of its other phases are measured. A limit that the user has not
 * chosen is <em>soft</em>: it moves with each episode that the search needs for a verdict. Thread-safe.
 */
final class SearchLimit {
    private final Duration time;
    private final boolean soft;
    private final LongSupplier nanoClock;
    private volatile long lastNeeded;

    SearchLimit(Duration time, boolean soft, LongSupplier nanoClock) {
        this.time = time;
        this.soft = soft;
        this.nanoClock = nanoClock;
        lastNeeded = nanoClock.getAsLong();
    }

    boolean isSoft() {
        return soft;
    }

    /** Notes the end of an episode without which the search could not pass. */
    void addNeededEpisode() {
        if (soft) {
            lastNeeded = nanoClock.getAsLong();
        }
    }

    /** Returns a cutoff that passes some further time after a search that starts now, or when {@code running} does. */
    Cutoff plus(Duration further, Cutoff running) {
        long start = nanoClock.getAsLong();
        return new Cutoff(
                () -> running.getAsBoolean() && (isWithin(start, time.plus(further)) || isWithin(lastNeeded, further)));
    }

    private boolean isWithin(long since, Duration limit) {
        return Duration.ofNanos(nanoClock.getAsLong() - since).compareTo(limit) < 0;
    }
}
