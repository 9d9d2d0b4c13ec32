package io.schism.workloads.internal.store;

import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Builds the most common transactions: a create, update or delete that is guarded by the key's mod_revision, as a
 * Kubernetes API server sends them. Some servers accept no others and recognize them by their outline, so one in five
 * differs from the usual form in one detail.
 */
final class GuardedWrites {
    private enum Variation {
        NONE,
        GUARDS_OTHER_KEY,
        READS_OTHER_KEY,
        ASKS_FOR_PREV_KV,
        /** Reads and deletes the key without a guard, as older API servers do. */
        UNGUARDED
    }

    private GuardedWrites() {}

    /** Returns a transaction on a shared key. Takes a unique value from {@code known}. */
    static Txn next(KnownState known, int number, RandomGenerator random) {
        Variation variation = random.nextInt(5) > 0 ? Variation.NONE : Variation.values()[1 + random.nextInt(4)];
        int other = (number + 1) % KnownState.KEYS;
        int guarded = variation == Variation.GUARDS_OTHER_KEY ? other : number;
        Entry latest = known.latest[guarded];
        long expected = latest == null || latest.deleted() ? 0 : latest.modRevision();
        List<Comparison> guard = List.of(Comparison.modRevisionIs(KnownState.key(guarded), expected));

        String key = KnownState.key(number);
        if (variation == Variation.UNGUARDED) {
            return Txn.of(new Get(key), new Delete(key));
        }
        boolean previous = variation == Variation.ASKS_FOR_PREV_KV;
        List<StoreRequest> read =
                List.of(new Get(KnownState.key(variation == Variation.READS_OTHER_KEY ? other : number)));
        if (random.nextInt(3) == 0) {
            return new Txn(guard, List.of(new Delete(KeyRange.one(key), previous)), read);
        }
        Put put = new Put(key, "v" + known.values++, 0, previous);
        return new Txn(guard, List.of(put), expected == 0 && random.nextBoolean() ? List.of() : read);
    }
}
