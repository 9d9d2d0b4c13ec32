package io.schism.api.application;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * How long a {@link StandaloneSearch} starts further cases.
 *
 * @param usual the time after which it ends as soon as it has a verdict other than unknown
 * @param limit the time after which it ends in any case
 */
record SearchTime(Duration usual, Duration limit) {
    /** A verdict takes a number of cases, for which a busy machine or a slow state machine needs more time. */
    static final SearchTime DEFAULT = new SearchTime(Duration.ofSeconds(30), Duration.ofMinutes(10));

    static SearchTime atMost(Duration limit) {
        return new SearchTime(limit, limit);
    }

    boolean isOver(Duration elapsed, BooleanSupplier hasVerdict) {
        return elapsed.compareTo(limit) >= 0 || (elapsed.compareTo(usual) >= 0 && hasVerdict.getAsBoolean());
    }
}
