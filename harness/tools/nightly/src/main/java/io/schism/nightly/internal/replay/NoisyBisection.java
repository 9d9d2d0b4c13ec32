package io.schism.nightly.internal.replay;

import io.schism.core.spi.run.Tally;
import io.schism.core.spi.run.TrialSeries;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Finds the first bad version when a bad version fails only in some runs. Assumes that versions before it never fail,
 * and that it and all later ones fail at one unknown rate. With uniform priors on the version and the rate, the next
 * run goes to the median of the posterior (Horstein, "Sequential transmission using noiseless feedback", IEEE
 * Transactions on Information Theory 9(3), 1963). Versions are numbered from 0, oldest first. Immutable.
 */
final class NoisyBisection {
    /** The posterior probability at which the search ends. */
    static final double CONFIDENCE = 0.95;

    /** The number of passing runs of the newest version after which the failure counts as not reproducible. */
    private static final int MAX_PASSES_OF_NEWEST = 10;

    private final List<Tally> tallies;

    /** Assesses the trials so far, given the tally of each version. */
    NoisyBisection(List<Tally> tallies) {
        this.tallies = List.copyOf(tallies);
    }

    int failed(int version) {
        return tallies.get(version).failed();
    }

    int passed(int version) {
        return tallies.get(version).passed();
    }

    boolean skipped(int version) {
        return tallies.get(version).inconclusiveInARow() >= TrialSeries.MAX_INCONCLUSIVE;
    }

    /** Returns the oldest version that has failed. */
    OptionalInt oldestBad() {
        return IntStream.range(0, tallies.size()).filter(i -> failed(i) > 0).findFirst();
    }

    /** Returns the oldest version that could be the first bad one only because those from it on were skipped. */
    int oldestSuspect() {
        int suspect = oldestBad().orElseThrow();
        while (suspect > 0 && skipped(suspect - 1)) {
            suspect--;
        }
        return suspect;
    }

    /** Returns the probability that no version before the {@link #oldestSuspect} is bad. */
    double confidence() {
        return Arrays.stream(posterior()).skip(oldestSuspect()).sum();
    }

    /** Returns the version to run next; empty if the search has ended. */
    OptionalInt next() {
        if (oldestBad().isEmpty()) {
            int newest = tallies.size() - 1;
            return skipped(newest) || passed(newest) >= MAX_PASSES_OF_NEWEST
                    ? OptionalInt.empty()
                    : OptionalInt.of(newest);
        }
        if (confidence() >= CONFIDENCE) {
            return OptionalInt.empty();
        }
        double[] posterior = posterior();
        OptionalInt best = OptionalInt.empty();
        double bestDistance = Double.MAX_VALUE;
        double probabilityOfBad = 0;
        for (int version = 0; version < oldestSuspect(); version++) {
            probabilityOfBad += posterior[version];
            if (!skipped(version) && Math.abs(probabilityOfBad - 0.5) <= bestDistance) {
                best = OptionalInt.of(version);
                bestDistance = Math.abs(probabilityOfBad - 0.5);
            }
        }
        return best;
    }

    /** Returns the probability of being the first bad version, for each version up to the oldest that failed. */
    private double[] posterior() {
        int failures = tallies.stream().mapToInt(Tally::failed).sum();
        double[] weights = new double[oldestBad().orElseThrow() + 1];
        int passes =
                tallies.stream().mapToInt(Tally::passed).skip(weights.length).sum();
        // The likelihood is the beta function B(failures + 1, passes + 1) of the runs on bad versions. Only its ratios
        // matter, and one more pass multiplies it by (passes + 1) / (failures + passes + 2).
        double weight = 1;
        for (int version = weights.length - 1; version >= 0; version--) {
            for (int i = 0; i < passed(version); i++, passes++) {
                weight *= (passes + 1.0) / (failures + passes + 2.0);
            }
            weights[version] = weight;
        }
        double total = Arrays.stream(weights).sum();
        return Arrays.stream(weights).map(share -> share / total).toArray();
    }
}
