package io.schism.checkers.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.store.PendingViolation.Stage;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.Collectors;

/** Checks the order of watch events, and compares watches of some keys with the change log. Not thread-safe. */
final class WatchCheck {
    /** An upper bound on revisions. It is far above any real revision, so a higher one is a malformed response. */
    private static final long MAX_REVISIONS = 200_000_000;

    /** Excuses a missing prev_kv, never a wrong one. */
    private static final ExemptionRule COMPACTED =
            new ExemptionRule("prev-kv-compacted", "a compaction may have removed the previous value");

    private final ChangeLog log;
    private final Violations violations;
    private final GuaranteeTally events;
    private final GuaranteeTally previous;
    private final Writes writes;
    private final FaultTimeline faults;
    private final Queue<Suspect> suspects = new ArrayDeque<>();

    /**
     * A response that lacks prev_kv, which a compaction by the nemesis may have removed.
     *
     * @param since a time before which the last event that lacks it had not happened
     * @param until when the response arrived
     */
    private record Suspect(PendingViolation violation, long since, long until) {}

    WatchCheck(ChangeLog log, Writes writes, FaultTimeline faults, Violations violations) {
        this.log = log;
        this.writes = writes;
        this.faults = faults;
        this.violations = violations;
        this.events = violations.guarantee("watch-events");
        this.previous = violations.guarantee("watch-prev-kv");
    }

    /** Returns the last revision that a response covers. */
    static long lastRevision(WatchResponse response) {
        List<Entry> all = response.changes();
        return Math.max(response.revision(), all.isEmpty() ? 0 : all.getLast().modRevision());
    }

    /** Returns whether the events of a response are in order, and reports them if they are not. */
    boolean ordered(StoreCall poll, long from, WatchResponse response, Stage stage) {
        Operation completion = poll.completion();
        events.checked(response.changes().size());
        long before = from;
        for (Entry change : response.changes()) {
            if (change.modRevision() < before) {
                violations.add(new PendingViolation(
                                stage,
                                completion.index(),
                                Anomaly.EVENTS_OUT_OF_ORDER,
                                "Events out of order: a watch from revision " + from + " " + completion.origin()
                                        + " delivered revision " + change.modRevision() + " (" + change.event() + ")"
                                        + (before == from ? "" : " after revision " + before)
                                        + violations.at(completion))
                        .withDetail("revision", change.modRevision())
                        .withWholeResponse(poll));
                return false;
            }
            before = change.modRevision();
        }
        long furthest = lastRevision(response);
        if (furthest > MAX_REVISIONS) {
            violations.malformed(
                    completion, "revision " + furthest + " is too high to replay; the limit is " + MAX_REVISIONS);
            return false;
        }
        return true;
    }

    /**
     * Checks an ordered response of a watch on one key or key range, up to the end of the change log.
     *
     * @param compacted the revision up to which compaction may have removed prev_kv
     * @param opening whether the watch had delivered no event before this response
     */
    void checkFiltered(
            StoreCall poll, long from, WatchOptions watch, WatchResponse response, long compacted, boolean opening) {
        KeyRange watched = watch.keys();
        Map<Long, List<Entry>> byRevision =
                response.changes().stream().collect(Collectors.groupingBy(Entry::modRevision));
        for (long revision = Math.max(1, from); revision <= Math.min(log.end(), lastRevision(response)); revision++) {
            List<Entry> actual = byRevision.getOrDefault(revision, List.of());
            List<Entry> expected = log.at(revision).changes().stream()
                    .filter(change -> watch.delivers(change.key(), change.deleted()))
                    .toList();
            if (!actual.equals(expected)) {
                Operation completion = poll.completion();
                boolean missed = actual.size() < expected.size() && expected.containsAll(actual);
                String title = missed ? "Missed event" : expected.isEmpty() ? "Unexpected event" : "Wrong event";
                String message = title + " at revision " + revision + ": a watch of " + watched + " "
                        + completion.origin() + " delivered " + Entry.events(actual, expected)
                        + violations.at(completion) + "; expected " + Entry.events(expected, actual);
                boolean unfiltered = actual.equals(log.at(revision).changes().stream()
                        .filter(change -> watched.contains(change.key()))
                        .toList());
                PendingViolation violation =
                        violation(missed ? Anomaly.MISSING_EVENT : Anomaly.WRONG_EVENT, poll, message, revision);
                violations.add((unfiltered ? violation.withDetail(StoreChecker.DEFECT, "filter-ignored") : violation)
                        .withDetail("failing", completion.index())
                        .withResponse(poll, revision)
                        .withResponse(log.at(revision).delivery(), revision));
                return;
            }
        }
        if (watch.previous()) {
            checkPrevious(poll, watched, response, compacted, opening);
        }
    }

