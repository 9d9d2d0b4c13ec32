package io.schism.workloads.internal.store;

import io.schism.checkers.store.Column;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.Order;
import io.schism.checkers.store.RevisionFilter;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Draws the key ranges and the gets of {@link RandomRequests}, with any options that the store supports. */
record RandomReads(KnownState known, RandomGenerator random, WorkloadOptions options) {
    /** The keys that all clients share. */
    static final KeyRange ALL = KeyRange.prefix("k");

    private static final List<Column> SORTABLE =
            List.of(Column.KEY, Column.VERSION, Column.CREATED, Column.MODIFIED, Column.VALUE);
    private static final List<Part> PARTS = List.of(Part.ENTRIES, Part.KEYS, Part.COUNT);

    /** Returns a small range that starts at the key, or only the key if the store has no ranges. */
    KeyRange smallRange(int key) {
        if (!known.store.ranges()) {
            return KeyRange.one(KnownState.key(key));
        }
        return new KeyRange(
                KnownState.key(key), KnownState.key(Math.min(KnownState.KEYS, key + 2 + random.nextInt(4))));
    }

    /** Returns a range to read, which may be empty or have bounds that are not keys. */
    KeyRange anyRange(int key) {
        String name = KnownState.key(key);
        return switch (has(Feature.COMBINED_OPTIONS) ? random.nextInt(8) : -1) {
            case 0 -> new KeyRange(name, name);
            case 1 -> new KeyRange(name, name + "\0");
            case 2 -> new KeyRange(name + "\0", ALL.end());
            case 3 -> ALL;
            default -> smallRange(key);
        };
    }

    static Get serializableGet(KeyRange keys) {
        return new Get(keys, 0, 0, null, Part.ENTRIES, true);
    }

    StoreRequest get(int key) {
        KeyRange one = KeyRange.one(KnownState.key(key));
        int draw = random.nextInt(20);
        if (draw < 10) {
            return new Get(one);
        }
        if (draw < 12) {
            return new Get(one, pastRevision(), 0, null, Part.ENTRIES, false);
        }
        if (draw == 12) {
            return serializableGet(one);
        }
        if (draw == 13) {
            return new Get(
                    known.store.ranges() && random.nextBoolean() ? ALL : smallRange(key),
                    pastRevision(),
                    0,
                    null,
                    Part.ENTRIES,
                    false);
        }
        return draw == 14 && has(Feature.COMBINED_OPTIONS) ? combinedGet(key) : plainGet(key);
    }

    /** Returns a read for use inside a transaction. */
    Get get(int key, int depth) {
        return has(Feature.HISTORICAL_READS_IN_TRANSACTIONS) && depth == 0 && random.nextInt(3) == 0
                ? new Get(KeyRange.one(KnownState.key(key)), pastRevision(), 0, null, Part.ENTRIES, false)
                : plainGet(key);
    }

    /** Returns a read at the latest revision, which every store accepts inside a transaction. */
    Get plainGet(int key) {
        if (!known.store.ranges()) {
            return new Get(KnownState.key(key));
        }
        int limit = random.nextInt(4) == 0 ? 1 + random.nextInt(KnownState.KEYS) : 0;
        return switch (random.nextInt(has(Feature.REVISION_FILTERS) ? 9 : 8)) {
            case 8 ->
                new Get(ALL, 0, limit, random.nextInt(3) == 0 ? order() : null, Part.ENTRIES, false, filter(), false);
            case 0, 1, 2 -> new Get(KnownState.key(key));
            case 3, 4 -> new Get(ALL, 0, limit, null, Part.ENTRIES, false);
            case 5 -> new Get(anyRange(key));
            case 6 -> new Get(ALL, 0, 1 + random.nextInt(KnownState.KEYS), order(), Part.ENTRIES, false);
            default -> {
                boolean single = has(Feature.COMBINED_OPTIONS) && random.nextBoolean();
                KeyRange keys = single ? KeyRange.one(KnownState.key(key)) : ALL;
                yield new Get(keys, 0, limit, null, random.nextBoolean() ? Part.COUNT : Part.KEYS, false);
            }
        };
    }

