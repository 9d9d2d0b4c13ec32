package io.schism.core.spi.options;

import io.schism.results.spi.spec.TestKey;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * How slow a cluster has turned out to be before its first fault. The built-in timings assume a start within 5 s, and
 * calls within a fifth of their timeout. A slower cluster gets the smallest whole {@link TestKey#TIME_SCALE} at which
 * both assumptions hold. It is fixed before the first fault, so no failure can lengthen its own deadline.
 *
 * @param start the time from the launch of the nodes until they were ready, had a leader and served a call
 * @param latency the median latency of the slowest operation; empty if none was tried
 */
public record Calibration(Duration start, Optional<Duration> latency) {
    /** The largest time scale, which bounds every derived timing. */
    public static final int MAX_SCALE = 10;

    private static final Duration ASSUMED_START = Duration.ofSeconds(5);
    private static final int LATENCIES_PER_TIMEOUT = 5;

    /** Nodes that start together compete for cores, so this much per node says nothing about a single restart. */
    private static final Duration ORDINARY_START_PER_NODE = Duration.ofSeconds(2);

    /** Returns the time scale, given the call timeout at a scale of 1. */
    int timeScale(int nodes, Duration callTimeout) {
        boolean ordinaryStart = start.compareTo(ORDINARY_START_PER_NODE.multipliedBy(nodes)) <= 0;
        double slowness = Math.max(
                ordinaryStart ? 1 : ratio(start, ASSUMED_START),
                LATENCIES_PER_TIMEOUT * ratio(latency.orElse(Duration.ZERO), callTimeout));
        return (int) Math.max(1, Math.min(MAX_SCALE, Math.ceil(slowness)));
    }

    /** Returns a wait that is long enough for several starts at a time scale, and never shorter than usual. */
    public static Duration allowingForStarts(int starts, int timeScale, Duration usual) {
        return Collections.max(List.of(usual, ASSUMED_START.multipliedBy((long) starts * timeScale)));
    }

    private static double ratio(Duration measured, Duration assumed) {
        return (double) measured.toNanos() / assumed.toNanos();
    }
}
