package io.schism.workloads.internal.store;

import io.schism.checkers.store.Column;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Comparison.Operator;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.EventFilter;
import io.schism.checkers.store.Keep;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.internal.store.Swarm.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds one random request, in any of the shapes that applications send. Unique values come from the
 * {@link KnownState}.
 */
final class RandomRequests {
    /** The number of hot keys. They receive two thirds of the requests, which creates contention. */
    private static final int HOT_KEYS = 4;

    private static final int MAX_VALUE_LENGTH = 30_000;

    private final KnownState known;
    private final RandomGenerator random;
    private final WorkloadOptions options;
    private final ScaleParameters sizes;
    private final RandomReads gets;

    RandomRequests(KnownState known, RandomGenerator random, WorkloadOptions options, ScaleParameters sizes) {
        this.known = known;
        this.random = random;
        this.options = options;
        this.sizes = sizes;
        this.gets = new RandomReads(known, random, options);
    }

    /** Returns a request that may write: half are puts, and the rest are deletes and transactions. */
    StoreRequest write() {
        int draw;
        do {
            draw = random.nextInt(known.store.transactions() ? 20 : 13);
        } while (draw >= 10 && !known.swarm.has(draw < 13 ? Trait.DELETES : Trait.TRANSACTIONS));
        int key = key();
        if (has(Feature.OPEN_RANGES) && random.nextInt(50) == 0) {
            String last = "z" + random.nextInt(4);
            return draw < 10 ? new Put(last, value()) : new Delete(KeyRange.from(last), random.nextBoolean());
        }
        if (draw < 10) {
            int extraKey = draw == 0 && known.store.ranges() ? random.nextInt(sizes.keys()) : 0;
            // Sometimes write outside the keys that all clients share. Only range requests read these extra keys, which
            // make range responses large.
            if (draw == 1 && has(Feature.PARTIAL_PUTS)) {
                return partialPut(key);
            }
            return extraKey < KnownState.KEYS ? put(key) : new Put("k" + (100 + extraKey), value());
        }
        if (draw < 13) {
            return new Delete(
                    random.nextInt(5) == 0 ? gets.smallRange(key) : KeyRange.one(KnownState.key(key)),
                    random.nextInt(3) == 0);
        }
        return draw < 15 ? GuardedWrites.next(known, key, random) : txn();
    }

    /** Returns a write without a condition or a lease: mostly a put, sometimes a delete or a write of many keys. */
    StoreRequest plainWrite() {
        return switch (random.nextInt(10)) {
            case 0 -> multiKeyWrite();
            case 1, 2 -> new Delete(KnownState.key(key()));
            default -> new Put(KnownState.key(key()), value());
        };
    }

    /** Returns a transaction that may write. */
    Txn txn() {
        return allowed(() -> anyTxn(
                key(),
                0,
                new ArrayList<>(IntStream.range(0, KnownState.KEYS).boxed().toList()),
                false));
    }

