package io.schism.checkers.replay;

import io.schism.checkers.replay.StoreAnswer.Decided;
import io.schism.checkers.replay.StoreAnswer.Deleted;
import io.schism.checkers.replay.StoreAnswer.Found;
import io.schism.checkers.replay.StoreAnswer.Written;
import io.schism.checkers.replay.StoreRequest.Append;
import io.schism.checkers.replay.StoreRequest.Column;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Order;
import io.schism.checkers.replay.StoreRequest.Part;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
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
    private final Map<String, Entry> own = new TreeMap<>();

    private final List<Entry> changes = new ArrayList<>();
    private @Nullable Contradiction contradiction;

    /** The keys that the current step reads; {@code revision} is the revision at which it reads them. */
    private List<Keys> scope = List.of();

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
    record Contradiction(
            String observed, String expected, @Nullable String key, List<Keys> scope, long revision) {}

    private Execution(ChangeLog log, long base) {
        this.log = log;
        this.base = base;
    }

    /**
     * Executes a put, append, get, delete or transaction.
     *
     * @param base the revision whose state the request reads; its changes get the next revision
     * @param given the actual response, or null if the request is indeterminate
     */
    static Execution of(ChangeLog log, long base, StoreRequest request, @Nullable StoreAnswer given) {
        Execution execution = new Execution(log, base);
        execution.run(request, given);
        return execution;
    }

    /** Returns the changes that the request makes, in order. */
    List<Entry> changes() {
        return changes;
    }

    /** Returns the first mismatch in the response, or null if it is correct. */
    @Nullable Contradiction contradiction() {
        return contradiction;
    }

    private void run(StoreRequest request, @Nullable StoreAnswer given) {
        revision = request instanceof Get old && old.at() > 0 ? old.at() : base;
        if (request instanceof Get get) {
            scope = List.of(get.keys());
            read(get, (Found) given);
        } else if (request instanceof Put put) {
            scope = List.of();
            write(put, (Written) given);
        } else if (request instanceof Append append) {
            write(append.after(get(append.key())), (Written) given);
        } else if (request instanceof Delete delete) {
            scope = List.of(delete.keys());
            delete(delete, (Deleted) given);
        } else if (request instanceof Txn txn) {
            scope = txn.comparisons().stream().map(Comparison::keys).toList();
            decide(txn, (Decided) given);
        } else {
            throw new IllegalArgumentException(request + " reads and writes no keys");
        }
    }

    private void write(Put put, @Nullable Written given) {
        Entry before = get(put.key());
        if (given != null && !Objects.equals(given.previous(), put.previous() ? before : null)) {
            contradict(
                    prevKv(given.previous(), before),
                    "expected " + prevKv(put.previous() ? before : null, given.previous()),
                    put.key());
        }
        long position = base + 1;
        change(new Entry(
                put.key(),
                position,
                put.value(),
                before == null ? 1 : before.version() + 1,
                before == null ? position : before.created(),
                put.lease()));
    }

    private void delete(Delete delete, @Nullable Deleted given) {
        List<Entry> before = range(delete.keys());
        if (given != null) {
            count("deleted", given.count(), before.size(), delete.keys());
            if (delete.previous()) {
                compare(given.previous(), before);
            }
        }
        before.forEach(entry -> change(Entry.deletion(entry.key(), base + 1)));
    }

    private void decide(Txn txn, @Nullable Decided given) {
        // Comparisons, including those of nested transactions, see the state before the whole request.
        boolean holds = txn.comparisons().stream()
                .allMatch(comparison -> comparison.holdsForAll(log.range(comparison.keys(), base)));
        List<StoreAnswer> answers = given == null || given.succeeded() != holds ? List.of() : given.answers();
        if (given != null && given.succeeded() != holds) {
            contradict(
                    "succeeded=" + given.succeeded(),
                    "expected succeeded=" + holds + ", because "
                            + (holds ? "all comparisons hold" : "a comparison does not hold"),
                    scope.size() == 1 && scope.get(0).end() == null
                            ? scope.get(0).first()
                            : null);
        }
        List<StoreRequest> steps = holds ? txn.then() : txn.otherwise();
        for (int i = 0; i < steps.size(); i++) {
            run(steps.get(i), answers.isEmpty() ? null : answers.get(i));
        }
    }

    private void read(Get get, @Nullable Found given) {
        if (given == null) {
            return;
        }
        List<Entry> all = get.at() > 0 ? log.range(get.keys(), get.at()) : range(get.keys());
        count("count", given.count(), all.size(), get.keys());
        if (get.part() == Part.COUNT) {
            return;
        }
        int size = get.limit() > 0 ? (int) Math.min(get.limit(), all.size()) : all.size();
        if (given.more() != (size < all.size())) {
            contradict("more=" + given.more(), "expected more=" + !given.more(), null);
        }
        List<Entry> right =
                get.part() == Part.KEYS ? all.stream().map(Entry::withoutValue).toList() : all;
        if (given.entries().stream().anyMatch(entry -> entry.lease() == Entry.UNTOLD)) {
            right = right.stream().map(Entry::withoutLease).toList();
        }
        if (get.order() == null || get.order().column() == Column.KEY) {
            boolean reversed = get.order() != null && get.order().descending();
            List<Entry> inOrder = new ArrayList<>(right);
            if (reversed) {
                Collections.reverse(inOrder);
            }
            compare(given.entries(), inOrder.subList(0, size));
        } else {
            compareSorted(get.order(), given.entries(), right, size);
        }
    }

    /** Compares sorted entries. Ties may come in any order, and the limit may cut between them. */
    private void compareSorted(Order order, List<Entry> given, List<Entry> all, int size) {
        Comparator<Entry> comparator = comparator(order);
        List<Entry> sorted = new ArrayList<>(all);
        sorted.sort(comparator);
        Set<Entry> left = new HashSet<>(all);
        boolean matches = given.size() == size;
        for (int i = 0; i < size && matches; i++) {
            matches = left.remove(given.get(i)) && comparator.compare(given.get(i), sorted.get(i)) == 0;
        }
        if (!matches) {
            List<Entry> first = sorted.subList(0, size);
            contradict(
                    Entry.words(given, first),
                    "expected " + Entry.words(first, given) + ", sorted by "
                            + order.column().fieldName() + (order.descending() ? " in descending order" : ""),
                    null);
        }
    }

    private void count(String field, long given, int right, Keys keys) {
        if (given != right) {
            contradict(
                    field + "=" + given,
                    keys.end() == null && right == 0 ? "the key did not exist" : "expected " + field + "=" + right,
                    keys.end() == null ? keys.first() : null);
        }
    }

    private void compare(List<Entry> given, List<Entry> right) {
        int common = Math.min(given.size(), right.size());
        for (int i = 0; i < common; i++) {
            Entry one = given.get(i);
            Entry other = right.get(i);
            if (one.equals(other)) {
                continue;
            }
            if (one.key().equals(other.key())) {
                contradict(one.describe(other), "expected " + other.describe(one), one.key());
            } else {
                contradict(one.toString(), "expected " + other + " in its place", other.key());
            }
            return;
        }
        if (given.size() > common) {
            contradict(
                    given.get(common).toString(),
                    "expected no further key",
                    given.get(common).key());
        } else if (right.size() > common) {
            contradict(
                    "no entry for " + right.get(common).key(),
                    "expected " + right.get(common),
                    right.get(common).key());
        }
    }

    private void contradict(String observed, String expected, @Nullable String key) {
        if (contradiction == null) {
            contradiction = new Contradiction(observed, expected, key, key == null ? scope : List.of(), revision);
        }
    }

    private void change(Entry entry) {
        own.put(entry.key(), entry);
        changes.add(entry);
    }

    private @Nullable Entry get(String key) {
        Entry mine = own.get(key);
        if (mine != null) {
            return mine.deleted() ? null : mine;
        }
        return log.get(key, base);
    }

    private List<Entry> range(Keys keys) {
        List<Entry> standing = log.range(keys, base);
        if (own.isEmpty()) {
            return standing;
        }
        Map<String, Entry> all = new TreeMap<>();
        standing.forEach(entry -> all.put(entry.key(), entry));
        own.forEach((key, entry) -> {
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
