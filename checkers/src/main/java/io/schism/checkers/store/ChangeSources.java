package io.schism.checkers.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.store.LeaseCheck.Expiry;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.Writes.Attempt;
import io.schism.checkers.store.Writes.Match;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Attributes every change in the {@link ChangeLog} to the request that made it. An acknowledged write is identified by
 * the revision in its response, any other put by its unique value, and a lease expiration by the keys that it deletes.
 * Each remaining revision is matched to a distinct indeterminate write that has no value of its own. Not thread-safe.
 */
final class ChangeSources {
    private static final int WORK_PER_EXECUTION = 64;
    private static final String WRITER_UNKNOWN = "which no request can have written then; a request that failed or"
            + " had already been applied may be in the deleted part of the history";

    private static final ExemptionRule LOCK_REQUEST = new ExemptionRule(
            "unfinished-lock-request", "the store may delete the key of a lock request that did not succeed");

    private final ChangeLog log;
    private final Writes writes;
    private final LeaseCheck leases;
    private final Violations violations;
    private final BudgetMeter meter;
    private final GuaranteeTally attribution;
    private long attributed;

    /** The expirations that may turn out to be early when all terms and faults are known. */
    private final Queue<Suspect> suspects = new ArrayDeque<>();

    /** The first puts that no request explains, and whose writer, if there is one, has left the window. */
    private final List<Orphan> orphans = new ArrayList<>();

    /**
     * An expiration that may be early.
     *
     * @param candidates the indeterminate writes that can have deleted the keys instead
     * @param forgotten whether a write that has left the window may have deleted them
     */
    private record Suspect(Expiry expiry, List<Attempt> candidates, boolean forgotten) {}

    private record Orphan(Revision revision, Entry change) {}

    ChangeSources(ChangeLog log, Writes writes, LeaseCheck leases, Violations violations, BudgetMeter meter) {
        this.log = log;
        this.writes = writes;
        this.leases = leases;
        this.violations = violations;
        this.meter = meter;
        this.attribution = violations.guarantee("writes-applied-once");
    }

    /** Returns the revision up to which all changes have been attributed. */
    long attributed() {
        return attributed;
    }

    /** Attributes replayed revisions in order, up to the first one that later operations can still explain. */
    void attribute() {
        while (attributed < log.end()) {
            Revision revision = log.at(attributed + 1);
            if (!revision.changes().isEmpty() && writes.acknowledgedAt(revision.number()) == null) {
                Operation delivery = revision.delivery().completion();
                if (writes.inFlightBefore(delivery.index())) {
                    return;
                }
                try {
                    explain(revision);
                } catch (OutsideWindowException e) {
                    violations.miss(String.valueOf(e.getMessage()));
                } catch (IllegalArgumentException e) {
                    violations.malformed(delivery, "an indeterminate transaction is malformed: " + e.getMessage());
                }
            } else if (!revision.changes().isEmpty()) {
                attribution.checked();
            }
            attributed++;
        }
    }

