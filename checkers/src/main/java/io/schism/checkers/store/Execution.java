package io.schism.checkers.store;

import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of the store. Executes one request against the state of the change log at a revision,
 * and compares the actual response with the expected one. Not thread-safe.
 */
final class Execution {
    private final ChangeLog log;
    private final long base;
    /** The changes of this request so far, by key. A deleted key maps to its deletion. */
    private final Map<String, Entry> pending = new TreeMap<>();

    private final List<Entry> changes = new ArrayList<>();
    private @Nullable Mismatch mismatch;

    /** The keys that the current request or transaction step reads, as of the field {@code revision}. */
    private List<KeyRange> scope = List.of();

    private long revision;

    /**
     * A difference between the actual and the expected response.
     *
     * @param observed what the response contained
     * @param expected a clause that states what was expected
     * @param key the affected key, or null if there is no single key
     * @param scope the keys whose state decides the response
     * @param revision the revision of that state
     */
    record Mismatch(
            String observed, String expected, @Nullable String key, List<KeyRange> scope, long revision) {}

    private Execution(ChangeLog log, long base) {
        this.log = log;
        this.base = base;
    }

    /**
     * Executes a put, append, get, delete or transaction.
     *
     * @param base the revision whose state the request reads; its changes get the next revision
     * @param actual the actual response, or null if the request is indeterminate
     */
    static Execution of(ChangeLog log, long base, StoreRequest request, @Nullable StoreResponse actual) {
        Execution execution = new Execution(log, base);
        execution.run(request, actual);
        return execution;
    }

    /** Returns the changes that the request makes, in order. */
    List<Entry> changes() {
        return changes;
    }

    /** Returns the first mismatch in the response, or null if it is correct. */
    @Nullable Mismatch mismatch() {
        return mismatch;
    }

    private void run(StoreRequest request, @Nullable StoreResponse actual) {
        revision = request instanceof Get old && old.at() > 0 ? old.at() : base;
        switch (request) {
            case Get get -> {
                scope = List.of(get.keys());
                read(get, (GetResult) actual);
            }
            case Put put -> {
                scope = List.of();
                write(put, (PutResult) actual);
            }
            case Append append -> write(append.after(get(append.key())), (PutResult) actual);
            case Delete delete -> {
                scope = List.of(delete.keys());
                delete(delete, (DeleteResult) actual);
            }
            case Txn txn -> {
                scope = txn.comparisons().stream().map(Comparison::keys).toList();
                runTxn(txn, (TxnResult) actual);
            }
            case StoreRequest.Grant _,
                    StoreRequest.KeepAlive _,
                    StoreRequest.Revoke _,
                    StoreRequest.ListLeases _,
                    StoreRequest.Compact _,
                    StoreRequest.Acquire _,
                    StoreRequest.Release _,
                    StoreRequest.Leader _,
                    StoreRequest.Proclaim _,
                    StoreRequest.Changes _ -> throw new IllegalArgumentException(request + " reads and writes no keys");
        }
    }

    private void write(Put put, @Nullable PutResult actual) {
        Entry before = get(put.key());
        if (before == null && put.keep() != Keep.NOTHING) {
            if (actual != null) {
                recordMismatch("success", "the key did not exist", put.key());
            }
            return;
        }
        if (actual != null && !Objects.equals(actual.previous(), put.previous() ? before : null)) {
            recordMismatch(
                    prevKv(actual.previous(), before),
                    "expected " + prevKv(put.previous() ? before : null, actual.previous()),
                    put.key());
        }
        long nextRevision = base + 1;
        change(new Entry(
                put.key(),
                nextRevision,
                before != null && put.keep() == Keep.VALUE ? before.value() : put.value(),
                log.nextVersion(before),
                log.nextCreateRevision(before, nextRevision),
                before != null && put.keep() == Keep.LEASE ? before.lease() : put.lease()));
    }

    private void delete(Delete delete, @Nullable DeleteResult actual) {
        List<Entry> before = range(delete.keys());
        if (actual != null) {
            count("deleted", actual.count(), before.size(), delete.keys());
            if (delete.previous()) {
                compare(actual.previous(), before);
            }
        }
        before.forEach(entry -> change(Entry.deletion(entry.key(), base + 1)));
    }

    private void runTxn(Txn txn, @Nullable TxnResult actual) {
        // Comparisons, including those of nested transactions, see the state before the whole request.
        boolean holds = txn.comparisons().stream()
                .allMatch(comparison -> comparison.holdsForAll(log.range(comparison.keys(), base)));
        List<StoreResponse> responses = actual == null || actual.succeeded() != holds ? List.of() : actual.responses();
        if (actual != null && actual.succeeded() != holds) {
            recordMismatch(
                    "succeeded=" + actual.succeeded(),
                    "expected succeeded=" + holds + ", because "
                            + (holds ? "all comparisons hold" : "a comparison does not hold"),
                    scope.size() == 1 && scope.get(0).end() == null
                            ? scope.get(0).first()
                            : null);
        }
        List<StoreRequest> steps = holds ? txn.then() : txn.otherwise();
        for (int i = 0; i < steps.size(); i++) {
            run(steps.get(i), responses.isEmpty() ? null : responses.get(i));
        }
    }

