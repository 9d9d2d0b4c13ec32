package io.schism.explore.internal.run;

import java.time.Duration;
import java.util.function.LongSupplier;

/** The time limit of a search, which can be paused for a bounded total time. It expires for good. Thread-safe. */
final class SearchTimer {
    private final LongSupplier nanoClock;
    private long last;
    private long remaining;
    private long remainingPause;
    private boolean paused;

    /** Starts the timer. */
    SearchTimer(Duration limit, Duration maxPause, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        last = nanoClock.getAsLong();
        remaining = limit.toNanos();
        remainingPause = maxPause.toNanos();
    }

    synchronized void pause() {
        advance();
        paused = true;
    }

    synchronized void resume() {
        advance();
        paused = false;
    }

    synchronized boolean hasTime() {
        advance();
        return remaining > 0;
    }

    private void advance() {
        long elapsed = nanoClock.getAsLong() - last;
        long credited = paused ? Math.min(elapsed, remainingPause) : 0;
        last += elapsed;
        remainingPause -= credited;
        remaining -= elapsed - credited;
    }
}