    private void explain(Revision revision) {
        List<Entry> changes = revision.changes();
        long delivered = revision.delivery().completion().index();
        StoreCall deleter = changes.size() == 1
                ? writes.lockRequestThatDeleted(
                        changes.get(0), log.get(changes.get(0).key(), revision.number() - 1), delivered)
                : null;
        if (deleter != null && (deleter.failed() || deleter.indeterminate())) {
            attribution.excuse(LOCK_REQUEST.between(
                    deleter.invocation().time(),
                    revision.delivery().completion().time()));
            return;
        }
        attribution.checked();
        if (deleter != null || changes.stream().allMatch(change -> writes.putByLocks(change, delivered))) {
            return;
        }
        long lease = leaseThatEnded(revision);
        Expiry expiry = lease == 0 ? null : leases.expiry(lease, revision);
        if (lease != 0 && expiry == null) {
            return;
        }
        if (changes.stream().anyMatch(writes::forgottenLockKey)) {
            throw forgotten(revision);
        }
        if (expiry != null) {
            suspects.add(new Suspect(expiry, candidates(revision), writes.forgottenMayExplain(changes)));
            return;
        }
        Entry written =
                changes.stream().filter(change -> !change.deleted()).findFirst().orElse(null);
        if (written == null) {
            match(new Match(revision, candidates(revision)));
            return;
        }
        Entry replaced = log.get(written.key(), revision.number() - 1);
        if (replaced != null && Objects.equals(replaced.value(), written.value())) {
            List<Attempt> keeping = candidates(revision).stream()
                    .filter(attempt -> Writes.keepsValue(attempt.call.request()))
                    .toList();
            if (!keeping.isEmpty()) {
                match(new Match(revision, keeping));
                return;
            }
        }
        List<StoreCall> writers = writes.writersOf(Objects.requireNonNull(written.value()));
        List<Attempt> attempts = writers.stream()
                .filter(writer -> writer.invocation().index() < delivered)
                .map(writes::attemptOf)
                .filter(Objects::nonNull)
                .toList();
        List<Attempt> unused =
                attempts.stream().filter(attempt -> attempt.applied == null).toList();
        if (writes.forgottenValue(written)) {
            throw forgotten(revision);
        } else if (unused.size() > 1) {
            violations.malformed(
                    unused.get(0).call.invocation(),
                    "another request also wrote '" + written.value()
                            + "', so the change cannot be attributed; use unique values");
        } else if (!attempts.isEmpty()) {
            applied((unused.isEmpty() ? attempts : unused).get(0), revision, written);
        } else {
            unexplainedPut(revision, written, writers);
        }
    }

    private static OutsideWindowException forgotten(Revision revision) {
        return new OutsideWindowException("the request that made revision " + revision.number());
    }

    /** Handles a put whose value no indeterminate request in the window had sent. */
    private void unexplainedPut(Revision revision, Entry change, List<StoreCall> writers) {
        List<Attempt> candidates = candidates(revision);
        if (!candidates.isEmpty()) {
            match(new Match(revision, candidates));
        } else if (writes.forgottenMayExplain(revision.changes())) {
            throw forgotten(revision);
        } else if (!writers.isEmpty() || !writes.forgotCalls()) {
            violations.add(misplaced(revision, change, writers.isEmpty() ? null : writers.get(0)));
        } else if (orphans.size() < violations.evidencePerAnomaly()) {
            violations.markViolated();
            orphans.add(new Orphan(revision, change));
        } else {
            violations.count(Anomaly.UNEXPECTED_WRITE, 1);
        }
    }

    /**
     * Finds the writers of the {@link #orphans} in the archive, and reports them. Call once, at the end.
     *
     * @param operations the number of operations before the index {@code end}, including deleted ones
     */
    void reportOrphans(HistoryArchive archive, long end, long operations) {
        if (orphans.isEmpty()) {
            return;
        }
        Set<String> wanted = new HashSet<>();
        orphans.forEach(orphan -> wanted.add(orphan.change.value()));
        Map<String, StoreCall> writers = new HashMap<>();
        LongAdder stored = new LongAdder();
        HistoryArchive counting =
                (from, to, consumer) -> archive.read(from, to, consumer.andThen(operation -> stored.increment()));
        StoreCall.reread(
                counting,
                end,
                (call, completion) -> Writes.values(call.request())
                        .filter(wanted::contains)
                        .forEach(value -> writers.putIfAbsent(value, call)));
        for (Orphan orphan : orphans) {
            StoreCall writer = writers.get(orphan.change.value());
            violations.add(
                    writer == null && stored.sum() < operations
                            ? unexpected(orphan.revision, orphan.change, WRITER_UNKNOWN)
                            : misplaced(orphan.revision, orphan.change, writer));
        }
    }

    private PendingViolation unexpected(Revision revision, Entry change, String clause) {
        String message = "Unexpected write at revision " + revision.number() + ": "
                + revision.describeDelivery(violations, List.of(change)) + ", " + clause;
        return PendingViolation.ofChange(Anomaly.UNEXPECTED_WRITE, revision, message, change);
    }

