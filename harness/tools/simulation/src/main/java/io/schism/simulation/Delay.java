package io.schism.simulation;

import java.time.Duration;
import java.util.SplittableRandom;

/** A distribution of durations, such as network latency or disk write time. */
@FunctionalInterface
public interface Delay {
    /** The initial retransmission timeout, in nanoseconds. */
    long RETRANSMIT_TIMEOUT_NANOS = 200_000_000;

    /** Samples a duration, in nanoseconds. */
    long sample(SplittableRandom random);

    /**
     * Returns this delay with retransmissions for the given packet loss rate. Linux retransmits a small lost packet
     * after 200 ms and doubles the timeout on each further loss.
     */
    default Delay withLoss(double lossRate) {
        return lossRate == 0
                ? this
                : random -> {
                    long time = sample(random);
                    for (long wait = RETRANSMIT_TIMEOUT_NANOS; random.nextDouble() < lossRate; wait *= 2) {
                        time += wait;
                    }
                    return time;
                };
    }

    /** Returns a constant delay. */
    static Delay of(Duration time) {
        long nanos = requireNonNegative(time);
        return random -> nanos;
    }

    /** Returns a uniform distribution between the two bounds, inclusive. */
    static Delay between(Duration min, Duration max) {
        long from = requireNonNegative(min);
        long range = requireNonNegative(max) - from;
        if (range < 0) {
            throw new IllegalArgumentException(
                    "the minimum delay (" + min + ") must not exceed the maximum (" + max + ")");
        }
        return random -> from + random.nextLong(range + 1);
    }

    /** Returns {@code min} plus an exponentially distributed time with the given mean. */
    static Delay atLeast(Duration min, Duration mean) {
        long from = requireNonNegative(min);
        double meanNanos = requireNonNegative(mean);
        return random -> {
            // Always draw, so that a mean of zero does not change the course of a seed. The logarithm is a native call.
            double drawn = random.nextDouble();
            return meanNanos == 0 ? from : from - (long) (meanNanos * StrictMath.log(1 - drawn));
        };
    }

    private static long requireNonNegative(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("a delay (" + time + ") must not be negative");
        }
        return time.toNanos();
    }
}
