package io.schism.core.spi.engine;

import java.time.Duration;

/**
 * Options of an {@link Engine}. Immutable.
 *
 * @param concurrency the number of concurrent processes
 * @param seed the seed for process selection and for the generators
 * @param callLimit the timeout after which a call is recorded as {@code info}; must exceed the client's own timeout,
 *     whose error is more informative
 * @param drainLimit how long pending calls may take after {@link Engine#stop}
 * @param rest the backoff of a process after its node refused a call; a dead node refuses immediately, so without a
 *     backoff its processes would use most of the request rate, and the CPU that the node needs to restart
 */
public record EngineOptions(int concurrency, long seed, Duration callLimit, Duration drainLimit, Duration rest) {
    public EngineOptions {
        if (concurrency <= 0) {
            throw new IllegalArgumentException("concurrency (" + concurrency + ") must be positive");
        }
        if (callLimit.isNegative() || callLimit.isZero()) {
            throw new IllegalArgumentException("callLimit (" + callLimit + ") must be positive");
        }
        if (drainLimit.isNegative()) {
            throw new IllegalArgumentException("drainLimit (" + drainLimit + ") must not be negative");
        }
        if (rest.isNegative()) {
            throw new IllegalArgumentException("rest (" + rest + ") must not be negative");
        }
    }

    /** Returns options with a call timeout of 10 s, a drain timeout of 500 ms and a backoff of 200 ms. */
    public static EngineOptions of(int concurrency, long seed) {
        return new EngineOptions(
                concurrency, seed, Duration.ofSeconds(10), Duration.ofMillis(500), Duration.ofMillis(200));
    }

    /** Returns a copy with the given call timeout. */
    public EngineOptions withCallLimit(Duration limit) {
        return new EngineOptions(concurrency, seed, limit, drainLimit, rest);
    }
}
