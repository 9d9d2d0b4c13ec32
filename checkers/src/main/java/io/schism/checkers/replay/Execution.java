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
 * Runs one request as a correct store would, on the state that the log has at a position, and holds the answer that was given against it. This is
 * the sequential specification of the store. For one request and one thread.
 */
final class Execution {
    private final ChangeLog log;
    private final long base;
    /** What this request has changed so far; a deleted key stays as its deletion. */
    private final Map<String, Entry> own = new TreeMap<>();

    private final List<Entry> changes = new ArrayList<>();
    private @Nullable Contradiction contradiction;

    /** What the current step reads, and at which revision. */
    private List<Keys> scope = List.of();

    private long revision;

    /**
     * What an answer says wrongly.
     *
     * @param words what was answered and what the store held
     * @param key the key concerned, or null when it is not one key
     * @param scope the keys whose state decides the response
     * @param revision the revision of that state
     */
    record Contradiction(String words, @Nullable String key, List<Keys> scope, long revision) {}

    private Execution(ChangeLog log, long base) {
        this.log = log;
        this.base = base;
    }

    /**
     * Runs a put, get, delete or transaction.
     *
     * @param base the position on whose state it runs; what it changes comes right after it
     * @param given what was answered, or null when nobody knows
     */
    static Execution of(ChangeLog log, long base, StoreRequest request, @Nullable StoreAnswer given) {
        Execution execution = new Execution(log, base);
        execution.run(request, given);
        return execution;
    }

    /** What it changes, in order. */
    List<Entry> changes() {
        return changes;
    }

    /** The first thing in which the answer is wrong, or null. */
    @Nullable
    Contradiction contradiction() {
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
                    "it was told that before there was " + words(given.previous(), before) + ", but there was "
                            + words(before),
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
        // Comparisons look at the state before the whole request, those of nested transactions too.
        boolean holds = txn.comparisons().stream()
                .allMatch(comparison -> comparison.holdsForAll(log.range(comparison.keys(), base)));
        List<StoreAnswer> answers = given == null || given.succeeded() != holds ? List.of() : given.answers();
        if (given != null && given.succeeded() != holds) {
            contradict(
                    (holds ? "its comparisons hold" : "one of its comparisons does not hold")
                            + " there, but it went the other way",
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
        count("there", given.count(), all.size(), get.keys());
        if (get.part() == Part.COUNT) {
            return;
        }
        int size = get.limit() > 0 ? (int) Math.min(get.limit(), all.size()) : all.size();
        if (given.more() != (size < all.size())) {
            contradict(
                    "it was told that there are " + (given.more() ? "more keys" : "no more keys")
                            + " than shown, which is wrong",
                    null);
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

    /** Entries that are equal in the column by which they are sorted may come in any order, and the limit may fall anywhere among them. */
    private void compareSorted(Order order, List<Entry> given, List<Entry> all, int size) {
        Comparator<Entry> comparator = comparator(order);
        List<Entry> sorted = new ArrayList<>(all);
        sorted.sort(comparator);
        Set<Entry> left = new HashSet<>(all);
        boolean right = given.size() == size;
        for (int i = 0; i < size && right; i++) {
            right = left.remove(given.get(i)) && comparator.compare(given.get(i), sorted.get(i)) == 0;
        }
        if (!right) {
            List<Entry> first = sorted.subList(0, size);
            contradict("answered was " + Entry.words(given, first) + ", but by " + order + " there was " + first, null);
        }
    }

    private void count(String what, long given, int right, Keys keys) {
        if (given != right) {
            contradict(
                    "it was told that " + given + " keys were " + what + ", but it was " + right,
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
                contradict("it was answered " + words(one, other) + ", but there was " + words(other), one.key());
            } else {
                contradict("it was answered " + words(one) + " where " + words(other) + " belongs", other.key());
            }
            return;
        }
        if (given.size() > common) {
            contradict(
                    "it was answered " + words(given.get(common)) + ", which was not there",
                    given.get(common).key());
        } else if (right.size() > common) {
            contradict(
                    "it was not answered " + words(right.get(common)) + ", which was there",
                    right.get(common).key());
        }
    }

    private void contradict(String words, @Nullable String key) {
        if (contradiction == null) {
            contradiction = new Contradiction(words, key, key == null ? scope : List.of(), revision);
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

    /** What was told, and in what it differs from the right entry where that does not show. */
    private static String words(@Nullable Entry told, @Nullable Entry right) {
        if (told == null || right == null || told.modified() != right.modified()) {
            return words(told);
        }
        return words(told) + told.difference(right);
    }

    private static String words(@Nullable Entry entry) {
        return entry == null ? "nothing" : entry + " of position " + entry.modified();
    }

    private static Comparator<Entry> comparator(Order order) {
        Comparator<Entry> comparator = order.column().comparator();
        return order.descending() ? comparator.reversed() : comparator;
    }
}