    /** Returns one of the {@link Feature#BOUNDARY_READS} of the shared keys. */
    StoreRequest boundaryRead() {
        return Stream.generate(() -> anyGet(ALL, KnownState.KEYS, 0))
                .filter(RandomReads::isBoundaryRead)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isBoundaryRead(StoreRequest request) {
        if (request instanceof Txn txn) {
            return ((Get) txn.then().get(0)).at() < 0;
        }
        Get get = (Get) request;
        return get.streamed()
                && (get.at() < 0 || (get.order() != null && !get.order().descending() && get.limit() == 0));
    }

    /** Returns a read of a range that includes the key, with any options. */
    StoreRequest combinedGet(int key) {
        KeyRange keys = has(Feature.OPEN_RANGES) && random.nextInt(4) == 0
                ? KeyRange.from(KnownState.key(key))
                : random.nextBoolean() ? ALL : smallRange(key);
        return combinedGet(keys, KnownState.KEYS, random.nextBoolean() ? pastRevision() : 0);
    }

    /**
     * Returns a range read with any options that the store is to be tested with.
     *
     * @param size about how many keys the range has
     * @param at the revision to read, or 0 for the latest, which the request may spell as a negative revision
     */
    StoreRequest combinedGet(KeyRange keys, int size, long at) {
        return Stream.generate(() -> anyGet(keys, size, at))
                .filter(request -> has(Feature.BOUNDARY_READS) || !isBoundaryRead(request))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Draws the options of a read independently of each other, and of how it is sent: alone, as a stream, or in a
     * transaction. All three must return the same.
     */
    private StoreRequest anyGet(KeyRange keys, int size, long at) {
        Get get = new Get(
                keys,
                at == 0 && random.nextBoolean() ? (random.nextBoolean() ? -1 : Long.MIN_VALUE) : at,
                random.nextBoolean() ? 0 : random.nextInt(8) == 0 ? Long.MAX_VALUE : 1 + random.nextInt(size),
                random.nextBoolean() ? order() : null,
                part(),
                random.nextInt(4) == 0,
                has(Feature.REVISION_FILTERS) && random.nextInt(3) == 0 ? filter() : null,
                options.supports(StreamingStore.class) && random.nextBoolean());
        return !get.streamed() && at == 0 && random.nextInt(4) == 0 ? Txn.of(get) : get;
    }

    /**
     * Returns a recent revision or one next to the last compaction, or 0 for the latest if the store has no historical
     * reads or may still be empty. An empty store is at revision 0 or 1, depending on the system.
     */
    private long pastRevision() {
        if (known.store.history() && known.compacted > known.oldestWatchable() && random.nextInt(4) == 0) {
            return known.compacted - random.nextInt(2);
        }
        if (!known.store.history()) {
            return 0;
        }
        // Draw in either case, so that the current revision does not shift the random sequence.
        long past = Math.max(1, known.revision - random.nextInt(random.nextBoolean() ? 3 : 200));
        return known.revision > 1 ? past : 0;
    }

    private Order order() {
        return new Order(SORTABLE.get(random.nextInt(SORTABLE.size())), random.nextBoolean());
    }

    /** Returns a filter whose bounds are revisions of known entries, so that keys lie exactly on them. */
    private RevisionFilter filter() {
        long[] bounds = new long[4];
        for (int i = 1 + random.nextInt(2); i > 0; i--) {
            int bound = random.nextInt(bounds.length);
            Entry entry = known.latest[random.nextInt(KnownState.KEYS)];
            bounds[bound] = entry == null ? known.revision : bound < 2 ? entry.modRevision() : entry.createRevision();
        }
        return new RevisionFilter(bounds[0], bounds[1], bounds[2], bounds[3]);
    }

    Part part() {
        return PARTS.get(random.nextInt(PARTS.size()));
    }

    private boolean has(Feature feature) {
        return options.extras().contains(feature);
    }
}