    /** Draws until a transaction has a shape that the store is to be tested with. */
    private Txn allowed(Supplier<Txn> grammar) {
        return Stream.generate(grammar)
                .filter(txn -> has(Feature.EMPTY_TRANSACTIONS)
                        || !txn.then().isEmpty()
                        || !txn.otherwise().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    /** Returns a request that changes many keys in one revision, so that a range read could see half of it. */
    StoreRequest multiKeyWrite() {
        if (!known.store.transactions() || random.nextInt(8) == 0) {
            return new Delete(gets.smallRange(key()), random.nextBoolean());
        }
        List<StoreRequest> writes = new ArrayList<>();
        int first = random.nextInt(KnownState.KEYS);
        for (int i = 2 + random.nextInt(KnownState.KEYS - 1); i > 0; i--) {
            int key = (first + i) % KnownState.KEYS;
            writes.add(
                    random.nextInt(5) == 0 ? new Delete(KnownState.key(key)) : new Put(KnownState.key(key), value()));
        }
        return new Txn(List.of(), writes);
    }

    /** Returns a read of many keys at the latest revision: a range, or a transaction with comparisons and gets. */
    StoreRequest multiKeyRead() {
        if (known.store.transactions() && random.nextInt(3) == 0) {
            List<StoreRequest> reads =
                    List.of(gets.plainGet(key()), new Get(KnownState.key(key())), gets.plainGet(key()));
            return new Txn(List.of(comparison(key())), reads, reads);
        }
        // A serializable read does not wait for the node to apply entries, so it arrives in the middle of them.
        Part part = random.nextBoolean() ? Part.ENTRIES : gets.part();
        return new Get(RandomReads.ALL, 0, 0, null, part, random.nextBoolean());
    }

    /** Returns a linearizable read of all shared keys. */
    static Get fullRead() {
        return new Get(RandomReads.ALL);
    }

    /** Returns a linearizable read of one key. */
    Get singleKeyRead() {
        return new Get(KnownState.key(key()));
    }

    /**
     * Returns a compaction at a revision that a watch has already delivered, so that the checker's change log has no
     * gaps. Half of the time it targets the revision of a delete, because compaction can remove every trace of a
     * deleted key. Some advance by a single revision, which shows the checker where the previous one was.
     */
    Compact compact() {
        boolean physical =
                known.store.mix() == RequestMix.EVERYTHING && has(Feature.QUIET_COMPACTION) && random.nextBoolean();
        if (known.compacted > 0 && known.compacted < known.delivered() && random.nextInt(4) == 0) {
            return new Compact(known.compacted + 1, physical);
        }
        long deletion = 0;
        for (Entry entry : known.latest) {
            if (entry != null && entry.deleted() && entry.modRevision() <= known.delivered()) {
                deletion = Math.max(deletion, entry.modRevision());
            }
        }
        return new Compact(
                deletion > known.compacted && random.nextBoolean()
                        ? deletion
                        : Math.max(1, known.delivered() - random.nextInt(20)),
                physical);
    }

    /** Returns a get or a read-only transaction that reads the key, and possibly others. */
    StoreRequest read(int key) {
        if (!known.store.transactions() || random.nextInt(4) > 0) {
            return gets.get(key);
        }
        if (has(Feature.COMBINED_OPTIONS) && random.nextBoolean()) {
            return allowed(() -> anyTxn(key, 0, new ArrayList<>(), random.nextInt(4) == 0));
        }
        List<StoreRequest> reads = new ArrayList<>(List.of(new Get(KnownState.key(key))));
        for (int i = random.nextInt(random.nextInt(20) == 0 ? sizes.steps() : 4); i > 0; i--) {
            reads.add(gets.plainGet(key()));
        }

        return new Txn(
                random.nextInt(3) == 0 ? List.of(comparison(key)) : List.of(),
                reads,
                List.of(new Get(KnownState.key(key))));
    }

    /** Returns the options for a watch on some of the keys. */
    WatchOptions watched() {
        return switch (known.store.mix()) {
            case EVERYTHING -> watchOfFewKeys();
            case WATCH -> new WatchOptions(KeyRange.prefix("k0"), true, 0);
            case KUBERNETES -> KubernetesRequests.watch(known.store);
            case LEASE, SERVICE_DISCOVERY -> new WatchOptions(KeyRange.prefix(known.store.mix().prefix), false, 0);
        };
    }

    /** Each node has two such watches, so each gets half of the node's idle watches. */
    private WatchOptions watchOfFewKeys() {
        if (StreamScripts.supported(options) && random.nextInt(4) == 0) {
            return new WatchOptions(gets.smallRange(key()), StreamScripts.draw(random, has(Feature.EARLY_PROGRESS)));
        }
        return new WatchOptions(
                random.nextBoolean() ? KeyRange.one(KnownState.key(key())) : gets.smallRange(key()),
                random.nextBoolean(),
                sizes.watches() / 2,
                has(Feature.EVENT_FILTERS) && random.nextInt(3) == 0
                        ? (random.nextBoolean() ? EventFilter.PUTS : EventFilter.DELETES)
                        : EventFilter.ALL,
                false);
    }

    private boolean has(Feature feature) {
        return options.extras().contains(feature);
    }

    private String value() {
        return known.value();
    }

    /**
     * Returns a put that keeps the lease or the value. Only the last key keeps its value, so that the values of all
     * other keys identify their writers.
     */
    private Put partialPut(int key) {
        return random.nextInt(3) == 0
                ? new Put(KnownState.key(KnownState.KEYS - 1), "", lease(), random.nextBoolean(), Keep.VALUE)
                : new Put(leasedKey(key), value(), 0, random.nextBoolean(), Keep.LEASE);
    }

    /** Returns the shared key, which seldom has a lease, or more often a key that always has one. */
    private String leasedKey(int key) {
        return random.nextInt(4) == 0 ? KnownState.key(key) : LeaseRequests.key(1 + random.nextInt(8));
    }

    private int key() {
        return random.nextInt(3) > 0 && known.swarm.has(Trait.HOT_KEYS)
                ? random.nextInt(HOT_KEYS)
                : random.nextInt(KnownState.KEYS);
    }

    private Put put(int key) {
        int draw = random.nextInt(10);
        String value = value()
                + (random.nextInt(200) == 0 ? ".".repeat(ScaleParameters.logUniform(MAX_VALUE_LENGTH, random)) : "");
        return new Put(
                KnownState.key(key), value, draw < 2 && known.swarm.has(Trait.LEASED_PUTS) ? lease() : 0, draw > 7);
    }

    /** Returns the current lease of a random client, or 0 for none. */
    private long lease() {
        long lease = 0;
        for (int attempt = 0; attempt < 5 && lease == 0 && known.store.leases(); attempt++) {
            lease = known.clients[random.nextInt(known.clients.length)].lease();
        }
        return lease;
    }

    /**
     * Draws a transaction from the grammar of the API: each of its three lists may be empty, and each step may be a
     * transaction again.
     *
     * @param key the key of the first element of each list
     * @param unwrittenKeys the keys that the outermost transaction may still write; stores reject duplicate writes
     * @param local whether all steps are serializable reads
     */
    private Txn anyTxn(int key, int depth, List<Integer> unwrittenKeys, boolean local) {
        IntFunction<StoreRequest> step =
                each -> local ? RandomReads.serializableGet(gets.anyRange(each)) : step(each, depth, unwrittenKeys);
        return new Txn(upTo(3, key, this::comparison), upTo(4, key, step), upTo(2, key, step));
    }

    private <T> List<T> upTo(int size, int firstKey, IntFunction<T> element) {
        return IntStream.range(0, random.nextInt(size + 1))
                .mapToObj(i -> element.apply(i == 0 ? firstKey : key()))
                .toList();
    }

    private StoreRequest step(int key, int depth, List<Integer> unwrittenKeys) {
        int draw = random.nextInt(10);
        if (draw < 6 && unwrittenKeys.remove(Integer.valueOf(key))) {
            if (key == KnownState.KEYS - 1 && has(Feature.COMBINED_OPTIONS) && random.nextInt(3) == 0) {
                return new Put(KnownState.key(key), "", lease(), random.nextBoolean(), Keep.VALUE);
            }
            if (has(Feature.COMBINED_OPTIONS) && random.nextInt(draw < 5 ? 25 : 3) == 0) {
                return draw < 5
                        ? new Put(KnownState.key(key), value(), 0, random.nextBoolean(), Keep.LEASE)
                        : deleteFrom(key, unwrittenKeys);
            }
            return draw < 5 ? put(key) : new Delete(KeyRange.one(KnownState.key(key)), random.nextBoolean());
        }
        if (draw == 7 && has(Feature.COMBINED_OPTIONS)) {
            return RandomReads.serializableGet(
                    gets.anyRange(key)); // any other step makes the whole transaction linearizable
        }
        return draw == 6 && depth < 2 ? anyTxn(key(), depth + 1, unwrittenKeys, false) : gets.get(key, depth);
    }

    /** Returns a delete of the key and of up to three following ones that the transaction does not write. */
    private Delete deleteFrom(int key, List<Integer> unwrittenKeys) {
        int end = key + 1;
        while (end < key + 4 && unwrittenKeys.remove(Integer.valueOf(end))) {
            end++;
        }
        return new Delete(new KeyRange(KnownState.key(key), KnownState.key(end)), random.nextBoolean());
    }

    /** Returns a comparison on the key, or occasionally on a small range that starts at it. */
    private Comparison comparison(int key) {
        if (has(Feature.LEASE_COMPARISONS) && random.nextInt(8) == 0) {
            return new Comparison(leasedKey(key), Column.LEASE, Operator.values()[random.nextInt(4)], lease());
        }
        Comparison one = likelyComparison(key);
        return has(Feature.RANGE_COMPARISONS) && random.nextInt(8) == 0
                ? new Comparison(
                        one.key(),
                        one.column(),
                        Operator.values()[random.nextInt(4)],
                        one.operand(),
                        gets.anyRange(key).end())
                : one;
    }

    /** Returns a comparison that usually succeeds, based on the key's last known entry. */
    private Comparison likelyComparison(int key) {
        Entry latest = known.latest[key];
        Entry entry = latest == null || latest.deleted() ? null : latest;
        Operator sign = random.nextInt(12) < 9 ? Operator.EQUAL : Operator.values()[random.nextInt(4)];
        String name = KnownState.key(key);
        return switch (random.nextInt(5)) {
            case 0 ->
                entry == null
                        ? new Comparison(name, Column.VERSION, sign, 0L)
                        : new Comparison(name, Column.VALUE, sign, Objects.requireNonNull(entry.value()));
            case 1 -> new Comparison(name, Column.VERSION, sign, number(entry == null ? null : entry.version()));
            case 2 -> new Comparison(name, Column.CREATED, sign, number(entry == null ? null : entry.createRevision()));
            default -> new Comparison(name, Column.MODIFIED, sign, number(entry == null ? null : entry.modRevision()));
        };
    }

    private static Long number(@Nullable Long known) {
        return known == null ? 0L : known;
    }
}
