package io.schism.base.spi.thread;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A point in real time, on the monotonic clock, at which a wait ends. Immutable. */
public final class Deadline {
    private final long start = System.nanoTime();
    private final long nanos;

    private Deadline(long nanos) {
        this.nanos = nanos;
    }

    /** Returns the deadline that passes after a time from now. A time above 292 years counts as that long. */
    public static Deadline after(Duration time) {
        return new Deadline(Math.max(0, TimeUnit.NANOSECONDS.convert(time)));
    }

    public boolean passed() {
        return remainingNanos() == 0;
    }

    /** Returns the time that is left, which is never negative. */
    public Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    /** Returns the nanoseconds that are left, which are never negative. */
    public long remainingNanos() {
        return Math.max(0, nanos - (System.nanoTime() - start));
    }

    /**
     * Sleeps for a whole period, unless the deadline has passed. So the last attempt may start after the deadline.
     *
     * @return false if the deadline had passed or the thread was interrupted; the interrupt flag stays set
     */
    public boolean sleepBeforeRetry(Duration period) {
        return !passed() && Sleep.forTime(period);
    }

    /**
     * Polls immediately, even if the deadline has passed, and then once per period.
     *
     * @return the first value that satisfies the condition, or the last value after the deadline or an interrupt; the
     *     interrupt flag stays set
     */
    public <T> T poll(Supplier<T> poll, Predicate<T> condition, Duration period) {
        while (true) {
            T value = poll.get();
            if (condition.test(value) || !sleepBeforeRetry(period)) {
                return value;
            }
        }
    }

    /** {@linkplain #poll Polls} a condition, and returns whether it held. */
    public boolean await(BooleanSupplier condition, Duration period) {
        return poll(condition::getAsBoolean, held -> held, period);
    }
}
