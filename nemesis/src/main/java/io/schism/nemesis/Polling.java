package io.schism.nemesis;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Polls until a condition holds. */
public final class Polling {
    private Polling() {}

    /**
     * Polls immediately and then once per {@code period}.
     *
     * @return the first value that satisfies the condition, or the last value after a timeout or an interrupt; the
     *     interrupt flag stays set
     */
    public static <T> T until(Predicate<T> wanted, Supplier<T> look, Duration period, Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            T seen = look.get();
            if (wanted.test(seen) || System.nanoTime() > deadline) {
                return seen;
            }
            if (!sleep(period)) {
                return seen;
            }
        }
    }

    /** Sleeps for the given time. Returns false if interrupted, leaving the interrupt flag set. */
    public static boolean sleep(Duration time) {
        try {
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