    /** Describes a put that its writer, if there is one, cannot have made at this revision. */
    private PendingViolation misplaced(Revision revision, Entry change, @Nullable StoreCall writer) {
        long number = revision.number();
        if (writer == null) {
            return unexpected(revision, change, "which no client wrote");
        }
        Anomaly anomaly = Anomaly.WRITE_APPLIED_TWICE;
        String message;
        if (writer.completed() && writer.completion().type() == Operation.Type.FAIL) {
            anomaly = Anomaly.FAILED_WRITE_APPLIED;
            message = "Failed write applied: " + writer + " failed" + violations.at(writer.completion()) + ", but "
                    + itsEvent(writer, change) + "appears at revision " + number;
        } else if (writer.completed() && !writer.indeterminate()) {
            message = "Write applied twice: " + writer + " was acknowledged"
                    + (writer.revision() == 0 ? "" : " at revision " + writer.revision()) + " and "
                    + itsEvent(writer, change) + "also appears at revision " + number;
        } else if (writer.invocation().index()
                > revision.delivery().completion().index()) {
            anomaly = Anomaly.WRITE_OUT_OF_ORDER;
            message = "Write out of order: " + writer + " was applied at revision " + number + ", but "
                    + violations.alreadyReturned(revision.delivery().completion(), number);
        } else {
            message = "Write applied twice: " + writer + " was applied at an earlier revision and "
                    + itsEvent(writer, change) + "also appears at revision " + number;
        }
        return PendingViolation.ofChange(anomaly, revision, message, change).withCall(writer);
    }

    private static String itsEvent(StoreCall writer, Entry change) {
        return writer.request() instanceof Put ? "" : "its " + change.event() + " ";
    }

    /** Checks an indeterminate write whose value appears at a revision. */
    private void applied(Attempt attempt, Revision revision, Entry change) {
        StoreCall writer = attempt.call;
        long number = revision.number();
        List<Entry> expected = effect(writer.request(), number);
        PendingViolation violation = null;
        if (attempt.applied != null) {
            String message = "Write applied twice: " + writer + " was applied at revision " + attempt.applied.number()
                    + " and " + itsEvent(writer, change) + "also appears at revision " + number;
            violation = PendingViolation.ofChange(Anomaly.WRITE_APPLIED_TWICE, revision, message, change)
                    .withRevision(attempt.applied);
        } else if (!expected.equals(revision.changes())) {
            String message = "Torn write at revision " + number + ": watches delivered "
                    + Entry.events(revision.changes(), expected) + " for " + writer + "; expected "
                    + Entry.events(expected, revision.changes());
            violation = PendingViolation.ofChange(Anomaly.TORN_WRITE, revision, message, change)
                    .withState(
                            writer.request() instanceof Txn txn
                                    ? txn.comparisons().stream()
                                            .map(Comparison::keys)
                                            .toList()
                                    : List.of());
        } else if (writer.known() >= number) {
            String message = "Write out of order: " + writer + " was applied at revision " + number + ", but "
                    + violations.alreadyReturned(writer.knownFrom().completion(), writer.known());
            violation = PendingViolation.ofChange(Anomaly.WRITE_OUT_OF_ORDER, revision, message, change)
                    .withResponse(writer.knownFrom(), writer.known());
        }
        if (violation != null) {
            if (writes.forgottenMayExplain(revision.changes())) {
                throw forgotten(revision);
            }
            violations.add(violation.withCall(writer));
        }
        if (attempt.applied == null) {
            attempt.applied = revision;
        }
        revision.attributeTo(writer);
        Match displaced = attempt.match;
        attempt.match = null;
        if (displaced != null) {
            match(displaced);
        }
    }

    /** Returns the indeterminate requests that, executed just before a revision, make exactly its changes. */
    private List<Attempt> candidates(Revision revision) {
        return writes.attemptsBefore(revision.delivery().completion().index()).stream()
                .filter(attempt -> (!(attempt.call.request() instanceof Put)
                                || Writes.keepsValue(attempt.call.request()))
                        && attempt.call.known() < revision.number()
                        && effect(attempt.call.request(), revision.number()).equals(revision.changes()))
                .toList();
    }

