package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import shaded.schism.org.apache.commons.statistics.distribution.BinomialDistribution;

/** A non-empty sample of durations, with percentiles and confidence intervals. Immutable. */
public final class Distribution {
    /** The probability outside the confidence interval on each side. */
    private static final double TAIL = 0.025;

    private static final double STRICT_TAIL = 0.005;

    /** The fraction by which a simulated time may be off; see {@code docs/reference/tuning.md#limitations}. */
    static final double MODEL_ERROR = 0.15;

    private final long[] sorted;

    Distribution(Collection<Duration> times) {
        if (times.isEmpty()) {
            throw new IllegalArgumentException("nothing was measured");
        }
        sorted = times.stream().mapToLong(Duration::toNanos).sorted().toArray();
    }

    /** Returns the sample size. */
    public int count() {
        return sorted.length;
    }

    public Duration median() {
        return percentile(50);
    }

    /** Returns the nearest-rank percentile. */
    public Duration percentile(int percent) {
        return Duration.ofNanos(sorted[Math.max(0, (int) Math.ceil(sorted.length * percent / 100.0) - 1)]);
    }

    public Duration max() {
        return percentile(100);
    }

    /**
     * Returns the distribution-free 95% confidence interval of a percentile, from order statistics. A bound is empty if
     * the sample is too small.
     */
    public Interval interval(int percent) {
        return between(percent, TAIL);
    }

    /** Like {@link #interval}, with the 99% confidence that a verdict needs. */
    public Interval strictInterval(int percent) {
        return between(percent, STRICT_TAIL);
    }

    private Interval between(int percent, double tail) {
        // The number of samples below the true percentile.
        BinomialDistribution below = BinomialDistribution.of(count(), percent / 100.0);
        int low = below.inverseCumulativeProbability(tail) - 1;
        int high = below.inverseCumulativeProbability(1 - tail);
        return new Interval(
                low < 0 ? Optional.empty() : Optional.of(Duration.ofNanos(sorted[low])),
                high >= count() ? Optional.empty() : Optional.of(Duration.ofNanos(sorted[high])));
    }

    /** A confidence interval; an unknown bound is empty. */
    public record Interval(Optional<Duration> low, Optional<Duration> high) {
        /** Returns whether the true value is at most the limit: unknown while the interval contains the limit. */
        Verdict atMost(Duration limit) {
            if (high.filter(most -> most.compareTo(limit) <= 0).isPresent()) {
                return Verdict.VALID;
            }
            return low.filter(least -> least.compareTo(limit) > 0).isPresent() ? Verdict.INVALID : Verdict.UNKNOWN;
        }

        /** Returns the smallest interval that contains both, and with them the percentile of any mix of the two. */
        Interval span(Interval other) {
            return new Interval(
                    low.flatMap(one -> other.low.map(another -> Grid.min(one, another))),
                    high.flatMap(one -> other.high.map(another -> Grid.max(one, another))));
        }

        /** Widens the interval of a simulated time by the error of the model. */
        Interval withModelError() {
            return new Interval(
                    low.map(least -> Duration.ofNanos(Math.round(least.toNanos() * (1 - MODEL_ERROR)))),
                    high.map(most -> Duration.ofNanos(Math.round(most.toNanos() * (1 + MODEL_ERROR)))));
        }

        @Override
        public String toString() {
            if (low.isEmpty() || high.isEmpty()) {
                return low.map(least -> "at least " + Timeouts.format(least))
                        .or(() -> high.map(most -> "at most " + Timeouts.format(most)))
                        .orElse("unknown");
            }
            return Timeouts.format(low.get()) + " to " + Timeouts.format(high.get());
        }
    }
}
