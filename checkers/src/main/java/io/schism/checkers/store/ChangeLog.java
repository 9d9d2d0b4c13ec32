package io.schism.checkers.store;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.PendingViolation.Stage;
import io.schism.checkers.store.Revision.Vote;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The totally ordered changes of a store, assembled from watch responses. Each successful poll of a watch on all keys
 * (a {@code changes} operation) claims to contain every change in a range of revisions. Responses that cover the same
 * revision must agree. If they do not, that is a violation, and the log keeps the events that most nodes delivered.
 *
 * <p>The log holds the state at its {@link #floor}, the replayed revisions from there to its {@link #end}, and later
 * revisions that have been delivered but not yet replayed. Queries for an earlier state throw
 * {@link OutsideWindowException}. Not thread-safe.
 */
final class ChangeLog {
    private final Violations violations;
    private final Map<Long, Revision> revisions = new HashMap<>();

    /** The changes of each key in order: the last one up to the floor, unless it is a deletion, and all later ones. */
    private final NavigableMap<String, List<Version>> keys = new TreeMap<>();

    private boolean complete;
    private boolean versionsUnknown;
    private boolean creationsUnknown;
    private long floor;
    private long end;
    private long versions;

    private record Version(Entry entry, Revision revision) {}

    ChangeLog(Violations violations) {
        this.violations = violations;
    }

    /** Returns whether the log starts at the store's first revision, so that no earlier change is missing. */
    boolean complete() {
        return complete;
    }

    /** Returns the version that a put gives a key with this entry, which is null if the key does not exist. */
    long nextVersion(@Nullable Entry current) {
        return versionsUnknown ? Entry.UNKNOWN_VERSION : current == null ? 1 : current.version() + 1;
    }

    /** Returns the create_revision that a put at a revision gives a key with this entry, which may be null. */
    long nextCreateRevision(@Nullable Entry current, long revision) {
        return current == null ? revision : creationsUnknown ? Entry.CREATED_EARLIER : current.createRevision();
    }

    /** Returns the oldest revision whose state is known. */
    long floor() {
        return floor;
    }

    /** Returns the last replayed revision, or 0. The log has no gap up to it. */
    long end() {
        return end;
    }

    /** Returns the number of revisions and changes in memory. */
    long size() {
        return revisions.size() + versions;
    }

    /** Returns a revision after the floor and up to the end. */
    Revision at(long revision) {
        requireState(revision - 1);
        return Objects.requireNonNull(revisions.get(revision));
    }

    /** Returns the earliest time at which a revision after the given one was delivered, or else {@code now}. */
    long firstDeliveryAfter(long revision, long now) {
        long first = now;
        for (Revision each : revisions.values()) {
            if (each.number() > revision) {
                first = Math.min(first, each.delivery().completion().time());
            }
        }
        return first;
    }

    // ---- the state of keys

    /** Returns the entry of a key at a revision, or null if the key did not exist. */
    @Nullable Entry get(String key, long revision) {
        requireState(revision);
        Version version = last(keys.getOrDefault(key, List.of()), revision);
        return version == null || version.entry.deleted() ? null : version.entry;
    }

    /** Returns the entries of a range at a revision, sorted by key. */
    List<Entry> range(KeyRange range, long revision) {
        return existing(part(range), revision);
    }

    /** Returns the keys attached to a lease at a revision. */
    List<Entry> ofLease(long lease, long revision) {
        List<Entry> found = existing(keys.values(), revision);
        found.removeIf(entry -> entry.lease() != lease || lease == 0);
        return found;
    }

    /** Returns the keys attached to any lease at a revision. */
    List<Entry> leased(long revision) {
        List<Entry> found = existing(keys.values(), revision);
        found.removeIf(entry -> entry.lease() == 0);
        return found;
    }

    /** Returns whether the key existed at the floor or has changed since. */
    boolean holds(String key) {
        return keys.containsKey(key);
    }

    /** Returns the revision of a key's last change up to a revision, including deletions, if it is in memory. */
    @Nullable Revision lastChange(String key, long revision) {
        Version version = last(keys.getOrDefault(key, List.of()), revision);
        return version == null ? null : version.revision;
    }

    /** Returns the revision of a key's first change after a revision, if it is in memory. */
    @Nullable Revision nextChange(String key, long revision) {
        List<Version> all = keys.getOrDefault(key, List.of());
        int count = countUpTo(all, revision);
        return count == all.size() ? null : all.get(count).revision;
    }

    /** Returns {@link #lastChange} for each key in a range. */
    Stream<Revision> lastChanges(KeyRange range, long revision) {
        return part(range).stream()
                .flatMap(all -> Stream.ofNullable(last(all, revision)))
                .map(Version::revision);
    }

    private List<Entry> existing(Collection<List<Version>> part, long revision) {
        requireState(revision);
        List<Entry> found = new ArrayList<>();
        for (List<Version> all : part) {
            Version version = last(all, revision);
            if (version != null && !version.entry.deleted()) {
                found.add(version.entry);
            }
        }
        return found;
    }

    private Collection<List<Version>> part(KeyRange range) {
        if (range.end() == null) {
            return List.of(keys.getOrDefault(range.first(), List.of()));
        }
        return range.first().compareTo(range.end()) < 0
                ? keys.subMap(range.first(), range.end()).values()
                : List.of();
    }

    private static @Nullable Version last(List<Version> all, long revision) {
        int count = countUpTo(all, revision);
        return count == 0 ? null : all.get(count - 1);
    }

    private static int countUpTo(List<Version> all, long revision) {
        int low = 0;
        int high = all.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (all.get(middle).entry.modRevision() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void requireState(long revision) {
        if (floor > 0 && revision < floor) {
            throw new OutsideWindowException("the state at revision " + revision);
        }
    }

    // ---- building the log

    /**
     * Adds the response of a watch on all keys, whose events must be in order.
     *
     * @throws OutsideWindowException if it starts before the floor; the rest of it has then been added
     */
    void add(StoreCall poll, long from, WatchResponse response) {
        List<Entry> all = response.changes();
        long to = WatchCheck.lastRevision(response);
        if (to < from) {
            return;
        }
        complete |= from == 1;
        int next = 0;
        while (next < all.size() && all.get(next).modRevision() <= floor) {
            next++;
        }
        List<Revision> omitted = new ArrayList<>();
        for (long number = Math.max(from, floor + 1); number <= to; number++) {
            int begin = next;
            while (next < all.size() && all.get(next).modRevision() == number) {
                next++;
            }
            Revision revision = revisions.get(number);
            if (revision == null) {
                revisions.put(number, new Revision(number, all.subList(begin, next), poll));
            } else if (begin == next && !revision.changes().isEmpty()) {
                omitted.add(revision);
            } else if (revision.vote(all.subList(begin, next), poll)) {
                violations.markViolated(); // Described later, when all watches have delivered the revision.
            }
        }
        if (omitted.size() > 1) {
            violations.add(missedEvents(poll, omitted));
        } else if (omitted.size() == 1 && omitted.get(0).vote(List.of(), poll)) {
            violations.markViolated();
        }
        requireState(from - 1);
    }

    /** Describes a gap in a watch as one violation, however many revisions it spans. */
    private PendingViolation missedEvents(StoreCall poll, List<Revision> omitted) {
        Operation completion = poll.completion();
        Revision first = omitted.get(0);
        long last = omitted.getLast().number();
        return new PendingViolation(
                        Stage.DIVERGENCE,
                        first.number(),
                        Anomaly.MISSED_EVENTS,
                        "Missed events: a watch " + completion.origin() + " skipped "
                                + Formats.count(omitted.size(), "revision") + " from " + first.number() + " to " + last
                                + " without an error" + violations.at(completion) + "; for the first, "
                                + first.describeDelivery(violations, first.changes()))
                .withDetail("revision", first.number())
                .withDetail("failing", completion.index())
                .withResponse(first.delivery(), first.number())
                .withResponse(poll, last + 1);
    }

    /** Returns the revision after the end if a watch has delivered it, otherwise null. */
    @Nullable Revision next() {
        return revisions.get(end + 1);
    }

    /**
     * Applies the {@link #next} revision to the state, and checks that version and create_revision follow from the
     * previous change of each key.
     */
    void replay(Revision revision, long index, long time) {
        revision.decide(index, time);
        end = revision.number();
        for (Entry change : revision.changes()) {
            List<Version> all = keys.computeIfAbsent(change.key(), key -> new ArrayList<>(2));
            Version before = all.isEmpty() ? null : all.getLast();
            Entry current = before == null || before.entry.deleted() ? null : before.entry;
            versionsUnknown |= change.version() == Entry.UNKNOWN_VERSION;
            creationsUnknown |= change.createRevision() == Entry.CREATED_EARLIER;
            if (!follows(change, current)) {
                PendingViolation violation = new PendingViolation(
                                Stage.CONTINUITY,
                                end,
                                Anomaly.MISSING_EVENT,
                                "Missing event before revision " + end + ": "
                                        + Witnesses.watcher(revision.delivery().completion()) + " delivered "
                                        + describe(change)
                                        + violations.at(revision.delivery().completion())
                                        + (current == null
                                                ? ", but the key did not exist"
                                                : ", which cannot follow " + describe(current)))
                        .withDetail("revision", end)
                        .withDetail("key", change.key())
                        .withResponse(revision.delivery(), end);
                if (before != null) {
                    violation.withResponse(before.revision.delivery(), before.revision.number());
                }
                violations.add(violation);
            }
            all.add(new Version(change, revision));
            versions++;
        }
    }

    /** Raises the floor to a replayed revision, and forgets what is not part of the state at it. */
    void forget(long newFloor) {
        Set<String> changed = new HashSet<>();
        while (floor < newFloor) {
            Revision revision = Objects.requireNonNull(revisions.remove(++floor));
            revision.changes().forEach(change -> changed.add(change.key()));
            reportDispute(revision);
        }
        for (String key : changed) {
            List<Version> all = Objects.requireNonNull(keys.get(key));
            int count = countUpTo(all, floor);
            int obsolete = all.get(count - 1).entry.deleted() ? count : count - 1;
            all.subList(0, obsolete).clear();
            versions -= obsolete;
            if (all.isEmpty()) {
                keys.remove(key);
            }
        }
    }

    /** Reports the revisions in memory on which watches disagree. Call once, at the end. */
    void reportDisputes() {
        revisions.values().stream()
                .filter(Revision::disputed)
                .sorted(Comparator.comparingLong(Revision::number))
                .forEach(this::reportDispute);
    }

    private void reportDispute(Revision revision) {
        if (!revision.disputed()) {
            return;
        }
        Vote majority = revision.ranking().get(0);
        Vote other = revision.ranking().get(1);
        Operation one = majority.delivery.completion();
        Operation another = other.delivery.completion();
        boolean sameNode = one.node() != null && one.node().equals(another.node());
        violations.add(new PendingViolation(
                        Stage.DIVERGENCE,
                        revision.number(),
                        Anomaly.WATCHES_DIVERGED,
                        (sameNode ? "Watches" : "Replicas") + " diverged at revision " + revision.number() + ": "
                                + Witnesses.watcher(one) + " delivered "
                                + Entry.events(majority.changes, other.changes) + ", "
                                + (sameNode ? "another watch on " : "") + Witnesses.watcher(another) + " delivered "
                                + Entry.events(other.changes, majority.changes))
                .withDetail("revision", revision.number())
                .withResponse(majority.delivery, revision.number())
                .withResponse(other.delivery, revision.number()));
    }

    private static String describe(Entry entry) {
        return entry.event()
                + (entry.deleted()
                        ? ""
                        : " (version=" + entry.version() + ", create_revision=" + entry.createRevision() + ")");
    }

    private boolean follows(Entry change, @Nullable Entry current) {
        if (change.deleted()) {
            return current != null;
        }
        return change.version() == nextVersion(current)
                && change.createRevision() == nextCreateRevision(current, change.modRevision());
    }
}