    /** Returns the changes that the request makes if it is executed just before a revision. */
    private List<Entry> effect(StoreRequest request, long revision) {
        meter.work(WORK_PER_EXECUTION);
        return Execution.of(log, revision - 1, request, null).changes();
    }

    /** Returns the ID of a lease if a revision deletes exactly the keys attached to that lease; otherwise 0. */
    private long leaseThatEnded(Revision revision) {
        List<Entry> changes = revision.changes();
        Entry first = log.get(changes.get(0).key(), revision.number() - 1);
        if (first == null || first.lease() == 0 || !changes.stream().allMatch(Entry::deleted)) {
            return 0;
        }
        Set<String> deletedKeys = new HashSet<>();
        changes.forEach(change -> deletedKeys.add(change.key()));
        Set<String> all = new HashSet<>();
        log.ofLease(first.lease(), revision.number() - 1).forEach(entry -> all.add(entry.key()));
        return deletedKeys.equals(all) ? first.lease() : 0;
    }

    /** Returns whether an undecided expiration up to a time is early, unless a fault has yet to be recorded. */
    boolean seemsToExpireEarly(long time) {
        return suspects.stream()
                .takeWhile(suspect -> suspect.expiry.observedAt() <= time)
                .anyMatch(suspect ->
                        suspect.candidates.isEmpty() && !suspect.forgotten && leases.seemsEarly(suspect.expiry));
    }

    /** Decides the expirations up to a time, by which all faults that had begun must have been recorded. */
    void decideExpiriesUntil(long time) {
        while (!suspects.isEmpty() && suspects.element().expiry.observedAt() <= time) {
            Suspect suspect = suspects.remove();
            Revision revision = suspect.expiry.revision();
            leases.decide(suspect.expiry).ifPresent(early -> {
                if (!suspect.candidates.isEmpty()) {
                    match(new Match(revision, suspect.candidates));
                } else if (suspect.forgotten) {
                    violations.miss(String.valueOf(forgotten(revision).getMessage()));
                } else {
                    violations.add(early);
                }
            });
        }
    }

    /**
     * Matches a revision to a distinct indeterminate request, by bipartite matching with augmenting paths. A revision
     * that cannot be matched now never can, because all its candidates are known.
     */
    private void match(Match match) {
        Set<Attempt> tried = new HashSet<>();
        if (augment(match, tried)) {
            return;
        }
        Revision revision = match.revision;
        List<Attempt> candidates = match.candidates;
        if (candidates == null
                || writes.forgottenMayExplain(revision.changes())
                || tried.stream()
                        .map(attempt -> attempt.match)
                        .anyMatch(other -> other != null && writes.forgottenMayExplain(other.revision.changes()))) {
            violations.miss(String.valueOf(forgotten(revision).getMessage()));
            return;
        }
        PendingViolation violation = PendingViolation.ofChange(
                Anomaly.UNEXPECTED_WRITE,
                revision,
                "Unexpected change at revision " + revision.number() + ": "
                        + revision.describeDelivery(violations, revision.changes())
                        + (candidates.isEmpty()
                                ? ", which no client requested"
                                : ", but every request that could have made it is needed to explain another change"),
                revision.changes().get(0));
        for (Attempt attempt : candidates) {
            violation.withCall(attempt.call).withRevision(attempt.match == null ? null : attempt.match.revision);
        }
        violations.add(violation);
    }

    private boolean augment(Match match, Set<Attempt> tried) {
        for (Attempt attempt : Objects.requireNonNullElse(match.candidates, List.<Attempt>of())) {
            if (attempt.applied != null || !tried.add(attempt)) {
                continue;
            }
            if (attempt.match == null || augment(attempt.match, tried)) {
                attempt.match = match;
                match.revision.attributeTo(attempt.call);
                if (writes.attemptOf(attempt.call) == null) {
                    match.candidates = null;
                }
                return true;
            }
        }
        return false;
    }
}
