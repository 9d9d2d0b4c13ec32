package io.schism.checkers.store;

import java.time.Duration;

/**
 * How much of the past a {@link Pass} retains: everything from the last {@code time}, and {@code revisions} revisions
 * before that. Durations are on the history's clock. The window affects memory and speed, never the verdict.
 *
 * @param votingTime how long a revision waits for the other nodes' watches before it is replayed, so that the log
 *     follows the majority if replicas diverge
 */
record Retention(long revisions, Duration time, Duration votingTime) {
    static final Retention DEFAULT =
            new Retention(StoreChecker.WINDOW_REVISIONS, Duration.ofSeconds(30), Duration.ofSeconds(2));

    private static final int GROWTH = 8;

    /** Returns a larger window, for checking a history again. */
    Retention widened() {
        return new Retention(revisions * GROWTH, time, votingTime);
    }

    /** Returns whether the window's time has passed between two timestamps. Always true without timestamps. */
    boolean elapsed(long since, long now) {
        return since < 0 || now - since >= time.toNanos();
    }
}
