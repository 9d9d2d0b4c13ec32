package io.schism.workloads.internal.store;

import io.schism.checkers.replay.KeyRange;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Schedules the writes of {@linkplain Feature#LARGE_VALUES large values}. They come in short bursts, so that several
 * share one Raft append or watch response, and are read back now and then. Every few minutes, enough of them to fill a
 * segment of the write-ahead log are sent in the branch of a transaction that is not taken. Immutable.
 *
 * @param puts the number of puts that the current burst has yet to send
 * @param fillers the number of transactions that are yet to be sent to fill the log
 * @param nextBurst the earliest time of the next burst, in nanoseconds
 * @param nextFill the earliest time at which the log is filled
 */
record LargeValues(int puts, int fillers, long nextBurst, long nextFill) {
    static final LargeValues NONE = new LargeValues(0, 0, TimeUnit.SECONDS.toNanos(16), TimeUnit.SECONDS.toNanos(75));

    private static final String PREFIX = "big";
    private static final int KEYS = 2;
    private static final int BURST = 4;
    private static final int MIN_BYTES = 300_000;
    private static final int MAX_BYTES = 1_100_000;
    private static final int SEGMENT_BYTES = 64_000_000;
    private static final long BURST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long FILL_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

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
        String key = PREFIX + random.nextInt(KEYS);
        if (large.puts > 0) {
            after.large = new LargeValues(large.puts - 1, large.fillers, large.nextBurst, large.nextFill);
            String value = after.value() + "*" + random.nextInt(MIN_BYTES, MAX_BYTES);
            return Optional.of(new Put(key, value, 0, random.nextInt(4) == 0));
        }
        if (large.fillers > 0 && random.nextInt(4) > 0) {
            after.large = new LargeValues(0, large.fillers - 1, large.nextBurst, large.nextFill);
            return Optional.of(new Txn(List.of(), List.of(), List.of(new Put(key, after.value() + "*" + MAX_BYTES))));
        }
        return random.nextInt(60) == 0 ? Optional.of(new Get(KeyRange.prefix(PREFIX))) : Optional.empty();
    }

    /**
     * Starts what is due.
     *
     * @param burstAllowed false while watches would replay a burst again and again, because no compaction follows
     */
    private LargeValues at(long time, boolean burstAllowed) {
        if (time >= nextFill) {
            return new LargeValues(puts, SEGMENT_BYTES / MAX_BYTES + 1, nextBurst, time + FILL_INTERVAL_NANOS);
        }
        return time >= nextBurst && burstAllowed
                ? new LargeValues(BURST, fillers, time + BURST_INTERVAL_NANOS, nextFill)
                : this;
    }
}
