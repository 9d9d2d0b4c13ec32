package io.schism.explore.internal.policy;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Selects events so that a rare kind is nearly as likely to be hit as a frequent one. The n-th event of a kind has the
 * probability {@code rate / (n (n + 1))}, which adds up to half of the rate for a single event, and never to more than
 * the rate. The order in which different kinds occur has no effect. Thread-safe.
 */
final class EvenSampler {
    private final Map<String, Integer> counts = new HashMap<>();
    private final long seed;
    private final double rate;

    EvenSampler(long seed, double rate) {
        this.seed = seed;
        this.rate = rate;
    }

    /** Counts an event, and returns whether it is selected. */
    synchronized boolean selects(String kind) {
        int count = counts.merge(kind, 1, Integer::sum);
        double draw = new SplittableRandom(seed + ((long) kind.hashCode() << Integer.SIZE) + count).nextDouble();
        return draw < rate / count / (count + 1);
    }
}
