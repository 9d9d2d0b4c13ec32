package io.schism.checkers.spi.progress;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.spi.liveness.Attempt;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the liveness rules need to know about an {@link Attempt} that did not succeed. Holds no operation, because a
 * long outage has many of them. Times are in nanoseconds. Not thread-safe.
 */
final class FailedAttempt {
    private static final int MAX_ERROR_LENGTH = 200;

    final long start;
    final long end;
    final boolean served;
    final boolean progressed;
    final boolean rejected;
    final boolean blocking;
    private final String error;

    /**
     * The time of the first success of any kind at or after {@link #end}; {@link Long#MAX_VALUE} until there is one.
     */
    long nextSuccess = Long.MAX_VALUE;

    /** Creates the failure of an attempt, given its {@linkplain Attempt#error error}. */
    FailedAttempt(Attempt attempt, String error) {
        this.start = attempt.start();
        this.end = attempt.end();
        this.served = attempt.served();
        this.progressed = attempt.progressed();
        this.rejected = attempt.rejected();
        this.blocking = attempt.blocking();
        this.error = error;
    }

    /** Describes the most frequent error of the failures, of which there must be at least one. */
    static String describe(Collection<FailedAttempt> failures) {
        Map<String, Integer> counts = new TreeMap<>();
        failures.forEach(failure -> counts.merge(failure.error, 1, Integer::sum));
        Map.Entry<String, Integer> top = counts.entrySet().stream()
                .max(Comparator.comparingInt(Map.Entry::getValue))
                .orElseThrow();
        String error = Texts.truncate(top.getKey(), MAX_ERROR_LENGTH);
        return Formats.count(top.getValue()) + " of " + Formats.count(failures.size(), "attempt") + " " + error;
    }
}
