package io.schism.checkers.replay;

import io.schism.checkers.Findings;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreAnswer.Told;
import io.schism.checkers.replay.StoreRequest.Changes;
import io.schism.checkers.replay.StoreRequest.Watched;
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
 * The totally ordered changes of a store, assembled from watch responses. Each {@code ok changes} operation on all keys
 * claims to contain every change in a range of revisions. Responses that cover the same revision must agree. If they do
 * not, that is a violation, and the majority decides what the log contains. Immutable after construction.
 */
final class ChangeLog {
    /** The limit on revisions, which index an array. It is far above the size of any real history. */
    private static final long MOST_POSITIONS = 200_000_000;

    private static final Entry[] NOTHING = {};

    private final History history;
    private final Findings findings;

    private @Nullable Entry[] @Nullable [] changes = new Entry[1 << 10][];
    /** Maps each revision to the history index of the response that delivered it, or 0. */
    private int[] told = new int[1 << 10];

    private long first = Long.MAX_VALUE;
    private long last;
    private long end;
    private final SortedSet<Long> disputed = new TreeSet<>();
    private final NavigableMap<String, Versions> keys = new TreeMap<>();

    private ChangeLog(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
    }

    /** Builds the log of a history and reports its inconsistencies to {@code findings}. */
    static ChangeLog of(History history, Findings findings) {
        ChangeLog log = new ChangeLog(history, findings);
        log.collect();
        log.settle();
        log.index();
        return log;
    }

    /** Returns whether the log starts at the first revision. */
    boolean complete() {
        return first <= 1;
    }

    /** Returns the revision up to which the log has no gap, or 0 if it is empty. */
    long end() {
        return end;
    }

    /**
     * Returns the changes at a revision up to {@link #end}. Empty if a request used the revision but changed nothing.
     */
    List<Entry> at(long position) {
        return Arrays.asList(row(position));
    }

    /** Returns the history index of the watch response that delivered a revision. */
    int toldAt(long position) {
        return told[(int) position];
    }

    /** Returns the entry of a key at a revision, or null if the key did not exist. */
    @Nullable Entry get(String key, long position) {
        Versions versions = keys.get(key);
        Entry entry = versions == null ? null : versions.at(position);
        return entry == null || entry.deleted() ? null : entry;
    }

    /** Returns the last change of a key up to a revision, including deletions, or null. */
    @Nullable Entry lastChange(String key, long position) {
        Versions versions = keys.get(key);
        return versions == null ? null : versions.at(position);
    }

    /** Returns the first change of a key after a revision, or null. */
    @Nullable Entry nextChange(String key, long position) {
        Versions versions = keys.get(key);
        return versions == null ? null : versions.after(position);
    }

    /** Returns the entries of a range at a revision, sorted by key. */
    List<Entry> range(Keys wanted, long position) {
        List<Entry> found = new ArrayList<>();
        if (wanted.end() == null) {
            Entry entry = get(wanted.first(), position);
            return entry == null ? found : List.of(entry);
        }
        for (Versions versions : part(wanted.first(), wanted.end()).values()) {
            Entry entry = versions.at(position);
            if (entry != null && !entry.deleted()) {
                found.add(entry);
            }
        }
        return found;
    }

    /** Returns the last change of each of these keys up to this revision, including deletions. */
    List<Entry> lastChanges(Keys wanted, long revision) {
        Set<String> names = wanted.end() == null
                ? Set.of(wanted.first())
                : part(wanted.first(), wanted.end()).keySet();
        return names.stream()
                .flatMap(key -> Stream.ofNullable(lastChange(key, revision)))
                .toList();
    }

    /**
     * Checks the response of a watch on some keys against the known part of the log.
     *
     * @param place the history index of the response
     * @param compacted the revision up to which compaction may have removed prev_kv
     * @param opening whether the watch had delivered no event before this response
     */
    void judge(int place, long from, Watched watch, Told answer, long compacted, boolean opening) {
        Keys watched = watch.keys();
        if (!ordered(place, from, answer)) {
            return;
        }
        Map<Long, List<Entry>> byPosition = answer.changes().stream().collect(Collectors.groupingBy(Entry::modified));
        for (long position = Math.max(1, from); position <= Math.min(end, last(answer)); position++) {
            List<Entry> given = byPosition.getOrDefault(position, List.of());
            List<Entry> right = at(position).stream()
                    .filter(change -> watched.contains(change.key()))
                    .toList();
            if (!given.equals(right)) {
                Operation completion = history.get(place);
                String anomaly =
                        given.isEmpty() ? "Missed event" : right.isEmpty() ? "Unexpected event" : "Wrong event";
                findings.add(
                        "wrong-event",
                        anomaly + " at revision " + position + ": a watch of " + watched + " " + completion.origin()
                                + " delivered " + Entry.events(given, right) + Witnesses.time(completion)
                                + "; expected " + Entry.events(right, given),
                        new Witnesses(history)
                                .call(place, position)
                                .call(toldAt(position), position)
                                .operations(),
                        Map.of("revision", position));
                return;
            }
        }
        if (watch.previous()) {
            checkPrevious(place, watched, answer, compacted, opening);
        }
    }

