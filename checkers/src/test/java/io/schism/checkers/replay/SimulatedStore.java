package io.schism.checkers.replay;

import io.schism.checkers.replay.StoreAnswer.Acquired;
import io.schism.checkers.replay.StoreAnswer.Decided;
import io.schism.checkers.replay.StoreAnswer.Deleted;
import io.schism.checkers.replay.StoreAnswer.Done;
import io.schism.checkers.replay.StoreAnswer.Found;
import io.schism.checkers.replay.StoreAnswer.Leased;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreAnswer.Written;
import io.schism.checkers.replay.StoreRequest.Acquire;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Column;
import io.schism.checkers.replay.StoreRequest.Compact;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Grant;
import io.schism.checkers.replay.StoreRequest.Part;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Release;
import io.schism.checkers.replay.StoreRequest.Renew;
import io.schism.checkers.replay.StoreRequest.Revoke;
import io.schism.checkers.replay.StoreRequest.Txn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An in-memory store with at most one seeded bug. It is deliberately simple and independent of the checker's model. */
final class SimulatedStore {
    /** A bug that triggers at random, and the anomalies that the checker may report for it. */
    enum Mistake {
        NONE(),
        STALE_READ("stale-read"),
        STALE_READ_OF_NEW_POSITION("wrong-response"),
        FORGETS_ACKNOWLEDGED_WRITE("lost-write"),
        APPLIES_TWICE("write-applied-twice"),
        APPLIES_HALF_OF_A_TRANSACTION("lost-write", "torn-write"),
        LOOKS_AT_COMPARISONS_TOO_LATE("wrong-response"),
        TELLS_WRONG_PREVIOUS_VALUE("wrong-response"),
        COUNTS_WRONGLY("wrong-response"),
        LEAVES_A_KEY_OUT_OF_A_RANGE("wrong-response"),
        WATCH_LOSES_A_CHANGE("watches-diverged"),
        WATCH_GOES_BACK("events-out-of-order"),
        WATCH_BELIEVES_TO_BE_UP_TO_DATE("watches-diverged"),
        COMPACTION_FORGETS_A_DELETION("watches-diverged"),
        REFUSES_AND_DOES_IT("failed-write-applied"),
        DELETES_BY_ITSELF("unexpected-write"),
        INVENTS_A_VALUE("unexpected-write"),
        RESETS_VERSIONS("missing-event"),
        REVOKED_LEASE_LEAVES_KEYS("key-survived-revocation"),
        LOCK_FOR_TWO("lock-held-twice"),
        UNLOCK_DOES_NOTHING("lock-not-released");

        final List<String> titles;

        Mistake(String... titles) {
            this.titles = List.of(titles);
        }
    }

    private final Mistake mistake;
    private final Random random;
    private TreeMap<String, Entry> state = new TreeMap<>();
    private final List<TreeMap<String, Entry>> states = new ArrayList<>();
    private final List<Entry> log = new ArrayList<>();
    private long position = 1;
    private long leases = 100;
    private long compacted = 1;

    SimulatedStore(Mistake mistake, Random random) {
        this.mistake = mistake;
        this.random = random;
        states.add(new TreeMap<>());
        states.add(new TreeMap<>());
    }

    long position() {
        return position;
    }

    /** Returns the compaction revision. This store keeps its whole history regardless. */
    long compacted() {
        return compacted;
    }

    private boolean errs(Mistake one) {
        return mistake == one && random.nextInt(5) == 0;
    }

