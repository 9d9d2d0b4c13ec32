package io.schism.checkers.replay;

import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.WatchOptions;
import io.schism.checkers.replay.StoreResponse.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The totally ordered changes of a store, assembled from watch responses. Each successful poll of a watch on all keys
 * (a {@code changes} operation) claims to contain every change in a range of revisions. Responses that cover the same
 * revision must agree. If they do not, that is a violation, and the log keeps the events that most responses delivered.
 * Immutable after construction.
 */
final class ChangeLog {
    /** An upper bound on revisions, because they are used as array indices. It is far above any real revision. */
    private static final long MAX_REVISIONS = 200_000_000;

    private static final Entry[] NO_CHANGES = {};

    private final History history;
    private final ViolationCollector findings;

    private @Nullable Entry[] @Nullable [] changes = new Entry[1 << 10][];
    /** Maps each revision to the history index of the response that delivered it, or 0. */
    private int[] deliveredAt = new int[1 << 10];

    private long first = Long.MAX_VALUE;
    private long last;
    private long end;
    private final SortedSet<Long> disputed = new TreeSet<>();
    private final NavigableMap<String, Versions> keys = new TreeMap<>();

    private ChangeLog(History history, ViolationCollector findings) {
        this.history = history;
        this.findings = findings;
    }

    /** Builds the log of a history and reports its inconsistencies to {@code findings}. */
    static ChangeLog of(History history, ViolationCollector findings) {
        ChangeLog log = new ChangeLog(history, findings);
        log.collect();
        log.resolveDisputes();
        log.index();
        return log;
    }

    /** Returns whether the log starts at the store's first revision, so that no earlier change is missing. */
    boolean complete() {
        return first <= 1;
    }

    /** Returns the revision up to which the log has no gap, or 0 if it is empty. */
    long end() {
        return end;
    }

    /**
     * Returns the changes at a revision, which must not exceed {@link #end}. The list is empty if a request consumed
     * the revision but changed no key.
     */
    List<Entry> at(long revision) {
        return Arrays.asList(row(revision));
    }

    /** Returns the history index of the watch response that delivered a revision. */
    int deliveredAt(long revision) {
        return deliveredAt[(int) revision];
    }

    /** Returns the entry of a key at a revision, or null if the key did not exist. */
    @Nullable Entry get(String key, long revision) {
        Versions versions = keys.get(key);
        Entry entry = versions == null ? null : versions.at(revision);
        return entry == null || entry.deleted() ? null : entry;
    }

    /** Returns the last change of a key up to a revision, including deletions, or null. */
    @Nullable Entry lastChange(String key, long revision) {
        Versions versions = keys.get(key);
        return versions == null ? null : versions.at(revision);
    }

    /** Returns the first change of a key after a revision, or null. */
    @Nullable Entry nextChange(String key, long revision) {
        Versions versions = keys.get(key);
        return versions == null ? null : versions.after(revision);
    }

    /** Returns the entries of a range at a revision, sorted by key. */
    List<Entry> range(KeyRange range, long revision) {
        List<Entry> found = new ArrayList<>();
        if (range.end() == null) {
            Entry entry = get(range.first(), revision);
            return entry == null ? found : List.of(entry);
        }
        for (Versions versions : part(range.first(), range.end()).values()) {
            Entry entry = versions.at(revision);
            if (entry != null && !entry.deleted()) {
                found.add(entry);
            }
        }
        return found;
    }

    /** Returns the last change of each key in a range up to a revision, including deletions. */
    List<Entry> lastChanges(KeyRange range, long revision) {
        Set<String> names = range.end() == null
                ? Set.of(range.first())
                : part(range.first(), range.end()).keySet();
        return names.stream()
                .flatMap(key -> Stream.ofNullable(lastChange(key, revision)))
                .toList();
    }

