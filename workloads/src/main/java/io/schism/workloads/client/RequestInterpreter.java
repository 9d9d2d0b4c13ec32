package io.schism.workloads.client;

import io.schism.checkers.replay.Comparison;
import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.Keys;
import io.schism.checkers.replay.StoreAnswer;
import io.schism.checkers.replay.StoreAnswer.Decided;
import io.schism.checkers.replay.StoreAnswer.Deleted;
import io.schism.checkers.replay.StoreAnswer.Found;
import io.schism.checkers.replay.StoreAnswer.Written;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Append;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Part;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.workloads.client.StoreException.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Executes puts, appends, gets, deletes and transactions for systems that store their keys in a map and have no such
 * API of their own. An instance handles one request. The caller must ensure exclusive access to the map.
 */
public final class RequestInterpreter {
    private final Keyspace keys;
    private final long position;
    /** The original entries of the keys that this request has modified. */
    private final Map<String, Optional<Entry>> before = new HashMap<>();

    /** The key-value state of a system. */
    public interface Keyspace {
        /** Returns the current entries in the range, in key order. */
        List<Entry> range(Keys wanted);

        /**
         * Returns the entries in the range at a past revision, in key order, or empty if that revision is compacted.
         */
        Optional<List<Entry>> rangeAt(Keys wanted, long position);

        /** Writes or deletes a key. */
        void change(Entry change);
    }

    private RequestInterpreter(Keyspace keys, long position) {
        this.keys = keys;
        this.position = position;
    }

    /**
     * Executes the request.
     *
     * @param position the revision to assign to the request's writes and its response
     * @throws StoreException if the request is unsupported, or reads a compacted or future revision
     */
    public static StoreAnswer run(StoreRequest request, Keyspace keys, long position) {
        return new RequestInterpreter(keys, position).run(request);
    }

    private StoreAnswer run(StoreRequest request) {
        if (request instanceof Get get) {
            return get(get);
        }
        if (request instanceof Put put) {
            Entry old = get(put.key()).orElse(null);
            change(new Entry(
                    put.key(),
                    position,
                    put.value(),
                    old == null ? 1 : old.version() + 1,
                    old == null ? position : old.created(),
                    put.lease()));
            return new Written(position, put.previous() ? old : null);
        }
        if (request instanceof Append append) {
            return run(append.after(get(append.key()).orElse(null)));
        }
        if (request instanceof Delete delete) {
            List<Entry> old = keys.range(delete.keys());
            old.forEach(entry -> change(Entry.deletion(entry.key(), position)));
            return new Deleted(position, old.size(), delete.previous() ? old : List.of());
        }
        if (request instanceof Txn txn) {
            return run(txn);
        }
        throw new StoreException(
                Kind.INVALID_REQUEST, "this system does not support " + request.f() + " requests", null);
    }

    private StoreAnswer run(Txn txn) {
        boolean holds = txn.comparisons().stream().allMatch(this::holds);
        List<StoreAnswer> answers = new ArrayList<>();
        for (StoreRequest step : holds ? txn.then() : txn.otherwise()) {
            answers.add(run(step));
        }
        return new Decided(position, holds, answers);
    }

    /** Evaluates a comparison against the state before the outermost request. */
    private boolean holds(Comparison comparison) {
        List<Entry> old = new ArrayList<>(keys.range(comparison.keys()));
        old.removeIf(entry -> before.containsKey(entry.key()));
        before.forEach((key, entry) ->
                entry.filter(had -> comparison.keys().contains(key)).ifPresent(old::add));
        return comparison.holdsForAll(old);
    }

    private Optional<Entry> get(String key) {
        return keys.range(Keys.one(key)).stream().findFirst();
    }

    private void change(Entry change) {
        before.putIfAbsent(change.key(), get(change.key()));
        keys.change(change);
    }

    private StoreAnswer get(Get get) {
        if (get.at() > position) {
            throw new StoreException(
                    Kind.INVALID_REQUEST,
                    "revision " + get.at() + " is a future revision; the current revision is " + position,
                    null);
        }
        List<Entry> all = get.at() == 0
                ? keys.range(get.keys())
                : keys.rangeAt(get.keys(), get.at())
                        .orElseThrow(() -> new StoreException(
                                Kind.COMPACTED, "revision " + get.at() + " has been compacted", null));
        if (get.part() == Part.COUNT) {
            return new Found(position, all.size(), false, List.of());
        }
        List<Entry> sorted = new ArrayList<>(all);
        if (get.order() != null) {
            Comparator<Entry> comparator = get.order().column().comparator();
            sorted.sort(get.order().descending() ? comparator.reversed() : comparator);
        }
        boolean more = get.limit() > 0 && sorted.size() > get.limit();
        List<Entry> shown = more ? sorted.subList(0, (int) get.limit()) : sorted;
        return new Found(
                position,
                all.size(),
                more,
                get.part() == Part.KEYS
                        ? shown.stream().map(Entry::withoutValue).toList()
                        : List.copyOf(shown));
    }
}
