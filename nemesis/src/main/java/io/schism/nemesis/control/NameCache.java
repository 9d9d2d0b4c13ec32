package io.schism.nemesis.control;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * How long a node's JVM keeps the result of a lookup. Go, glibc and musl keep none.
 *
 * @param addresses how long it keeps an address
 * @param failures how long it keeps a failure
 */
public record NameCache(Duration addresses, Duration failures) {
    /** The cache of a runtime that asks the resolver every time. */
    public static final NameCache NONE = new NameCache(Duration.ZERO, Duration.ZERO);

    /** The time of a result that never expires. */
    public static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    /** A longer cache keeps a member out for too long to be an excuse. */
    public static final Duration LONGEST_ALLOWANCE = Duration.ofMinutes(2);

    /** Returns the time to allow for a cached address, which is zero if the node keeps it for too long. */
    public Duration addressAllowance() {
        return isAllowed(addresses) ? addresses : Duration.ZERO;
    }

    /** Returns the time to allow for a cached failure, which is zero if the node keeps it for too long. */
    public Duration failureAllowance() {
        return isAllowed(failures) ? failures : Duration.ZERO;
    }

    /** Returns whether a run allows for a result that is cached for this long. */
    public static boolean isAllowed(Duration time) {
        return time.compareTo(LONGEST_ALLOWANCE) <= 0;
    }

    /** Reads the caches of nodes that find each other by name. Thread-safe. */
    @FunctionalInterface
    public interface Source {
        /** Returns a node's cache. May take a second the first time. */
        NameCache of(Node node);
    }
}