    /**
     * Checks a response of a watch on one key or key range against the change log, up to {@link #end}.
     *
     * @param index the history index of the response
     * @param compacted the revision up to which compaction may have removed prev_kv
     * @param opening whether the watch had delivered no event before this response
     */
    void checkWatch(int index, long from, WatchOptions watch, WatchResponse response, long compacted, boolean opening) {
        KeyRange watched = watch.keys();
        if (!ordered(index, from, response)) {
            return;
        }
        Map<Long, List<Entry>> byRevision =
                response.changes().stream().collect(Collectors.groupingBy(Entry::modRevision));
        for (long revision = Math.max(1, from); revision <= Math.min(end, last(response)); revision++) {
            List<Entry> actual = byRevision.getOrDefault(revision, List.of());
            List<Entry> expected = at(revision).stream()
                    .filter(change -> watched.contains(change.key()))
                    .toList();
            if (!actual.equals(expected)) {
                Operation completion = history.get(index);
                String anomaly =
                        actual.isEmpty() ? "Missed event" : expected.isEmpty() ? "Unexpected event" : "Wrong event";
                findings.add(
                        "wrong-event",
                        anomaly + " at revision " + revision + ": a watch of " + watched + " " + completion.origin()
                                + " delivered " + Entry.events(actual, expected) + Witnesses.time(completion)
                                + "; expected " + Entry.events(expected, actual),
                        new Witnesses(history)
                                .call(index, revision)
                                .call(deliveredAt(revision), revision)
                                .operations(),
                        Map.of("revision", revision));
                return;
            }
        }
        if (watch.previous()) {
            checkPrevious(index, watched, response, compacted, opening);
        }
    }

    private void checkPrevious(int index, KeyRange watched, WatchResponse response, long compacted, boolean opening) {
        Deque<Entry> delivered = new ArrayDeque<>(response.previous());
        Entry event = null;
        Entry expected = null;
        boolean onlyLeading = opening;
        for (Entry change : response.changes()) {
            if (change.modRevision() > end) {
                delivered.clear(); // The rest may belong to events after the end of the log.
                onlyLeading = false;
                break;
            }
            Entry replaced = get(change.key(), change.modRevision() - 1);
            if (replaced != null && replaced.equals(delivered.peek())) {
                delivered.remove();
            } else if (replaced != null && change.modRevision() > compacted) {
                onlyLeading &= delivered.size() == response.previous().size();
                if (event == null) {
                    event = change;
                    expected = replaced;
                }
            }
        }
        Operation completion = history.get(index);
        String watch = "a watch of " + watched + " " + completion.origin() + " delivered ";
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        Witnesses witnesses = new Witnesses(history);
        String message;
        if (event != null && expected != null) {
            message = "Missing prev_kv at revision " + event.modRevision() + ": " + watch + event.event()
                    + " without prev_kv" + Witnesses.time(completion) + "; expected " + expected;
            details.put("revision", event.modRevision());
            details.put(Replay.LEADING_EVENTS_LACK_PREVIOUS, onlyLeading && delivered.isEmpty());
            witnesses
                    .call(index, event.modRevision())
                    .call(deliveredAt(expected.modRevision()), expected.modRevision());
        } else if (!delivered.isEmpty()) {
            message = "Unexpected prev_kv: " + watch + "prev_kv " + delivered.element() + Witnesses.time(completion)
                    + ", but none of its events replaced that value";
            details.put("revision", last(response));
            witnesses.call(index);
            response.changes().forEach(change -> witnesses.call(index, change.modRevision()));
        } else {
            return;
        }
        details.put("failing", completion.index());
        findings.add("wrong-event", message, witnesses.operations(), details);
    }

    /** Returns the keys attached to a lease at a revision. */
    List<Entry> ofLease(long lease, long revision) {
        return leased(revision).stream().filter(entry -> entry.lease() == lease).toList();
    }

    /** Returns the keys attached to any lease at a revision. */
    List<Entry> leased(long revision) {
        List<Entry> found = new ArrayList<>();
        for (Versions versions : keys.values()) {
            Entry entry = versions.at(revision);
            if (entry != null && !entry.deleted() && entry.lease() != 0) {
                found.add(entry);
            }
        }
        return found;
    }

    private SortedMap<String, Versions> part(String from, String to) {
        return from.compareTo(to) < 0 ? keys.subMap(from, to) : new TreeMap<>();
    }

    private Entry[] row(long revision) {
        Entry[] row = revision < changes.length ? changes[(int) revision] : null;
        return row == null ? NO_CHANGES : row;
    }

    // ---- building the log

