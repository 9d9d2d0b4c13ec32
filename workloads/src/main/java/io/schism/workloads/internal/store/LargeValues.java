package io.schism.workloads.internal.store;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Schedules the writes of {@linkplain Feature#LARGE_VALUES large values}. They come in short bursts, so that several
 * share one Raft append or watch response, and are read back now and then. Immutable.
 *
 * @param puts the number of puts that the current burst has yet to send
 * @param nextBurst the earliest time of the next burst, in nanoseconds
 */
record LargeValues(int puts, long nextBurst) {
    static final LargeValues NONE = new LargeValues(0, TimeUnit.SECONDS.toNanos(16));

    private static final String PREFIX = "big";
    private static final int KEYS = 2;
    private static final int BURST = 4;
    private static final int MIN_BYTES = 300_000;
    private static final int MAX_BYTES = 1_100_000;
    private static final long BURST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Returns whether a burst is under way, whose next request should not wait. */
    boolean pending() {
        return puts > 0;
    }

    /** Returns the next request, if one is due, and records it. */
    static Optional<StoreRequest> request(
            KnownState after, long time, RandomGenerator random, WorkloadOptions options) {
        if (!options.extras().contains(Feature.LARGE_VALUES)) {
            return Optional.empty();
        }
        LargeValues large = after.large.at(
                time,
                after.quiet.allowsCompaction(time, options) || !options.extras().contains(Feature.COMPACTION));
        after.large = large;
        if (large.puts > 0) {
            after.large = new LargeValues(large.puts - 1, large.nextBurst);
            String value = after.value() + "*" + random.nextInt(MIN_BYTES, MAX_BYTES);
            return Optional.of(new Put(PREFIX + random.nextInt(KEYS), value, 0, random.nextInt(4) == 0));
        }
        return random.nextInt(60) == 0 ? Optional.of(new Get(KeyRange.prefix(PREFIX))) : Optional.empty();
    }

    /**
     * Starts a burst if one is due.
     *
     * @param burstAllowed false while watches would replay a burst again and again, because no compaction follows
     */
    private LargeValues at(long time, boolean burstAllowed) {
        return time >= nextBurst && burstAllowed ? new LargeValues(BURST, time + BURST_INTERVAL_NANOS) : this;
    }
}