    /**
     * Checks an event that arrived after its poll had covered its revision. If the change log has the event, the poll
     * is reported for lacking it.
     */
    void checkLate(StoreCall poll, Entry event) {
        long revision = event.modRevision();
        if (revision <= log.end() && !log.at(revision).changes().contains(event)) {
            Operation completion = poll.completion();
            String message = "Unexpected event at revision " + revision + ": a watch " + completion.origin()
                    + " delivered " + event.event() + violations.at(completion) + ", after that revision was complete";
            violations.add(wrongEvent(poll, message, revision)
                    .withDetail("failing", completion.index())
                    .withWholeResponse(poll));
        }
    }

    private void checkPrevious(
            StoreCall poll, KeyRange watched, WatchResponse response, long compacted, boolean opening) {
        Deque<Entry> delivered = new ArrayDeque<>(response.previous());
        Entry event = null;
        Entry expected = null;
        long lastLacking = 0;
        boolean onlyLeading = opening;
        for (Entry change : response.changes()) {
            if (change.modRevision() > log.end()) {
                delivered.clear(); // The rest may belong to events after the end of the log.
                onlyLeading = false;
                break;
            }
            Entry replaced = log.get(change.key(), change.modRevision() - 1);
            if (replaced == null) {
                continue;
            }
            if (replaced.equals(delivered.peek())) {
                previous.checked();
                delivered.remove();
            } else if (change.modRevision() <= compacted) {
                previous.excuse(COMPACTED.since(poll.invocation().time(), poll.completion()));
            } else {
                lastLacking = change.modRevision();
                onlyLeading &= delivered.size() == response.previous().size();
                if (event == null) {
                    event = change;
                    expected = replaced;
                }
            }
        }
        Operation completion = poll.completion();
        String watch = "a watch of " + watched + " " + completion.origin() + " delivered ";
        if (event != null && expected != null) {
            String message = "Missing prev_kv at revision " + event.modRevision() + ": " + watch + event.event()
                    + " without prev_kv" + violations.at(completion) + "; expected " + expected;
            PendingViolation violation = wrongEvent(poll, message, event.modRevision())
                    .withDetail(StoreChecker.LEADING_EVENTS_LACK_PREVIOUS, onlyLeading && delivered.isEmpty())
                    .withResponse(poll, event.modRevision());
            Revision replaced = log.lastChange(expected.key(), expected.modRevision());
            if (replaced != null) {
                violation.withResponse(replaced.delivery(), replaced.number());
            }
            suspects.add(new Suspect(
                    violation.withDetail("failing", completion.index()),
                    writes.notCreatedBefore(lastLacking),
                    completion.time()));
        } else if (!delivered.isEmpty()) {
            String message = "Unexpected prev_kv: " + watch + "prev_kv " + delivered.element()
                    + violations.at(completion) + ", but none of its events replaced that value";
            violations.add(wrongEvent(poll, message, lastRevision(response))
                    .withWholeResponse(poll)
                    .withDetail("failing", completion.index()));
        }
    }

    /**
     * Decides the responses that lack prev_kv up to a time, by which all faults that had begun must have been recorded.
     * The nemesis compacts at the current revision, so only a compaction between an event and its delivery excuses one.
     */
    void decideUntil(long time) {
        while (!suspects.isEmpty() && suspects.element().until <= time) {
            Suspect suspect = suspects.remove();
            if (previous.checkUnless(
                    faults.exemption(COMPACTED, fault -> fault.has(Effect.COMPACTS), suspect.since, suspect.until))) {
                violations.add(suspect.violation);
            }
        }
    }

    private static PendingViolation wrongEvent(StoreCall poll, String message, long revision) {
        return violation(Anomaly.WRONG_EVENT, poll, message, revision);
    }

    private static PendingViolation violation(Anomaly anomaly, StoreCall poll, String message, long revision) {
        return new PendingViolation(Stage.FILTERED_WATCH, poll.completion().index(), anomaly, message)
                .withDetail("revision", revision);
    }
}
