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
 * All changes of a store in their one order, put together from what its members told those who watched. Every {@code ok changes} operation without keys claims:
 * these are all changes from there to here. Claims that cover the same position must agree; where they do not, that is a finding, and most votes
 * decide what the log has there. Immutable once read.
 */
final class ChangeLog {
    /** Positions are kept in an array; nobody has recorded as many. */
    private static final long MOST_POSITIONS = 200_000_000;

    private static final Entry[] NOTHING = {};

    private final History history;
    private final Findings findings;

    private @Nullable Entry[] @Nullable [] changes = new Entry[1 << 10][];
    /** Place in the history where each position was first told; 0 for nowhere. */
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

    /** Reads the log of this history; what is wrong with it goes to the findings. */
    static ChangeLog of(History history, Findings findings) {
        ChangeLog log = new ChangeLog(history, findings);
        log.collect();
        log.settle();
        log.index();
        return log;
    }

    /** Whether it is known from the first change on. */
    boolean complete() {
        return first <= 1;
    }

    /** Everything up to this position is known; 0 when nothing is. */
    long end() {
        return end;
    }

    /** The changes at a position, up to {@link #end}; none where a request had a position to itself and changed nothing. */
    List<Entry> at(long position) {
        return Arrays.asList(row(position));
    }

    /** Place in the history where the position was first told. */
    int toldAt(long position) {
        return told[(int) position];
    }

    /** What the key had at this position, or null. */
    @Nullable Entry get(String key, long position) {
        Versions versions = keys.get(key);
        Entry entry = versions == null ? null : versions.at(position);
        return entry == null || entry.deleted() ? null : entry;
    }

    /** The last change of the key up to this position, deletions too, or null. */
    @Nullable Entry lastChange(String key, long position) {
        Versions versions = keys.get(key);
        return versions == null ? null : versions.at(position);
    }

    /** The first change of the key after this position, or null. */
    @Nullable Entry nextChange(String key, long position) {
        Versions versions = keys.get(key);
        return versions == null ? null : versions.after(position);
    }

    /** What there was of these keys at this position, in their order. */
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
     * Holds what a watch of some keys was told against the log, as far as that is known.
     *
     * @param place of its completion in the history
     * @param compacted what keys had before this position may be forgotten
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
                findings.add(
                        "watch-disagrees",
                        "At position " + position + " a watch of " + watched + " was told " + words(given, right)
                                + ", but the log has " + (right.isEmpty() ? "no change of theirs" : right),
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
            Entry right = get(change.key(), change.modified() - 1);
            if (right != null && right.equals(delivered.peek())) {
                delivered.remove();
            } else if (right != null && change.modified() > compacted) {
                onlyLeading &= delivered.size() == answer.previous().size();
                if (event == null) {
                    event = change;
                    expected = right;
                }
            }
        }
        Operation response = history.get(place);
        String watch = "a watch of " + watched + " by process " + response.process() + " delivered ";
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        Witnesses witnesses = new Witnesses(history);
        String message;
        if (event != null && expected != null) {
            message =
                    "Missing prev_kv: " + watch + event + " at revision " + event.modified() + Witnesses.time(response)
                            + " without the previous value " + expected + " of revision " + expected.modified();
            details.put("revision", event.modified());
            details.put(Replay.LEADING_EVENTS_LACK_PREVIOUS, onlyLeading && delivered.isEmpty());
            witnesses.call(place, event.modified()).call(toldAt(expected.modified()), expected.modified());
        } else if (!delivered.isEmpty()) {
            message = "Unexpected prev_kv: " + watch + delivered.element() + " of revision "
                    + delivered.element().modified() + Witnesses.time(response)
                    + " as a previous value, but none of its events replaced that value";
            details.put("revision", last(answer));
            witnesses.call(place);
            answer.changes().forEach(change -> witnesses.call(place, change.modified()));
        } else {
            return;
        }
        details.put("failing", response.index());
        findings.add("watch-disagrees", message, witnesses.operations(), details);
    }

    /** The keys that go with this lease at this position. */
    List<Entry> ofLease(long lease, long position) {
        return leased(position).stream().filter(entry -> entry.lease() == lease).toList();
    }

    /** The keys that go with any lease at this position. */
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

    // ---- reading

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

    /** The answer, when this is the completion of a request for all changes. */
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
                        "changes-out-of-order",
                        "A watch from position " + from + " on was told of position " + change.modified() + " ("
                                + change + ")" + (before == from ? "" : " after position " + before),
                        List.of(history.get(history.pairOf(place)), history.get(place)),
                        Map.of("revision", change.modified()));
                return false;
            }
            before = change.modified();
        }
        long furthest = last(answer);
        if (furthest > MOST_POSITIONS) {
            findings.unfit(history.get(place), "position " + furthest + " is too far for a replay");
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

    /** Up to where an answer tells the changes. */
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

    /** Lets most votes decide where members told different things. */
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
        // Ties go to the fuller version: what one member told it has not made up.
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
        findings.add(
                "members-disagree",
                "At position " + position + " one watch was told " + words(most.getKey(), most.getKey()) + ", another "
                        + words(other.getKey(), most.getKey()),
                new Witnesses(history)
                        .call(most.getValue().get(0), position)
                        .call(other.getValue().get(0), position)
                        .operations(),
                Map.of("revision", position));
    }

    private static String words(List<Entry> changes, List<Entry> right) {
        return changes.isEmpty() ? "of no change" : Entry.words(changes, right);
    }

    /** Builds the history of each key and checks that it adds up. */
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
                    findings.add(
                            "change-missing",
                            "At position " + position + " the log has " + described(change) + ", which cannot follow "
                                    + (standing == null ? "a key that is not there" : described(standing)),
                            witnesses.operations(),
                            Map.of("revision", position, "key", change.key()));
                }
                versions.add(change);
            }
        }
    }

    private static String described(Entry entry) {
        return entry.deleted() ? "the deletion of " + entry.key() : entry + ", created at " + entry.created();
    }

    private static boolean follows(Entry change, @Nullable Entry standing) {
        if (change.deleted()) {
            return standing != null;
        }
        return standing == null
                ? change.version() == 1 && change.created() == change.modified()
                : change.version() == standing.version() + 1 && change.created() == standing.created();
    }

    /** All that one key ever had, by position. */
    private static final class Versions {
        private Entry[] entries = new Entry[4];
        private int size;

        void add(Entry entry) {
            if (size == entries.length) {
                entries = Arrays.copyOf(entries, size * 2);
            }
            entries[size++] = entry;
        }

        /** How many came up to this position. */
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