    private void checkPrevious(int place, Keys watched, Told answer, long compacted, boolean opening) {
        Deque<Entry> delivered = new ArrayDeque<>(answer.previous());
        Entry event = null;
        Entry expected = null;
        boolean onlyLeading = opening;
        for (Entry change : answer.changes()) {
            if (change.modified() > end) {
                delivered.clear(); // The rest may belong to events after the end of the log.
                onlyLeading = false;
                break;
            }
            Entry replaced = get(change.key(), change.modified() - 1);
            if (replaced != null && replaced.equals(delivered.peek())) {
                delivered.remove();
            } else if (replaced != null && change.modified() > compacted) {
                onlyLeading &= delivered.size() == answer.previous().size();
                if (event == null) {
                    event = change;
                    expected = replaced;
                }
            }
        }
        Operation completion = history.get(place);
        String watch = "a watch of " + watched + " " + completion.origin() + " delivered ";
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        Witnesses witnesses = new Witnesses(history);
        String message;
        if (event != null && expected != null) {
            message = "Missing prev_kv at revision " + event.modified() + ": " + watch + event.event()
                    + " without prev_kv" + Witnesses.time(completion) + "; expected " + expected;
            details.put("revision", event.modified());
            details.put(Replay.LEADING_EVENTS_LACK_PREVIOUS, onlyLeading && delivered.isEmpty());
            witnesses.call(place, event.modified()).call(toldAt(expected.modified()), expected.modified());
        } else if (!delivered.isEmpty()) {
            message = "Unexpected prev_kv: " + watch + "prev_kv " + delivered.element() + Witnesses.time(completion)
                    + ", but none of its events replaced that value";
            details.put("revision", last(answer));
            witnesses.call(place);
            answer.changes().forEach(change -> witnesses.call(place, change.modified()));
        } else {
            return;
        }
        details.put("failing", completion.index());
        findings.add("wrong-event", message, witnesses.operations(), details);
    }

    /** Returns the keys attached to a lease at a revision. */
    List<Entry> ofLease(long lease, long position) {
        return leased(position).stream().filter(entry -> entry.lease() == lease).toList();
    }

    /** Returns the keys attached to any lease at a revision. */
    List<Entry> leased(long position) {
        List<Entry> found = new ArrayList<>();
        for (Versions versions : keys.values()) {
            Entry entry = versions.at(position);
            if (entry != null && !entry.deleted() && entry.lease() != 0) {
                found.add(entry);
            }
        }
        return found;
    }

    private SortedMap<String, Versions> part(String from, String to) {
        return from.compareTo(to) < 0 ? keys.subMap(from, to) : new TreeMap<>();
    }

    private Entry[] row(long position) {
        Entry[] row = position < changes.length ? changes[(int) position] : null;
        return row == null ? NOTHING : row;
    }

    // ---- building the log

    private void collect() {
        for (int i = 0; i < history.size(); i++) {
            Told answer = toldBy(i);
            if (answer == null) {
                continue;
            }
            long from = from(i);
            if (!ordered(i, from, answer)) {
                continue;
            }
            take(i, from, answer);
        }
    }

    /** Returns the response at a history index if it belongs to a watch of all keys, otherwise null. */
    private @Nullable Told toldBy(int place) {
        Operation operation = history.get(place);
        if (operation.type() != Operation.Type.OK || !operation.f().equals("changes")) {
            return null;
        }
        try {
            Changes asked = (Changes) StoreRequest.of(
                    operation.f(), history.get(history.pairOf(place)).value());
            return asked.watched() == null ? (Told) StoreAnswer.of(asked, operation.value()) : null;
        } catch (IllegalArgumentException e) {
            findings.unfit(operation, String.valueOf(e.getMessage()));
            return null;
        }
    }

    private long from(int completion) {
        Operation invocation = history.get(history.pairOf(completion));
        return Math.max(1, Fields.of(invocation.value()).number("from"));
    }

    private boolean ordered(int place, long from, Told answer) {
        long before = from;
        for (Entry change : answer.changes()) {
            if (change.modified() < before) {
                findings.add(
                        "events-out-of-order",
                        "Events out of order: a watch from revision " + from + " "
                                + history.get(place).origin() + " delivered revision " + change.modified() + " ("
                                + change.event() + ")" + (before == from ? "" : " after revision " + before)
                                + Witnesses.time(history.get(place)),
                        List.of(history.get(history.pairOf(place)), history.get(place)),
                        Map.of("revision", change.modified()));
                return false;
            }
            before = change.modified();
        }
        long furthest = last(answer);
        if (furthest > MOST_POSITIONS) {
            findings.unfit(
                    history.get(place),
                    "revision " + furthest + " is too high to replay; the limit is " + MOST_POSITIONS);
            return false;
        }
        return true;
    }

