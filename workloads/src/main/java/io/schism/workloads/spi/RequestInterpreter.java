package io.schism.workloads.spi;

import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.Keep;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Executes puts, appends, gets, deletes and transactions for systems that store their keys in a map and have no such
 * API of their own. An instance handles one request. The caller must ensure exclusive access to the map.
 */
public final class RequestInterpreter {
    private final Keyspace keys;
    private final long revision;
    /** The original entries of the keys that this request has modified. */
    private final Map<String, Optional<Entry>> before = new HashMap<>();

    /** The key-value state of a system. */
    public interface Keyspace {
        /** Returns the current entries in the range, in key order. */
        List<Entry> range(KeyRange keyRange);

        /**
         * Returns the entries in the range at a past revision, in key order, or empty if that revision is compacted.
         */
        Optional<List<Entry>> rangeAt(KeyRange keyRange, long revision);

        /** Writes or deletes a key. */
        void change(Entry change);
    }

    private RequestInterpreter(Keyspace keys, long revision) {
        this.keys = keys;
        this.revision = revision;
    }

    /**
     * Executes the request.
     *
     * @param revision the revision to assign to the request's writes and its response
     * @throws StoreException if the request is unsupported, or reads a compacted or future revision
     */
    public static StoreResponse run(StoreRequest request, Keyspace keys, long revision) {
        return new RequestInterpreter(keys, revision).run(request);
    }

    private StoreResponse run(StoreRequest request) {
        if (request instanceof Get get) {
            return get(get);
        }
        if (request instanceof Put put) {
            Entry old = get(put.key()).orElse(null);
            if (old == null && put.keep() != Keep.NOTHING) {
                throw new StoreException(Kind.NOT_FOUND, "key " + put.key() + " does not exist", null);
            }
            change(new Entry(
                    put.key(),
                    revision,
                    old != null && put.keep() == Keep.VALUE ? old.value() : put.value(),
                    old == null ? 1 : old.version() + 1,
                    old == null ? revision : old.createRevision(),
                    old != null && put.keep() == Keep.LEASE ? old.lease() : put.lease()));
            return new PutResult(revision, put.previous() ? old : null);
        }
        if (request instanceof Append append) {
            return run(append.after(get(append.key()).orElse(null)));
        }
        if (request instanceof Delete delete) {
            List<Entry> old = keys.range(delete.keys());
            old.forEach(entry -> change(Entry.deletion(entry.key(), revision)));
            return new DeleteResult(revision, old.size(), delete.previous() ? old : List.of());
        }
        if (request instanceof Txn txn) {
            return run(txn);
        }
        throw new StoreException(
                Kind.INVALID_REQUEST, "this system does not support " + request.f() + " requests", null);
    }

    private StoreResponse run(Txn txn) {
        boolean holds = txn.comparisons().stream().allMatch(this::holds);
        List<StoreResponse> responses = new ArrayList<>();
        for (StoreRequest step : holds ? txn.then() : txn.otherwise()) {
            responses.add(run(step));
        }
        return new TxnResult(revision, holds, responses);
    }

    /** Evaluates a comparison against the state before the top-level transaction, even inside a nested transaction. */
    private boolean holds(Comparison comparison) {
        List<Entry> old = new ArrayList<>(keys.range(comparison.keys()));
        old.removeIf(entry -> before.containsKey(entry.key()));
        before.forEach((key, entry) ->
                entry.filter(original -> comparison.keys().contains(key)).ifPresent(old::add));
        return comparison.holdsForAll(old);
    }

    private Optional<Entry> get(String key) {
        return keys.range(KeyRange.one(key)).stream().findFirst();
    }

    private void change(Entry change) {
        before.putIfAbsent(change.key(), get(change.key()));
        keys.change(change);
    }

    private StoreResponse get(Get get) {
        if (get.at() > revision) {
            throw new StoreException(
                    Kind.INVALID_REQUEST,
                    "revision " + get.at() + " is a future revision; the current revision is " + revision,
                    null);
        }
        List<Entry> all = get.at() <= 0
                ? keys.range(get.keys())
                : keys.rangeAt(get.keys(), get.at())
                        .orElseThrow(() -> new StoreException(
                                Kind.COMPACTED, "revision " + get.at() + " has been compacted", null));
        if (get.part() == Part.COUNT) {
            return new GetResult(revision, all.size(), false, List.of());
        }
        List<Entry> sorted = new ArrayList<>(all);
        if (get.filter() != null) {
            sorted.removeIf(Predicate.not(get.filter()::accepts));
        }
        if (get.order() != null) {
            Comparator<Entry> comparator = get.order().column().comparator();
            sorted.sort(get.order().descending() ? comparator.reversed() : comparator);
        }
        boolean more = get.limit() > 0 && sorted.size() > get.limit();
        List<Entry> page = more ? sorted.subList(0, (int) get.limit()) : sorted;
        return new GetResult(
                revision,
                all.size(),
                more,
                get.part() == Part.KEYS ? page.stream().map(Entry::withoutValue).toList() : List.copyOf(page));
    }
}
