package io.schism.workloads.store;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * How much there is at once in a run. Limits in systems are often 10, 16, 100 or 128, so each run draws other sizes from its seed. Half of them are small,
 * because small ones cost less and find most bugs.
 *
 * @param leases leases that are kept alive all the time, on all nodes together
 * @param leaseSeconds how long a third of them lives without a renewal; the others are shorter or longer
 * @param keys keys that a read of everything returns at most
 * @param steps the longest transaction
 * @param watches further watches on each node, where the store can watch single keys
 * @param burst transactions that are sent at once every few seconds, beside those of the clients, as far as there are spare threads
 */
record Sizes(int leases, int leaseSeconds, int keys, int steps, int watches, int burst) {
    static Sizes of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return new Sizes(
                upTo(300, random),
                2 + (int) (7 * Math.pow(random.nextDouble(), 2)),
                Math.max(KnownState.KEYS, upTo(300, random)),
                Math.max(4, upTo(100, random)),
                upTo(300, random),
                upTo(300, random));
    }

    /** From 1 on; every doubling has the same chance. */
    static int upTo(int most, RandomGenerator random) {
        return (int) Math.round(Math.pow(most, random.nextDouble()));
    }

    /** For the record of the run. */
    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("leases", leases);
        json.put("lease-seconds", leaseSeconds);
        json.put("keys", keys);
        json.put("steps", steps);
        json.put("watches", watches);
        json.put("burst", burst);
        return json;
    }
}