    private void read(Get get, @Nullable GetResult actual) {
        if (actual == null) {
            return;
        }
        List<Entry> all = get.at() > 0 ? log.range(get.keys(), get.at()) : range(get.keys());
        count("count", actual.count(), all.size(), get.keys());
        if (get.part() == Part.COUNT) {
            return;
        }
        if (get.filter() != null) {
            all = all.stream().filter(get.filter()::accepts).toList();
        }
        int size = get.limit() > 0 ? (int) Math.min(get.limit(), all.size()) : all.size();
        if (actual.more() != (size < all.size())) {
            recordMismatch("more=" + actual.more(), "expected more=" + !actual.more(), null);
        }
        List<Entry> expected =
                get.part() == Part.KEYS ? all.stream().map(Entry::withoutValue).toList() : all;
        if (actual.entries().stream().anyMatch(entry -> entry.lease() == Entry.UNKNOWN_LEASE)) {
            expected = expected.stream().map(Entry::withoutLease).toList();
        }
        if (get.order() == null || get.order().column() == Column.KEY) {
            boolean reversed = get.order() != null && get.order().descending();
            List<Entry> inOrder = new ArrayList<>(expected);
            if (reversed) {
                Collections.reverse(inOrder);
            }
            compare(actual.entries(), inOrder.subList(0, size));
        } else {
            compareSorted(get.order(), actual.entries(), expected, size);
        }
    }

    /** Compares sorted entries. Ties may come in any order, and the limit may cut between them. */
    private void compareSorted(Order order, List<Entry> actual, List<Entry> all, int size) {
        Comparator<Entry> comparator = comparator(order);
        List<Entry> sorted = new ArrayList<>(all);
        sorted.sort(comparator);
        Set<Entry> unmatched = new HashSet<>(all);
        boolean matches = actual.size() == size;
        for (int i = 0; i < size && matches; i++) {
            matches = unmatched.remove(actual.get(i)) && comparator.compare(actual.get(i), sorted.get(i)) == 0;
        }
        if (!matches) {
            List<Entry> first = sorted.subList(0, size);
            recordMismatch(
                    Entry.describeAll(actual, first),
                    "expected " + Entry.describeAll(first, actual) + ", sorted by "
                            + order.column().fieldName() + (order.descending() ? " in descending order" : ""),
                    null);
        }
    }

    private void count(String field, long actual, int expected, KeyRange keys) {
        if (actual != expected) {
            recordMismatch(
                    field + "=" + actual,
                    keys.end() == null && expected == 0
                            ? "the key did not exist"
                            : "expected " + field + "=" + expected,
                    keys.end() == null ? keys.first() : null);
        }
    }

    private void compare(List<Entry> actual, List<Entry> expected) {
        int common = Math.min(actual.size(), expected.size());
        for (int i = 0; i < common; i++) {
            Entry actualEntry = actual.get(i);
            Entry other = expected.get(i);
            if (actualEntry.equals(other)) {
                continue;
            }
            if (actualEntry.key().equals(other.key())) {
                recordMismatch(
                        actualEntry.describe(other), "expected " + other.describe(actualEntry), actualEntry.key());
            } else {
                recordMismatch(actualEntry.toString(), "expected " + other + " in its place", other.key());
            }
            return;
        }
        if (actual.size() > common) {
            recordMismatch(
                    actual.get(common).toString(),
                    "expected no further key",
                    actual.get(common).key());
        } else if (expected.size() > common) {
            recordMismatch(
                    "no entry for " + expected.get(common).key(),
                    "expected " + expected.get(common),
                    expected.get(common).key());
        }
    }

    private void recordMismatch(String observed, String expected, @Nullable String key) {
        if (mismatch == null) {
            mismatch = new Mismatch(observed, expected, key, key == null ? scope : List.of(), revision);
        }
    }

    private void change(Entry entry) {
        pending.put(entry.key(), entry);
        changes.add(entry);
    }

    private @Nullable Entry get(String key) {
        Entry pendingEntry = pending.get(key);
        if (pendingEntry != null) {
            return pendingEntry.deleted() ? null : pendingEntry;
        }
        return log.get(key, base);
    }

    private List<Entry> range(KeyRange keys) {
        List<Entry> existing = log.range(keys, base);
        if (pending.isEmpty()) {
            return existing;
        }
        Map<String, Entry> all = new TreeMap<>();
        existing.forEach(entry -> all.put(entry.key(), entry));
        pending.forEach((key, entry) -> {
            if (keys.contains(key)) {
                all.put(key, entry);
            }
        });
        all.values().removeIf(Entry::deleted);
        return new ArrayList<>(all.values());
    }

    private static String prevKv(@Nullable Entry entry, @Nullable Entry other) {
        return entry == null ? "no prev_kv" : "prev_kv " + entry.describe(other);
    }

    private static Comparator<Entry> comparator(Order order) {
        Comparator<Entry> comparator = order.column().comparator();
        return order.descending() ? comparator.reversed() : comparator;
    }
}
