package io.schism.tune.internal.observation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A Prometheus histogram of durations. Immutable.
 *
 * @param buckets the buckets in ascending order; unlike in Prometheus, their counts are not cumulative
 */
public record Histogram(List<Bucket> buckets) {
    /**
     * The observations above {@code low} and up to {@code high}. The first bucket is taken to begin at half of its
     * upper bound, and the {@code +Inf} bucket to end at twice its lower bound.
     *
     * @param open whether this is the {@code +Inf} bucket
     */
    public record Bucket(Duration low, Duration high, long count, boolean open) {}

    public Histogram {
        buckets = List.copyOf(buckets);
    }

    /** Creates a histogram from cumulative counts, keyed by their upper bounds in seconds. */
    static Histogram of(SortedMap<Double, Double> cumulative) {
        List<Bucket> buckets = new ArrayList<>();
        double low = 0;
        long below = 0;
        for (Map.Entry<Double, Double> entry : cumulative.entrySet()) {
            double high = entry.getKey().isInfinite() ? 2 * low : entry.getKey();
            long total = Math.max(below, Math.round(entry.getValue()));
            if (high > low) {
                buckets.add(new Bucket(
                        duration(low == 0 ? high / 2 : low),
                        duration(high),
                        total - below,
                        entry.getKey().isInfinite()));
                low = high;
                below = total;
            }
        }
        return new Histogram(buckets);
    }

    /** Returns the number of observations. */
    public long count() {
        return countAbove(Duration.ZERO);
    }

    /** Returns the number of observations in buckets that begin at or above the given time. */
    public long countAbove(Duration time) {
        return buckets.stream()
                .filter(bucket -> bucket.low.compareTo(time) >= 0)
                .mapToLong(Bucket::count)
                .sum();
    }

    /** Returns a percentile, interpolated within its bucket on a logarithmic scale; empty without observations. */
    public Optional<Duration> percentile(double percent) {
        double rank = count() * percent / 100;
        for (Bucket bucket : buckets) {
            if (bucket.count > 0 && rank <= bucket.count) {
                double ratio = (double) bucket.high.toNanos() / bucket.low.toNanos();
                return Optional.of(
                        Duration.ofNanos(Math.round(bucket.low.toNanos() * Math.pow(ratio, rank / bucket.count))));
            }
            rank -= bucket.count;
        }
        return Optional.empty();
    }

    /** Returns a time that a percentile is certain to exceed; zero if it lies in the first bucket. */
    public Duration lowerBound(double percent) {
        return buckets.stream()
                .skip(1)
                .map(Bucket::low)
                .filter(low -> 100.0 * countAbove(low) > (100 - percent) * count())
                .reduce(Duration.ZERO, (lower, higher) -> higher);
    }

    /** Returns the bucket of the longest observation; empty without observations. */
    public Optional<Bucket> last() {
        return buckets.stream().filter(bucket -> bucket.count > 0).reduce((first, second) -> second);
    }

    private static Duration duration(double seconds) {
        return Duration.ofNanos(Math.max(1, Math.round(seconds * 1e9)));
    }
}
