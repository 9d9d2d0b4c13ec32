package io.schism.nemesis.internal.clock;

import io.schism.base.spi.input.Durations;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.plan.Parameter;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** The family of clock faults. */
public final class ClockFaults {
    static final String EVIDENCE = "the clock offset, read from the node";

    /** The clock offset. Negative values, such as {@code -300ms}, set the clock back. */
    static final Parameter<Duration> OFFSET = new Parameter<>(
            "offset",
            "random, 11ms to 288s in either direction",
            "how far the clock jumps; -5s sets it back",
            "a duration such as 5s or -300ms",
            Durations::parse);

    private static final double SMALLEST_EXPONENT = 6;
    private static final double LARGEST_EXPONENT = 31;

    private ClockFaults() {}

    /** Returns the clock fault families in display order. */
    public static List<FaultFamily> families() {
        return List.of(new FaultFamily(
                "clock",
                "Skews the clocks of the target nodes without affecting the host's clock.",
                List.of(
                        BumpClock.variant(),
                        StrobeClock.variant(),
                        DriftClock.ofWallClock(),
                        BumpClock.scrambleVariant(),
                        DriftClock.ofMonotonicClock())));
    }

    /**
     * Returns a random offset of ±1.5^n ms with n between 6 and 31, so log-uniform from 11 ms to 288 s, as in Jepsen.
     */
    static Duration randomOffset(Random random) {
        double exponent = SMALLEST_EXPONENT + random.nextDouble() * (LARGEST_EXPONENT - SMALLEST_EXPONENT);
        Duration size = Duration.ofMillis(Math.round(Math.pow(1.5, exponent)));
        return random.nextBoolean() ? size : size.negated();
    }
}
