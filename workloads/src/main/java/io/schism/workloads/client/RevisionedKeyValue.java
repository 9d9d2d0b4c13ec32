package io.schism.workloads.client;

import io.schism.checkers.store.Column;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.Order;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Implements single-key operations and transactions on a {@link RevisionedStore}. Rotates among equivalent
 * request forms, such as a get and a transaction containing only that get, because a bug may affect only one of them.
 * Thread-safe if the store is.
 */
public final class RevisionedKeyValue implements Transactions {
    private final RevisionedStore store;
    /**
     * A counter that selects the form of the next request. It is not synchronized, because duplicate values are
     * harmless.
     */
    private int rotation;

    public RevisionedKeyValue(RevisionedStore store) {
        this.store = Objects.requireNonNull(store, "store");
    }

    @Override
    public Optional<Versioned> get(String key) {
        Get plain = new Get(key);
        return switch (rotation(key, 6)) {
            case 0 -> Versioned.read(store.execute(new Get(singleKeyRange(key))));
            case 1 ->
                Versioned.read(store.execute(
                        new Get(singleKeyRange(key), 0, 1, new Order(Column.MODIFIED, true), Part.ENTRIES, false)));
            case 2 -> Versioned.read(txnResult(Txn.of(plain)).responses().get(0));
            case 3 -> {
                TxnResult txnResult = txnResult(Txn.of(plain).onlyIf(Comparison.present(key)));
                yield txnResult.succeeded()
                        ? Versioned.read(txnResult.responses().get(0))
                        : Optional.empty();
            }
            default -> Versioned.read(store.execute(plain));
        };
    }

    @Override
    public long put(String key, String value) {
        int shape = rotation(key, 4);
        Put put = new Put(key, value, 0, shape % 2 == 0);
        return store.execute(shape == 3 ? Txn.of(put) : put).revision();
    }

    @Override
    public boolean compareAndSet(String key, String expected, String replacement) {
        int shape = rotation(key, 4);
        return txnResult(new Txn(
                        List.of(Comparison.valueIs(key, expected)),
                        List.of(new Put(key, replacement, 0, shape % 2 == 0)),
                        shape < 2 ? List.of() : List.of(new Get(key))))
                .succeeded();
    }

    @Override
    public boolean supportsAppend() {
        return store.supportsAppend();
    }

    @Override
    public TxnResult run(Txn transaction) {
        List<StoreRequest> steps = transaction.then();
        if (!transaction.comparisons().isEmpty() || steps.isEmpty()) {
            return txnResult(transaction);
        }
        if (steps.size() == 1) {
            return rotation("", 2) == 0 ? runWithoutTxn(steps.get(0)) : txnResult(transaction);
        }
        List<String> read = keysRead(steps);
        return !read.isEmpty() && rotation("", 2) == 0
                ? readAsRange(read).orElseGet(() -> txnResult(transaction))
                : txnResult(transaction);
    }

    private TxnResult txnResult(Txn transaction) {
        return (TxnResult) store.execute(transaction);
    }

    private TxnResult runWithoutTxn(StoreRequest step) {
        StoreResponse response = store.execute(step);
        return new TxnResult(response.revision(), true, List.of(response));
    }

    /** Returns the keys if every step is a plain single-key get at the latest revision, otherwise an empty list. */
    private static List<String> keysRead(List<StoreRequest> steps) {
        List<String> keys = new ArrayList<>();
        for (StoreRequest step : steps) {
            if (!(step instanceof Get get) || !get.equals(new Get(get.keys().first()))) {
                return List.of();
            }
            keys.add(get.keys().first());
        }
        return keys;
    }

    /** Reads the keys with one range request. Returns empty if too many other keys lie between them. */
    private Optional<TxnResult> readAsRange(List<String> keys) {
        KeyRange range = new KeyRange(Collections.min(keys), after(Collections.max(keys)));
        GetResult found = (GetResult) store.execute(new Get(range, 0, 4L * keys.size(), null, Part.ENTRIES, false));
        if (found.more()) {
            return Optional.empty();
        }
        Map<String, StoreResponse> responses = new HashMap<>();
        found.entries()
                .forEach(
                        entry -> responses.put(entry.key(), new GetResult(found.revision(), 1, false, List.of(entry))));
        StoreResponse nothing = new GetResult(found.revision(), 0, false, List.of());
        return Optional.of(new TxnResult(
                found.revision(),
                true,
                keys.stream().map(key -> responses.getOrDefault(key, nothing)).toList()));
    }

    private int rotation(String key, int shapes) {
        return Math.floorMod(key.hashCode() + rotation++, shapes);
    }

    /** Returns the range that contains only the key. */
    private static KeyRange singleKeyRange(String key) {
        return new KeyRange(key, after(key));
    }

    private static String after(String key) {
        return key + '\0';
    }
}