    /** Returns the response, or null if the request is waiting for a lock. */
    @Nullable StoreAnswer answer(StoreRequest request) {
        if (request instanceof Changes changes) {
            return told(changes);
        }
        if (request instanceof Grant grant) {
            return new Leased(position, ++leases, grant.seconds(), 1);
        }
        if (request instanceof Renew renew) {
            return new Leased(position, renew.lease(), 3, 1);
        }
        if (request instanceof Revoke revoke) {
            boolean keeps = mistake == Mistake.REVOKED_LEASE_LEAVES_KEYS;
            change(entry -> entry.lease() == revoke.lease() && !keeps);
            return new Done(position);
        }
        if (request instanceof Compact compact) {
            compacted = Math.max(compacted, compact.at());
            return new Done(position);
        }
        if (request instanceof Acquire acquire) {
            return acquired(acquire);
        }
        if (request instanceof Release release) {
            if (mistake != Mistake.UNLOCK_DOES_NOTHING) {
                change(entry -> entry.key().equals(release.key()));
            }
            return new Done(position);
        }
        if (request instanceof Get && errs(Mistake.STALE_READ) && position > 9) {
            long now = position;
            TreeMap<String, Entry> newest = state;
            position = now - 6;
            state = states.get((int) position);
            StoreAnswer stale = step(request, state, new ArrayList<>());
            position = now;
            state = newest;
            return stale;
        }
        if (request instanceof Get && errs(Mistake.STALE_READ_OF_NEW_POSITION) && position > 9) {
            return step(request, states.get((int) position - 6), new ArrayList<>());
        }
        return run(request);
    }

    private StoreAnswer run(StoreRequest request) {
        TreeMap<String, Entry> after = new TreeMap<>(state);
        List<Entry> changes = new ArrayList<>();
        StoreAnswer answer = step(request, after, changes);
        if (changes.isEmpty()) {
            return answer;
        }
        if (errs(Mistake.FORGETS_ACKNOWLEDGED_WRITE)) {
            commit(new TreeMap<>(state), List.of());
            return answer;
        }
        if (changes.size() > 1 && errs(Mistake.APPLIES_HALF_OF_A_TRANSACTION)) {
            Entry lost = changes.remove(changes.size() - 1);
            after.remove(lost.key());
            if (state.containsKey(lost.key())) {
                after.put(lost.key(), state.get(lost.key()));
            }
        }
        commit(after, changes);
        if (request instanceof Put && errs(Mistake.APPLIES_TWICE)) {
            List<Entry> again = new ArrayList<>();
            TreeMap<String, Entry> twice = new TreeMap<>(state);
            step(request, twice, again);
            commit(twice, again);
        }
        if (errs(Mistake.DELETES_BY_ITSELF)) {
            String victim = state.isEmpty() ? "" : state.firstKey();
            change(entry -> entry.key().equals(victim) && entry.lease() == 0);
        }
        if (errs(Mistake.INVENTS_A_VALUE)) {
            run(new Put("k0", "invented " + position));
        }
        return answer;
    }

    /** Deletes all matching keys in one revision. Does nothing if no key matches. */
    void change(Predicate<Entry> gone) {
        TreeMap<String, Entry> after = new TreeMap<>(state);
        List<Entry> changes = state.values().stream()
                .filter(gone)
                .map(entry -> Entry.deletion(entry.key(), position + 1))
                .toList();
        changes.forEach(change -> after.remove(change.key()));
        if (!changes.isEmpty()) {
            commit(after, changes);
        }
    }

    private void commit(TreeMap<String, Entry> after, List<Entry> changes) {
        position++;
        state = after;
        states.add(after);
        log.addAll(changes);
    }

    private StoreAnswer step(StoreRequest request, TreeMap<String, Entry> on, List<Entry> changes) {
        return step(request, on, new TreeMap<>(on), changes);
    }

    private StoreAnswer step(
            StoreRequest request, TreeMap<String, Entry> on, TreeMap<String, Entry> before, List<Entry> changes) {
        long next = position + 1;
        if (request instanceof Put put) {
            Entry old = on.get(put.key());
            boolean resets = errs(Mistake.RESETS_VERSIONS);
            Entry written = new Entry(
                    put.key(),
                    next,
                    put.value(),
                    old == null || resets ? 1 : old.version() + 1,
                    old == null ? next : old.created(),
                    put.lease());
            on.put(put.key(), written);
            changes.add(written);
            Entry prevKv = errs(Mistake.TELLS_WRONG_PREVIOUS_VALUE) ? written : old;
            return new Written(next, put.previous() ? prevKv : null);
        }
        if (request instanceof Delete delete) {
            List<Entry> old = on.values().stream()
                    .filter(entry -> delete.keys().contains(entry.key()))
                    .toList();
            old.forEach(entry -> {
                on.remove(entry.key());
                changes.add(Entry.deletion(entry.key(), next));
            });
            return new Deleted(old.isEmpty() ? position : next, old.size(), delete.previous() ? old : List.of());
        }
        if (request instanceof Get get) {
            return found(get, get.at() > 0 ? states.get((int) get.at()) : on);
        }
        Txn txn = (Txn) request;
        TreeMap<String, Entry> looked = errs(Mistake.LOOKS_AT_COMPARISONS_TOO_LATE) ? new TreeMap<>() : before;
        boolean holds = txn.comparisons().stream().allMatch(each -> holds(each, looked.get(each.key())));
        List<StoreAnswer> answers = new ArrayList<>();
        for (StoreRequest each : holds ? txn.then() : txn.otherwise()) {
            answers.add(step(each, on, before, changes));
        }
        return new Decided(changes.isEmpty() ? position : next, holds, answers);
    }

