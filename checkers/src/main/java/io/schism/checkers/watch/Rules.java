package io.schism.checkers.watch;

import io.schism.checkers.history.Literal;
import io.schism.checkers.watch.Stream.Event;
import io.schism.checkers.watch.Stream.Response;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The watch guarantees, in the order in which they are checked. Each checks one watch against all known changes. */
final class Rules {
    static final List<Rule> ALL = List.of(
            new Rule("filter", "Unrequested event", Rules::filter),
            new Rule("ordered", "Events out of order", Rules::ordered),
            new Rule("unique", "Duplicate event", Rules::unique),
            new Rule("atomic", "Split revision", Rules::atomic),
            new Rule("bookmarkable", "Wrong progress notification", Rules::bookmarkable),
            new Rule("resumable", "Wrong start revision", Rules::resumable),
            new Rule("is-create", "Wrong IsCreate", Rules::isCreate),
            new Rule("reliable", "Unreliable watch", Rules::reliable),
            new Rule("prev-kv", "Wrong prev_kv", Rules::prevKv));

    private Rules() {}

    /** A guarantee. {@code name} is the title of its evidence, and {@code anomaly} starts its messages. */
    record Rule(String name, String anomaly, Guarantee guarantee) {}

    /** Checks one guarantee for one watch. */
    @FunctionalInterface
    interface Guarantee {
        void judge(Stream stream, KnownChanges known, Complaints complaints);
    }

    /** Receives the violations of a rule. */
    interface Complaints {
        /**
         * Reports a violation.
         *
         * @param sentence what the watch did, as a predicate such as {@code delivered … twice}
         * @param revisions the revisions to show as evidence
         */
        void broken(String sentence, List<Long> revisions);
    }

    private record Change(long revision, String key) {}

    /** Checks that a watch delivers events only for the keys that it watches. */
    private static void filter(Stream stream, KnownChanges known, Complaints complaints) {
        for (Event event : stream.events()) {
            if (!stream.wants(event.key())) {
                complaints.broken(
                        "requested " + (stream.prefix() ? "prefix '" + stream.key() + "'" : "key " + stream.key())
                                + " but delivered " + event.sentence(),
                        List.of(event.revision()));
            }
        }
    }

    /** Checks that events are delivered in revision order. */
    private static void ordered(Stream stream, KnownChanges known, Complaints complaints) {
        long last = 0;
        for (Event event : stream.events()) {
            if (event.revision() < last) {
                complaints.broken(
                        "delivered " + event.sentence() + " after revision " + last, List.of(last, event.revision()));
            }
            last = event.revision();
        }
    }

    /** Checks that a watch delivers no event twice. */
    private static void unique(Stream stream, KnownChanges known, Complaints complaints) {
        Set<Change> seen = new HashSet<>();
        for (Event event : stream.events()) {
            if (!seen.add(new Change(event.revision(), event.key()))) {
                complaints.broken("delivered " + event.sentence() + " twice", List.of(event.revision()));
            }
        }
    }

    /** Checks that the events of one revision are never split across responses. */
    private static void atomic(Stream stream, KnownChanges known, Complaints complaints) {
        long last = 0;
        for (Response response : stream.responses()) {
            List<Event> events = response.events();
            if (events.isEmpty()) {
                continue;
            }
            if (events.get(0).revision() == last) {
                complaints.broken("delivered revision " + last + " in two responses", List.of(last));
            }
            last = events.get(events.size() - 1).revision();
        }
    }

    /** Checks that a progress notification follows all events up to its revision, and never goes backwards. */
    private static void bookmarkable(Stream stream, KnownChanges known, Complaints complaints) {
        long progress = 0;
        long last = 0;
        for (Response response : stream.responses()) {
            for (Event event : response.events()) {
                if (event.revision() <= progress) {
                    complaints.broken(
                            "delivered " + event.sentence() + " after a progress notification for revision " + progress,
                            List.of(progress, event.revision()));
                }
                last = event.revision();
            }
            if (!response.progress()) {
                continue;
            }
            if (response.revision() < Math.max(progress, last)) {
                complaints.broken(
                        "delivered a progress notification for revision " + response.revision() + " after revision "
                                + Math.max(progress, last),
                        List.of(Math.max(progress, last), response.revision()));
            }
            progress = response.revision();
        }
    }

