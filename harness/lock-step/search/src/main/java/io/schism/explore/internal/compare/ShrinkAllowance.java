package io.schism.explore.internal.compare;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The time for shrinking failures whose symptom the reference has too. Few of them turn out to be new, so beyond an
 * initial allowance they get no more time than the rest of the search has had. Not thread-safe.
 */
final class ShrinkAllowance {
    private final Duration initial;
    private final LongSupplier nanoTime;
    private final long start;
    private Duration spent = Duration.ZERO;

    /** Creates an allowance that starts at, and never exceeds, {@code initial}. */
    ShrinkAllowance(Duration initial, LongSupplier nanoTime) {
        this.initial = initial;
        this.nanoTime = nanoTime;
        start = nanoTime.getAsLong();
    }

    /** Returns the time limit of the next shrink. */
    Duration available() {
        Duration earned = Duration.ofNanos(nanoTime.getAsLong() - start).minus(spent);
        Duration debt = spent.minus(earned);
        return debt.isNegative() ? initial : debt.compareTo(initial) < 0 ? initial.minus(debt) : Duration.ZERO;
    }

    void charge(Duration used) {
        spent = spent.plus(used);
    }
}
