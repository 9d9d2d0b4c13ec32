package io.schism.checkers.store;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that outlive a lock or election request that timed out. A member deletes the key of a
 * request that it is keeping in the queue, and tries only once. So a key counts only if all of this holds:
 *
 * <ol>
 *   <li>The member had applied it well before the request ended.
 *   <li>An older key still precedes it, so that no lost response can have granted the lock.
 *   <li>The member then committed two grants a grace period apart, in the same term and without a fault.
 * </ol>
 *
 * <p>Times are in nanoseconds. Not thread-safe.
 */
final class AbandonedLocks {
    static final Anomaly LEFT_BEHIND = Anomaly.of("lock-key-left-behind");

    private static final ExemptionRule DISTURBED = new ExemptionRule(
            "lock-cleanup-lost", "a fault or an election may have kept the member from deleting the key");

    /** The time that a member gets to begin waiting, once it has applied the key. */
    private static final long MARGIN = Duration.ofMillis(500).toNanos();

    private final ChangeLog log;
    private final FaultTimeline faults;
    private final TermLeaders leaders;
    private final Violations violations;
    private final long grace;
    private final Map<@Nullable String, Applied> applied = new HashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();

    /** The keys that a fault may still excuse when it is recorded, oldest first. */
    private final Queue<Suspect> suspects = new ArrayDeque<>();

    private long term;

    /** The revision that a node returned at a time, and one that it had returned at least the margin earlier. */
    private record Applied(long time, long revision, long earlier) {}

    private static final class Waiter {
        final StoreCall call;
        final Acquire request;
        final long applied;
        final long term;

        /** When the member first showed that it was running after the request had ended. */
        long alive = Long.MAX_VALUE;

        /** When its lease was first revoked, which deletes the key whatever the member does. */
        long revoked = Long.MAX_VALUE;

        Waiter(StoreCall call, Acquire request, long applied, long term) {
            this.call = call;
            this.request = request;
            this.applied = applied;
            this.term = term;
        }
    }

    private record Suspect(Waiter waiter, StoreCall grant, long term) {}

    AbandonedLocks(ChangeLog log, FaultTimeline faults, TermLeaders leaders, Duration grace, Violations violations) {
        this.log = log;
        this.faults = faults;
        this.leaders = leaders;
        this.grace = Math.max(2 * MARGIN, grace.toNanos());
        this.violations = violations;
    }

    /** Records a completed call, whose response is null unless it succeeded. */
    void completed(StoreCall call, @Nullable StoreResponse response) {
        Operation end = call.completion();
        Applied last = applied.getOrDefault(end.node(), new Applied(-MARGIN, 0, 0));
        boolean aged = end.time() - last.time >= MARGIN;
        if (response != null && aged && !(call.request() instanceof Changes)) {
            applied.put(end.node(), new Applied(end.time(), response.revision(), last.revision));
        }
        if (call.request() instanceof Grant && response instanceof LeaseResponse granted) {
            term = Math.max(term, granted.leader());
        } else if (call.request() instanceof Revoke revoke) {
            waiters.stream()
                    .filter(waiter -> waiter.request.lease() == revoke.lease())
                    .forEach(waiter -> waiter.revoked =
                            Math.min(waiter.revoked, call.invocation().time()));
        } else if (call.request() instanceof Acquire acquire && end.errorKind() == ErrorKind.TIMEOUT) {
            waiters.add(new Waiter(call, acquire, aged ? last.revision : last.earlier, term));
        }
    }

    /** Checks the keys at the revision of a grant, which the log must have reached. */
    void check(StoreCall grant, LeaseResponse response) {
        long sent = grant.invocation().time();
        for (Waiter waiter : List.copyOf(waiters)) {
            Operation end = waiter.call.completion();
            if (waiter.revoked < grant.completion().time()) {
                waiters.remove(waiter);
            } else if (sent > end.time()
                    && Objects.equals(end.node(), grant.completion().node())) {
                waiter.alive = Math.min(waiter.alive, grant.completion().time());
                if (sent - waiter.alive >= grace) {
                    waiters.remove(waiter);
                    check(new Suspect(waiter, grant, response.leader()));
                }
            }
        }
    }

    private void check(Suspect suspect) {
        Waiter waiter = suspect.waiter;
        long revision = suspect.grant.revision();
        Entry own =
                waiter.applied > 0 && waiter.applied <= revision ? log.get(waiter.request.key(), waiter.applied) : null;
        if (own == null) {
            return;
        }
        List<Entry> queue = log.range(KeyRange.prefix(waiter.request.name() + "/"), revision);
        if (queue.stream().noneMatch(key -> key.createRevision() < own.createRevision())) {
            return;
        }
        if (queue.stream()
                .anyMatch(key -> key.key().equals(own.key()) && key.createRevision() == own.createRevision())) {
            suspects.add(suspect);
        } else {
            tally().checked();
        }
    }

    /** Decides the suspects up to a time, by which all faults that had begun must have been recorded. */
    void decideUntil(long time) {
        while (!suspects.isEmpty() && suspects.element().grant.completion().time() <= time) {
            Suspect suspect = suspects.remove();
            if (tally().checkUnless(exemption(suspect))) {
                report(suspect.waiter, suspect.grant);
            }
        }
    }

    private GuaranteeTally tally() {
        return violations.guarantee("lock-cleanup");
    }

    private Optional<Exemption> exemption(Suspect suspect) {
        Operation end = suspect.waiter.call.completion();
        long from = suspect.waiter.call.invocation().time();
        long to = suspect.grant.invocation().time();
        String node = end.node();
        if (node == null || suspect.term == 0 || suspect.term != suspect.waiter.term) {
            return Optional.of(DISTURBED.since(from, end));
        }
        return faults.exemption(
                DISTURBED,
                fault -> fault.stallsHarness()
                        || fault.affects(node)
                        || leaders.between(from, to)
                                .map(nodes -> nodes.stream().anyMatch(fault::affects))
                                .orElse(true),
                from,
                to);
    }

    private void report(Waiter waiter, StoreCall grant) {
        Operation end = waiter.call.completion();
        String key = waiter.request.key();
        String message = "Lock key left behind: " + waiter.call + " timed out" + violations.at(end) + ", but its key "
                + key + " was still in the queue "
                + Formats.duration(grant.invocation().time() - end.time()) + " later, at revision " + grant.revision()
                + "; no fault or leader change explains that";
        violations.add(PendingViolation.of(LEFT_BEHIND, waiter.call, message, key, grant.revision())
                .withCall(grant));
    }
}