    private static boolean holds(Comparison comparison, @Nullable Entry entry) {
        int order;
        if (comparison.column() == Column.VALUE) {
            if (entry == null) {
                return false;
            }
            order = String.valueOf(entry.value()).compareTo((String) comparison.operand());
        } else {
            long number = entry == null
                    ? 0
                    : switch (comparison.column()) {
                        case VERSION -> entry.version();
                        case CREATED -> entry.created();
                        default -> entry.modified();
                    };
            order = Long.compare(number, (Long) comparison.operand());
        }
        return switch (comparison.sign()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
        };
    }

    private Found found(Get get, TreeMap<String, Entry> on) {
        List<Entry> all = new ArrayList<>(on.values().stream()
                .filter(entry -> get.keys().contains(entry.key()))
                .toList());
        if (all.size() > 1 && errs(Mistake.LEAVES_A_KEY_OUT_OF_A_RANGE)) {
            all.remove(1);
        }
        int count = all.size() + (errs(Mistake.COUNTS_WRONGLY) ? 1 : 0);
        if (get.part() == Part.COUNT) {
            return new Found(position, count, false, List.of());
        }
        if (get.order() != null) {
            Comparator<Entry> comparator =
                    switch (get.order().column()) {
                        case KEY -> Comparator.comparing(Entry::key);
                        case VERSION -> Comparator.comparing(Entry::version);
                        case CREATED -> Comparator.comparing(Entry::created);
                        case MODIFIED -> Comparator.comparing(Entry::modified);
                        case VALUE -> Comparator.comparing(entry -> String.valueOf(entry.value()));
                    };
            all.sort(get.order().descending() ? comparator.reversed() : comparator);
        }
        boolean more = get.limit() > 0 && all.size() > get.limit();
        List<Entry> shown = more ? all.subList(0, (int) get.limit()) : all;
        if (get.part() == Part.KEYS) {
            shown = shown.stream()
                    .map(each ->
                            new Entry(each.key(), each.modified(), "", each.version(), each.created(), each.lease()))
                    .toList();
        }
        return new Found(position, count, more, List.copyOf(shown));
    }

    private @Nullable StoreAnswer acquired(Acquire acquire) {
        if (!state.containsKey(acquire.key())) {
            run(new Put(acquire.key(), acquire.value(), acquire.lease(), false));
        }
        Entry own = state.get(acquire.key());
        if (own == null) {
            return null; // A seeded bug lost the key.
        }
        boolean first = state.subMap(acquire.name() + "/", acquire.name() + "0").values().stream()
                .noneMatch(entry -> entry.created() < own.created());
        return first || errs(Mistake.LOCK_FOR_TWO) ? new Acquired(position, own.key(), own.created()) : null;
    }

    private StoreAnswer told(Changes request) {
        List<Entry> all = new ArrayList<>(
                log.stream().filter(entry -> entry.modified() >= request.from()).toList());
        if (all.size() > 3 && errs(Mistake.WATCH_LOSES_A_CHANGE)) {
            all.remove(1);
        }
        if (all.size() > 3 && errs(Mistake.WATCH_GOES_BACK)) {
            all.add(all.get(0));
        }
        if (!all.isEmpty() && errs(Mistake.WATCH_BELIEVES_TO_BE_UP_TO_DATE)) {
            all.remove(all.size() - 1);
        }
        if (mistake == Mistake.COMPACTION_FORGETS_A_DELETION) {
            all.removeIf(entry -> entry.deleted() && entry.modified() == compacted && request.anew());
        }
        return new Told(position, all);
    }
}