    private void take(int place, long from, Told answer) {
        List<Entry> all = answer.changes();
        long to = last(answer);
        if (to < from) {
            return;
        }
        room(to);
        first = Math.min(first, from);
        last = Math.max(last, to);
        int next = 0;
        for (long position = from; position <= to; position++) {
            int begin = next;
            while (next < all.size() && all.get(next).modified() == position) {
                next++;
            }
            Entry[] before = changes[(int) position];
            if (before == null) {
                changes[(int) position] =
                        begin == next ? NOTHING : all.subList(begin, next).toArray(NOTHING);
                told[(int) position] = place;
            } else if (!same(before, all, begin, next)) {
                disputed.add(position);
            }
        }
    }

    /** Returns the last revision that a response covers. */
    private static long last(Told answer) {
        List<Entry> all = answer.changes();
        return Math.max(
                answer.position(), all.isEmpty() ? 0 : all.get(all.size() - 1).modified());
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

    private void room(long position) {
        if (position >= changes.length) {
            int size = (int) Math.max(position + 1, changes.length * 2L);
            changes = Arrays.copyOf(changes, size);
            told = Arrays.copyOf(told, size);
        }
    }

    /** Resolves by majority the revisions on which watches disagree. */
    private void settle() {
        if (disputed.isEmpty()) {
            return;
        }
        Map<Long, Map<List<Entry>, List<Integer>>> votes = new HashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Told answer = toldBy(i);
            if (answer == null) {
                continue;
            }
            long from = from(i);
            for (long position : disputed.subSet(from, Math.max(from, last(answer) + 1))) {
                List<Entry> version = answer.changes().stream()
                        .filter(change -> change.modified() == position)
                        .toList();
                votes.computeIfAbsent(position, each -> new HashMap<>())
                        .computeIfAbsent(version, each -> new ArrayList<>())
                        .add(i);
            }
        }
        disputed.forEach(position -> decide(position, votes.getOrDefault(position, Map.of())));
    }

    private void decide(long position, Map<List<Entry>, List<Integer>> votes) {
        List<Map.Entry<List<Entry>, List<Integer>>> ranked = new ArrayList<>(votes.entrySet());
        // A tie goes to the version with more events: a member is more likely to drop an event than to invent one.
        ranked.sort((one, other) -> one.getValue().size() != other.getValue().size()
                ? other.getValue().size() - one.getValue().size()
                : other.getKey().size() - one.getKey().size());
        if (ranked.size() < 2) {
            return;
        }
        Map.Entry<List<Entry>, List<Integer>> most = ranked.get(0);
        Map.Entry<List<Entry>, List<Integer>> other = ranked.get(1);
        changes[(int) position] = most.getKey().toArray(NOTHING);
        told[(int) position] = most.getValue().get(0);
        Operation one = history.get(most.getValue().get(0));
        Operation another = history.get(other.getValue().get(0));
        boolean sameNode = one.node() != null && one.node().equals(another.node());
        findings.add(
                "watches-diverged",
                (sameNode ? "Watches" : "Replicas") + " diverged at revision " + position + ": "
                        + Witnesses.watcher(one) + " delivered " + Entry.events(most.getKey(), other.getKey()) + ", "
                        + (sameNode ? "another watch on " : "") + Witnesses.watcher(another) + " delivered "
                        + Entry.events(other.getKey(), most.getKey()),
                new Witnesses(history)
                        .call(most.getValue().get(0), position)
                        .call(other.getValue().get(0), position)
                        .operations(),
                Map.of("revision", position));
    }

    /** Indexes the changes by key, and checks that version and create_revision follow from the previous change. */
    private void index() {
        if (first > 1) {
            return;
        }
        for (long position = 1; position <= last && changes[(int) position] != null; position++) {
            end = position;
            for (Entry change : row(position)) {
                Versions versions = keys.computeIfAbsent(change.key(), key -> new Versions());
                Entry before = versions.at(position);
                Entry standing = before == null || before.deleted() ? null : before;
                if (!follows(change, standing)) {
                    Witnesses witnesses = new Witnesses(history).call(toldAt(position), position);
                    if (before != null) {
                        witnesses.call(toldAt(before.modified()), before.modified());
                    }
                    Operation completion = history.get(toldAt(position));
                    findings.add(
                            "missing-event",
                            "Missing event before revision " + position + ": " + Witnesses.watcher(completion)
                                    + " delivered " + described(change) + Witnesses.time(completion)
                                    + (standing == null
                                            ? ", but the key did not exist"
                                            : ", which cannot follow " + described(standing)),
                            witnesses.operations(),
                            Map.of("revision", position, "key", change.key()));
                }
                versions.add(change);
            }
        }
    }

    private static String described(Entry entry) {
        return entry.event()
                + (entry.deleted()
                        ? ""
                        : " (version=" + entry.version() + ", create_revision=" + entry.created() + ")");
    }

    private static boolean follows(Entry change, @Nullable Entry standing) {
        if (change.deleted()) {
            return standing != null;
        }
        return standing == null
                ? change.version() == 1 && change.created() == change.modified()
                : change.version() == standing.version() + 1 && change.created() == standing.created();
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
        private int until(long position) {
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (entries[middle].modified() <= position) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        @Nullable Entry at(long position) {
            int count = until(position);
            return count == 0 ? null : entries[count - 1];
        }

        @Nullable Entry after(long position) {
            int count = until(position);
            return count == size ? null : entries[count];
        }
    }
}
