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
    public static <T> T until(Predicate<T> condition, Supplier<T> poll, Duration period, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            T value = poll.get();
            if (condition.test(value) || System.nanoTime() > deadline) {
                return value;
            }
            if (!sleep(period)) {
                return value;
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
