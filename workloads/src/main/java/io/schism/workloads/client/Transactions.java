package io.schism.workloads.client;

import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.TxnResult;
import java.util.List;
import java.util.Optional;

/**
 * Atomic multi-key transactions, which also implement the single-key operations. All methods throw
 * {@link StoreException} on failure.
 */
public interface Transactions extends KeyValue {
    /** Runs the transaction atomically at a single revision. A failed comparison is a normal result, not an error. */
    TxnResult run(Txn transaction);

    /**
     * Returns whether the store supports {@link StoreRequest.Append}. If not, read the value and {@link #replace} it.
     */
    boolean supportsAppend();

    /** Reads the keys at a single revision. */
    default List<Optional<Versioned>> get(List<String> keys) {
        List<StoreRequest> reads = keys.stream().<StoreRequest>map(Get::new).toList();
        return run(new Txn(List.of(), reads)).responses().stream()
                .map(Versioned::read)
                .toList();
    }

    @Override
    default Optional<Versioned> get(String key) {
        return get(List.of(key)).get(0);
    }

    @Override
    default long put(String key, String value) {
        return run(Txn.of(new Put(key, value))).revision();
    }

    @Override
    default boolean compareAndSet(String key, String expected, String replacement) {
        return run(Txn.of(new Put(key, replacement)).onlyIf(Comparison.valueIs(key, expected)))
                .succeeded();
    }

    /** Writes the value if the key is unchanged since {@code read}. A result of false is a definite failure. */
    default boolean replace(String key, Optional<Versioned> read, String value) {
        return run(Txn.of(new Put(key, value)).onlyIf(unchanged(key, read))).succeeded();
    }

    /** Returns a comparison that holds if the key is unchanged since {@code read}, or still absent if that is empty. */
    static Comparison unchanged(String key, Optional<Versioned> read) {
        return read.map(value -> Comparison.modRevisionIs(key, value.revision()))
                .orElseGet(() -> Comparison.absent(key));
    }
}