    private void collect() {
        for (int i = 0; i < history.size(); i++) {
            WatchResponse response = watchResponseAt(i);
            if (response == null) {
                continue;
            }
            long from = from(i);
            if (!ordered(i, from, response)) {
                continue;
            }
            addResponse(i, from, response);
        }
    }

    /** Returns the response at a history index if it belongs to a watch of all keys, otherwise null. */
    private @Nullable WatchResponse watchResponseAt(int index) {
        Operation operation = history.get(index);
        if (operation.type() != Operation.Type.OK || !operation.f().equals("changes")) {
            return null;
        }
        try {
            Changes request = (Changes) StoreRequest.of(
                    operation.f(), history.get(history.pairOf(index)).value());
            return request.watched() == null ? (WatchResponse) StoreResponse.of(request, operation.value()) : null;
        } catch (IllegalArgumentException e) {
            findings.malformed(operation, String.valueOf(e.getMessage()));
            return null;
        }
    }

    private long from(int completion) {
        Operation invocation = history.get(history.pairOf(completion));
        return Math.max(1, Fields.of(invocation.value()).number("from"));
    }

    private boolean ordered(int index, long from, WatchResponse response) {
        long before = from;
        for (Entry change : response.changes()) {
            if (change.modRevision() < before) {
                findings.add(
                        "events-out-of-order",
                        "Events out of order: a watch from revision " + from + " "
                                + history.get(index).origin() + " delivered revision " + change.modRevision() + " ("
                                + change.event() + ")" + (before == from ? "" : " after revision " + before)
                                + Witnesses.time(history.get(index)),
                        List.of(history.get(history.pairOf(index)), history.get(index)),
                        Map.of("revision", change.modRevision()));
                return false;
            }
            before = change.modRevision();
        }
        long furthest = last(response);
        if (furthest > MAX_REVISIONS) {
            findings.malformed(
                    history.get(index),
                    "revision " + furthest + " is too high to replay; the limit is " + MAX_REVISIONS);
            return false;
        }
        return true;
    }

    private void addResponse(int index, long from, WatchResponse response) {
        List<Entry> all = response.changes();
        long to = last(response);
        if (to < from) {
            return;
        }
        ensureCapacity(to);
        first = Math.min(first, from);
        last = Math.max(last, to);
        int next = 0;
        for (long revision = from; revision <= to; revision++) {
            int begin = next;
            while (next < all.size() && all.get(next).modRevision() == revision) {
                next++;
            }
            Entry[] before = changes[(int) revision];
            if (before == null) {
                changes[(int) revision] =
                        begin == next ? NO_CHANGES : all.subList(begin, next).toArray(NO_CHANGES);
                deliveredAt[(int) revision] = index;
            } else if (!same(before, all, begin, next)) {
                disputed.add(revision);
            }
        }
    }

    /** Returns the last revision that a response covers. */
    private static long last(WatchResponse response) {
        List<Entry> all = response.changes();
        return Math.max(
                response.revision(), all.isEmpty() ? 0 : all.get(all.size() - 1).modRevision());
    }

    private static boolean same(Entry[] known, List<Entry> all, int begin, int end) {
        if (known.length != end - begin) {
            return false;
        }
        for (int i = 0; i < known.length; i++) {
            if (!known[i].equals(all.get(begin + i))) {
                return false;
            }
        }
        return true;
    }

    private void ensureCapacity(long revision) {
        if (revision >= changes.length) {
            int size = (int) Math.max(revision + 1, changes.length * 2L);
            changes = Arrays.copyOf(changes, size);
            deliveredAt = Arrays.copyOf(deliveredAt, size);
        }
    }

    /** Resolves by majority the revisions on which watches disagree. */
    private void resolveDisputes() {
        if (disputed.isEmpty()) {
            return;
        }
        Map<Long, Map<List<Entry>, List<Integer>>> votes = new HashMap<>();
        for (int i = 0; i < history.size(); i++) {
            WatchResponse response = watchResponseAt(i);
            if (response == null) {
                continue;
            }
            long from = from(i);
            for (long revision : disputed.subSet(from, Math.max(from, last(response) + 1))) {
                List<Entry> version = response.changes().stream()
                        .filter(change -> change.modRevision() == revision)
                        .toList();
                votes.computeIfAbsent(revision, each -> new HashMap<>())
                        .computeIfAbsent(version, each -> new ArrayList<>())
                        .add(i);
            }
        }
        disputed.forEach(revision -> decide(revision, votes.getOrDefault(revision, Map.of())));
    }