    /** Checks that a watch begins with the first change at or after its start revision. */
    private static void resumable(Stream stream, KnownChanges known, Complaints complaints) {
        List<Event> events = stream.events();
        if (stream.from() == 0 || events.isEmpty()) {
            return;
        }
        Event first = events.get(0);
        if (first.revision() < stream.from()) {
            complaints.broken(
                    "requested start_revision=" + stream.from() + " but began with " + first.sentence(),
                    List.of(first.revision()));
            return;
        }
        for (Map<String, Event> changes : known.between(stream.from(), first.revision() - 1)) {
            for (Event change : changes.values()) {
                if (stream.wants(change.key())) {
                    complaints.broken(
                            "requested start_revision=" + stream.from() + " but began at revision " + first.revision()
                                    + ", skipping " + change.sentence(),
                            List.of(change.revision(), first.revision()));
                    return;
                }
            }
        }
    }

    /** Checks that IsCreate is true exactly if the key did not exist before the event. */
    private static void isCreate(Stream stream, KnownChanges known, Complaints complaints) {
        for (Event event : stream.events()) {
            Boolean create = event.create();
            if (create == null) {
                continue;
            }
            String wrong = wrong(event, create, known.before(event.key(), event.revision()));
            if (wrong != null) {
                complaints.broken(
                        "delivered " + event.sentence() + " with IsCreate=" + create + ", but " + wrong,
                        List.of(event.revision()));
            }
        }
    }

    private static @Nullable String wrong(Event event, boolean create, KnownChanges.Before before) {
        if (event.delete()) {
            return create ? "a delete cannot create a key" : null;
        }
        if (event.version() > 0 && create != (event.version() == 1)) {
            return "the event has version=" + event.version();
        }
        if (!before.known()) {
            return null;
        }
        if (create && before.value() != null) {
            return "the key already had the value " + Literal.of(before.value());
        }
        return !create && before.value() == null ? "the key did not exist before" : null;
    }

    /** Checks that a watch skips no event, and that it agrees with other watches and with acknowledged writes. */
    private static void reliable(Stream stream, KnownChanges known, Complaints complaints) {
        Set<Change> delivered = new HashSet<>();
        for (Event event : stream.events()) {
            delivered.add(new Change(event.revision(), event.key()));
            Event elsewhere = known.at(event.key(), event.revision());
            if (elsewhere != null && KnownChanges.differ(event, elsewhere)) {
                complaints.broken(
                        "delivered " + event.sentence() + ", but another response has " + elsewhere.sentence(),
                        List.of(event.revision()));
            }
        }
        versions(stream, known, complaints);
        if (stream.responses().isEmpty() || stream.first() == 0) {
            return;
        }
        for (Map<String, Event> changes : known.between(stream.first(), stream.last())) {
            for (Event change : changes.values()) {
                if (stream.wants(change.key()) && !delivered.contains(new Change(change.revision(), change.key()))) {
                    complaints.broken(
                            "covered revisions " + stream.first() + " to " + stream.last() + " but omitted "
                                    + change.sentence(),
                            List.of(change.revision()));
                }
            }
        }
    }

    /** Checks that versions are consecutive. A skipped version reveals a change that no other operation shows. */
    private static void versions(Stream stream, KnownChanges known, Complaints complaints) {
        Map<String, Event> latest = new HashMap<>();
        for (Event event : stream.events()) {
            Event before = latest.put(event.key(), event);
            if (before == null || event.version() == 0 || (before.version() == 0 && !before.delete())) {
                continue;
            }
            boolean told = known.between(before.revision() + 1, event.revision() - 1).stream()
                    .noneMatch(changes -> changes.containsKey(event.key()));
            if (told && before.revision() < event.revision() && event.version() != before.version() + 1) {
                complaints.broken(
                        "delivered " + event.sentence() + " (version=" + event.version() + ") directly after "
                                + before.sentence() + (before.delete() ? "" : " (version=" + before.version() + ")"),
                        List.of(before.revision(), event.revision()));
            }
        }
    }

    /**
     * Checks that a requested prev_kv is the key's previous value. It may be absent, because compaction can remove it.
     */
    private static void prevKv(Stream stream, KnownChanges known, Complaints complaints) {
        if (!stream.previous()) {
            return;
        }
        for (Event event : stream.events()) {
            Object previous = event.previous();
            KnownChanges.Before before = known.before(event.key(), event.revision());
            if (previous != null && before.known() && !previous.equals(before.value())) {
                complaints.broken(
                        "delivered " + event.sentence() + " with prev_kv " + Literal.of(previous) + "; expected "
                                + (before.value() == null ? "no prev_kv" : "prev_kv " + Literal.of(before.value())),
                        List.of(event.revision()));
            }
        }
    }
}
