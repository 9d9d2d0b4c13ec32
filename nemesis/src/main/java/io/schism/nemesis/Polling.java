package io.schism.nemesis;

import io.schism.base.spi.thread.Deadline;
import io.schism.base.spi.thread.Sleep;
import java.time.Duration;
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
        return Deadline.after(timeout).poll(poll, condition, period);
    }

    /** Sleeps for the given time. Returns false if interrupted, leaving the interrupt flag set. */
    public static boolean sleep(Duration time) {
        return Sleep.forTime(time);
    }
}