    private void decide(long revision, Map<List<Entry>, List<Integer>> votes) {
        List<Map.Entry<List<Entry>, List<Integer>>> ranked = new ArrayList<>(votes.entrySet());
        // In a tie, prefer the longer list of events: a member is more likely to drop an event than to invent one.
        ranked.sort((one, other) -> one.getValue().size() != other.getValue().size()
                ? other.getValue().size() - one.getValue().size()
                : other.getKey().size() - one.getKey().size());
        if (ranked.size() < 2) {
            return;
        }
        Map.Entry<List<Entry>, List<Integer>> majority = ranked.get(0);
        Map.Entry<List<Entry>, List<Integer>> other = ranked.get(1);
        changes[(int) revision] = majority.getKey().toArray(NO_CHANGES);
        deliveredAt[(int) revision] = majority.getValue().get(0);
        Operation one = history.get(majority.getValue().get(0));
        Operation another = history.get(other.getValue().get(0));
        boolean sameNode = one.node() != null && one.node().equals(another.node());
        findings.add(
                "watches-diverged",
                (sameNode ? "Watches" : "Replicas") + " diverged at revision " + revision + ": "
                        + Witnesses.watcher(one) + " delivered " + Entry.events(majority.getKey(), other.getKey())
                        + ", "
                        + (sameNode ? "another watch on " : "") + Witnesses.watcher(another) + " delivered "
                        + Entry.events(other.getKey(), majority.getKey()),
                new Witnesses(history)
                        .call(majority.getValue().get(0), revision)
                        .call(other.getValue().get(0), revision)
                        .operations(),
                Map.of("revision", revision));
    }

    /** Indexes the changes by key, and checks that version and create_revision follow from the previous change. */
    private void index() {
        if (first > 1) {
            return;
        }
        for (long revision = 1; revision <= last && changes[(int) revision] != null; revision++) {
            end = revision;
            for (Entry change : row(revision)) {
                Versions versions = keys.computeIfAbsent(change.key(), key -> new Versions());
                Entry before = versions.at(revision);
                Entry current = before == null || before.deleted() ? null : before;
                if (!follows(change, current)) {
                    Witnesses witnesses = new Witnesses(history).call(deliveredAt(revision), revision);
                    if (before != null) {
                        witnesses.call(deliveredAt(before.modRevision()), before.modRevision());
                    }
                    Operation completion = history.get(deliveredAt(revision));
                    findings.add(
                            "missing-event",
                            "Missing event before revision " + revision + ": " + Witnesses.watcher(completion)
                                    + " delivered " + describe(change) + Witnesses.time(completion)
                                    + (current == null
                                            ? ", but the key did not exist"
                                            : ", which cannot follow " + describe(current)),
                            witnesses.operations(),
                            Map.of("revision", revision, "key", change.key()));
                }
                versions.add(change);
            }
        }
    }

    private static String describe(Entry entry) {
        return entry.event()
                + (entry.deleted()
                        ? ""
                        : " (version=" + entry.version() + ", create_revision=" + entry.createRevision() + ")");
    }

    private static boolean follows(Entry change, @Nullable Entry current) {
        if (change.deleted()) {
            return current != null;
        }
        return current == null
                ? change.version() == 1 && change.createRevision() == change.modRevision()
                : change.version() == current.version() + 1 && change.createRevision() == current.createRevision();
    }

    /** All changes of one key, ordered by revision. */
    private static final class Versions {
        private Entry[] entries = new Entry[4];
        private int size;

        void add(Entry entry) {
            if (size == entries.length) {
                entries = Arrays.copyOf(entries, size * 2);
            }
            entries[size++] = entry;
        }

        /** Returns the number of changes up to a revision. */
        private int until(long revision) {
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (entries[middle].modRevision() <= revision) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        @Nullable Entry at(long revision) {
            int count = until(revision);
            return count == 0 ? null : entries[count - 1];
        }

        @Nullable Entry after(long revision) {
            int count = until(revision);
            return count == size ? null : entries[count];
        }
    }
}
