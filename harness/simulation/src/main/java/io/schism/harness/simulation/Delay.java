package io.schism.harness.simulation;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.SplittableRandom;

/** A distribution of durations, such as network latency or disk write time. */
@FunctionalInterface
public interface Delay {
    /** The initial retransmission timeout, in nanoseconds. */
    long RESEND = 200_000_000;

    /** Samples a duration, in nanoseconds. */
    long draw(SplittableRandom random);

    /**
     * Returns this delay with retransmissions for the given packet loss rate. Linux retransmits a small lost packet
     * after 200 ms and doubles the timeout on each further loss.
     */
    default Delay withLoss(double share) {
        return share == 0
                ? this
                : random -> {
                    long time = draw(random);
                    for (long wait = RESEND; random.nextDouble() < share; wait *= 2) {
                        time += wait;
                    }
                    return time;
                };
    }

    /** Returns a constant delay. */
    static Delay of(Duration time) {
        long nanos = notNegative(time);
        return random -> nanos;
    }

    /** Returns a uniform distribution between the two bounds, inclusive. */
    static Delay between(Duration least, Duration most) {
        long from = notNegative(least);
        long range = notNegative(most) - from;
        if (range < 0) {
            throw new IllegalArgumentException(
                    "the minimum delay (" + least + ") must not exceed the maximum (" + most + ")");
        }
        return random -> from + random.nextLong(range + 1);
    }

    /** Returns {@code least} plus an exponentially distributed time with the given mean. */
    static Delay atLeast(Duration least, Duration mean) {
        long from = notNegative(least);
        double more = notNegative(mean);
        return random -> from - (long) (more * StrictMath.log(1 - random.nextDouble()));
    }

    /** Returns a distribution that picks uniformly from measured samples. */
    static Delay measured(Collection<Duration> samples) {
        long[] nanos = samples.stream().mapToLong(Delay::notNegative).toArray();
        if (nanos.length == 0) {
            throw new IllegalArgumentException("no samples: measure at least one");
        }
        Arrays.sort(nanos); // makes the result independent of the order of the samples
        return random -> nanos[random.nextInt(nanos.length)];
    }

    private static long notNegative(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("a delay (" + time + ") must not be negative");
        }
        return time.toNanos();
    }
}
