package io.schism.checkers.store;

import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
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
    enum Bug {
        NONE(),
        STALE_READ("stale-read"),
        STALE_READ_OF_NEW_POSITION("wrong-response"),
        FORGETS_ACKNOWLEDGED_WRITE("lost-write"),
        APPLIES_TWICE("write-applied-twice"),
        APPLIES_HALF_OF_A_TRANSACTION("lost-write", "torn-write"),
        COMPARES_WRONG_STATE("wrong-response"),
        RETURNS_WRONG_PREV_KV("wrong-response"),
        COUNTS_WRONGLY("wrong-response"),
        LEAVES_A_KEY_OUT_OF_A_RANGE("wrong-list"),
        WATCH_LOSES_A_CHANGE("watches-diverged"),
        WATCH_GOES_BACK("events-out-of-order"),
        WATCH_DROPS_LAST_EVENT("watches-diverged"),
        COMPACTION_FORGETS_A_DELETION("watches-diverged"),
        APPLIES_FAILED_WRITE("failed-write-applied"),
        DELETES_BY_ITSELF("unexpected-write"),
        INVENTS_A_VALUE("unexpected-write"),
        RESETS_VERSIONS("missing-event"),
        REVOKED_LEASE_LEAVES_KEYS("key-survived-revocation"),
        LOCK_FOR_TWO("lock-held-twice"),
        UNLOCK_DOES_NOTHING("lock-not-released");

        final List<String> titles;

        Bug(String... titles) {
            this.titles = List.of(titles);
        }
    }

    private final Bug bug;
    private final Random random;
    private TreeMap<String, Entry> state = new TreeMap<>();
    private final List<TreeMap<String, Entry>> states = new ArrayList<>();
    private final List<Entry> log = new ArrayList<>();
    private long revision = 1;
    private long leases = 100;
    private long compacted = 1;

    SimulatedStore(Bug bug, Random random) {
        this.bug = bug;
        this.random = random;
        states.add(new TreeMap<>());
        states.add(new TreeMap<>());
    }

    long revision() {
        return revision;
    }

    /** Returns the compaction revision. Compaction is only recorded; this store never discards history. */
    long compacted() {
        return compacted;
    }

    private boolean triggers(Bug one) {
        return bug == one && random.nextInt(5) == 0;
    }

    /** Returns the response, or null if the request is waiting for a lock. */
    @Nullable StoreResponse response(StoreRequest request) {
        if (request instanceof Changes changes) {
            return watch(changes);
        }
        if (request instanceof Grant grant) {
            return new LeaseResponse(revision, ++leases, grant.seconds(), 1);
        }
        if (request instanceof KeepAlive renew) {
            return new LeaseResponse(revision, renew.lease(), 3, 1);
        }
        if (request instanceof Revoke revoke) {
            boolean keeps = bug == Bug.REVOKED_LEASE_LEAVES_KEYS;
            change(entry -> entry.lease() == revoke.lease() && !keeps);
            return new EmptyResponse(revision);
        }
        if (request instanceof Compact compact) {
            compacted = Math.max(compacted, compact.at());
            return new EmptyResponse(revision);
        }
        if (request instanceof Acquire acquire) {
            return acquired(acquire);
        }
        if (request instanceof Release release) {
            if (bug != Bug.UNLOCK_DOES_NOTHING) {
                change(entry -> entry.key().equals(release.key()));
            }
            return new EmptyResponse(revision);
        }
        if (request instanceof Get && triggers(Bug.STALE_READ) && revision > 9) {
            long now = revision;
            TreeMap<String, Entry> newest = state;
            revision = now - 6;
            state = states.get((int) revision);
            StoreResponse stale = step(request, state, new ArrayList<>());
            revision = now;
            state = newest;
            return stale;
        }
        if (request instanceof Get && triggers(Bug.STALE_READ_OF_NEW_POSITION) && revision > 9) {
            return step(request, states.get((int) revision - 6), new ArrayList<>());
        }
        return run(request);
    }

    private StoreResponse run(StoreRequest request) {
        TreeMap<String, Entry> after = new TreeMap<>(state);
        List<Entry> changes = new ArrayList<>();
        StoreResponse response = step(request, after, changes);
        if (changes.isEmpty()) {
            return response;
        }
        if (triggers(Bug.FORGETS_ACKNOWLEDGED_WRITE)) {
            commit(new TreeMap<>(state), List.of());
            return response;
        }
        if (changes.size() > 1 && triggers(Bug.APPLIES_HALF_OF_A_TRANSACTION)) {
            Entry lost = changes.remove(changes.size() - 1);
            after.remove(lost.key());
            if (state.containsKey(lost.key())) {
                after.put(lost.key(), state.get(lost.key()));
            }
        }
        commit(after, changes);
        if (request instanceof Put && triggers(Bug.APPLIES_TWICE)) {
            List<Entry> again = new ArrayList<>();
            TreeMap<String, Entry> twice = new TreeMap<>(state);
            step(request, twice, again);
            commit(twice, again);
        }
        if (triggers(Bug.DELETES_BY_ITSELF)) {
            String victim = state.isEmpty() ? "" : state.firstKey();
            change(entry -> entry.key().equals(victim) && entry.lease() == 0);
        }
        if (triggers(Bug.INVENTS_A_VALUE)) {
            run(new Put("k0", "invented " + revision));
        }
        return response;
    }

    /** Deletes all matching keys in one revision. Does nothing if no key matches. */
    void change(Predicate<Entry> filter) {
        TreeMap<String, Entry> after = new TreeMap<>(state);
        List<Entry> changes = state.values().stream()
                .filter(filter)
                .map(entry -> Entry.deletion(entry.key(), revision + 1))
                .toList();
        changes.forEach(change -> after.remove(change.key()));
        if (!changes.isEmpty()) {
            commit(after, changes);
        }
    }

    private void commit(TreeMap<String, Entry> after, List<Entry> changes) {
        revision++;
        state = after;
        states.add(after);
        log.addAll(changes);
    }

    private StoreResponse step(StoreRequest request, TreeMap<String, Entry> on, List<Entry> changes) {
        return step(request, on, new TreeMap<>(on), changes);
    }

    private StoreResponse step(
            StoreRequest request, TreeMap<String, Entry> on, TreeMap<String, Entry> before, List<Entry> changes) {
        long next = revision + 1;
        if (request instanceof Put put) {
            Entry old = on.get(put.key());
            boolean resets = triggers(Bug.RESETS_VERSIONS);
            Entry written = new Entry(
                    put.key(),
                    next,
                    put.value(),
                    old == null || resets ? 1 : old.version() + 1,
                    old == null ? next : old.createRevision(),
                    put.lease());
            on.put(put.key(), written);
            changes.add(written);
            Entry prevKv = triggers(Bug.RETURNS_WRONG_PREV_KV) ? written : old;
            return new PutResult(next, put.previous() ? prevKv : null);
        }
        if (request instanceof Delete delete) {
            List<Entry> old = on.values().stream()
                    .filter(entry -> delete.keys().contains(entry.key()))
                    .toList();
            old.forEach(entry -> {
                on.remove(entry.key());
                changes.add(Entry.deletion(entry.key(), next));
            });
            return new DeleteResult(old.isEmpty() ? revision : next, old.size(), delete.previous() ? old : List.of());
        }
        if (request instanceof Get get) {
            return found(get, get.at() > 0 ? states.get((int) get.at()) : on);
        }
        Txn txn = (Txn) request;
        TreeMap<String, Entry> comparedState = triggers(Bug.COMPARES_WRONG_STATE) ? new TreeMap<>() : before;
        boolean holds = txn.comparisons().stream().allMatch(each -> holds(each, comparedState.get(each.key())));
        List<StoreResponse> responses = new ArrayList<>();
        for (StoreRequest each : holds ? txn.then() : txn.otherwise()) {
            responses.add(step(each, on, before, changes));
        }
        return new TxnResult(changes.isEmpty() ? revision : next, holds, responses);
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
                        case CREATED -> entry.createRevision();
                        default -> entry.modRevision();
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

    private GetResult found(Get get, TreeMap<String, Entry> on) {
        List<Entry> all = new ArrayList<>(on.values().stream()
                .filter(entry -> get.keys().contains(entry.key()))
                .toList());
        if (all.size() > 1 && triggers(Bug.LEAVES_A_KEY_OUT_OF_A_RANGE)) {
            all.remove(1);
        }
        int count = all.size() + (triggers(Bug.COUNTS_WRONGLY) ? 1 : 0);
        if (get.part() == Part.COUNT) {
            return new GetResult(revision, count, false, List.of());
        }
        if (get.order() != null) {
            Comparator<Entry> comparator = switch (get.order().column()) {
                case KEY -> Comparator.comparing(Entry::key);
                case VERSION -> Comparator.comparing(Entry::version);
                case CREATED -> Comparator.comparing(Entry::createRevision);
                case LEASE -> throw new IllegalArgumentException("cannot sort by lease");
                case MODIFIED -> Comparator.comparing(Entry::modRevision);
                case VALUE -> Comparator.comparing(entry -> String.valueOf(entry.value()));
            };
            all.sort(get.order().descending() ? comparator.reversed() : comparator);
        }
        boolean more = get.limit() > 0 && all.size() > get.limit();
        List<Entry> shown = more ? all.subList(0, (int) get.limit()) : all;
        if (get.part() == Part.KEYS) {
            shown = shown.stream()
                    .map(each -> new Entry(
                            each.key(), each.modRevision(), "", each.version(), each.createRevision(), each.lease()))
                    .toList();
        }
        return new GetResult(revision, count, more, List.copyOf(shown));
    }

    private @Nullable StoreResponse acquired(Acquire acquire) {
        if (!state.containsKey(acquire.key())) {
            run(new Put(acquire.key(), acquire.value(), acquire.lease(), false));
        }
        Entry own = state.get(acquire.key());
        if (own == null) {
            return null; // A seeded bug lost the key.
        }
        boolean first = true;
        for (Entry entry :
                state.subMap(acquire.name() + "/", acquire.name() + "0").values()) {
            if (entry.createRevision() < own.createRevision()) {
                first = false;
                break;
            }
        }
        return first || triggers(Bug.LOCK_FOR_TWO)
                ? new AcquireResponse(revision, own.key(), own.createRevision(), false)
                : null;
    }

    private StoreResponse watch(Changes request) {
        List<Entry> all = new ArrayList<>(log.stream()
                .filter(entry -> entry.modRevision() >= request.from())
                .toList());
        if (all.size() > 3 && triggers(Bug.WATCH_LOSES_A_CHANGE)) {
            all.remove(1);
        }
        if (all.size() > 3 && triggers(Bug.WATCH_GOES_BACK)) {
            all.add(all.get(0));
        }
        if (!all.isEmpty() && triggers(Bug.WATCH_DROPS_LAST_EVENT)) {
            all.remove(all.size() - 1);
        }
        if (bug == Bug.COMPACTION_FORGETS_A_DELETION) {
            all.removeIf(entry -> entry.deleted() && entry.modRevision() == compacted && request.newWatch());
        }
        return new WatchResponse(revision, all);
    }
}
