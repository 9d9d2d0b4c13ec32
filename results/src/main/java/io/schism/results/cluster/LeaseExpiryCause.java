package io.schism.results.cluster;

import io.schism.checkers.history.Operation;
import io.schism.nemesis.target.Link;
import io.schism.results.FaultWindow;
import io.schism.results.cluster.Cause.Rule;
import io.schism.results.cluster.Roles.LeaderInterval;
import io.schism.results.metrics.RecordedCall;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains why a lease expired although it was renewed in time. */
final class LeaseExpiryCause {
    /**
     * The period after a stale leader rejoins the cluster in which it may still send pending lease revocations. etcd
     * waits 7 s for each revocation.
     */
    private static final long REVOCATION_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The time a rejoined leader needs to step down and stop expiring leases. */
    private static final long STEP_DOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CauseContext context;
    private final RecordedCall offending;

    LeaseExpiryCause(CauseContext context) {
        this.context = context;
        this.offending = context.violation().offending();
    }

    /**
     * Detects a lease that a stale leader revoked. The old leader was partitioned or paused while the lease was renewed
     * at the new leader. Having seen no renewal, the old leader expired the lease when it rejoined.
     */
    Optional<Cause> revokedByStaleLeader() {
        Optional<RecordedCall> renewal = renewals().max(Comparator.comparingLong(Violation::end));
        if (renewal.isEmpty()) {
            return Optional.empty();
        }
        return context.roles().leaderIntervals().stream()
                .flatMap(old -> context
                        .roles()
                        .successorOf(old.span())
                        .filter(next -> next.span().from() < Violation.end(renewal.get()))
                        .flatMap(next -> cause(old, next, renewal.get()))
                        .stream())
                .max(Comparator.comparingLong(Cause::from));
    }

    /**
     * Returns the grants and renewals of the expired lease. For the anomaly {@code expired-early}, they are part of the
     * checker's evidence. For {@code lease-expired-early}, the evidence has only a write that used the lease, so they
     * are looked up in the history.
     */
    private Stream<RecordedCall> renewals() {
        List<RecordedCall> evidenceCalls = context.violation().calls();
        if (context.violation().title().equals("expired-early")) {
            return evidenceCalls.stream().filter(LeaseExpiryCause::renews);
        }
        if (!context.violation().title().equals("lease-expired-early")) {
            return Stream.empty();
        }
        List<Object> leases = evidenceCalls.stream()
                .flatMap(call -> lease(call.invocation()).stream())
                .toList();
        return RecordedCall.of(context.run().history()).stream()
                .filter(call -> renews(call)
                        && call.outcome() == Operation.Type.OK
                        && Violation.end(call) < Violation.end(offending))
                .filter(call ->
                        lease(call.completion()).filter(leases::contains).isPresent());
    }

    private static boolean renews(RecordedCall call) {
        return Set.of("keep-alive", "renew", "grant").contains(call.invocation().f());
    }

    private static Optional<Object> lease(@Nullable Operation operation) {
        return operation != null && operation.value() instanceof Map<?, ?> value
                ? Optional.ofNullable(value.get("lease"))
                : Optional.empty();
    }

    private Optional<Cause> cause(LeaderInterval old, LeaderInterval next, RecordedCall renewal) {
        long expiredAt = Violation.end(offending);
        return context.activeFaults(next.span().from())
                .filter(fault -> fault.healed() != null
                        && fault.healed() < expiredAt
                        && expiredAt < fault.healed() + REVOCATION_WINDOW_NANOS)
                .filter(fault -> paused(old, fault) || partitioned(old, next, fault))
                .filter(fault ->
                        !unexpiredAtRejoin(next, Math.max(old.span().to(), Objects.requireNonNull(fault.healed()))))
                .min(Comparator.comparing(fault -> paused(old, fault))) // prefer a partition to a pause
                .map(fault -> new Cause(
                        paused(old, fault) ? Rule.LEASES_AFTER_PAUSE : Rule.LEASES_AFTER_PARTITION,
                        old.node() + " led term " + old.span().term()
                                + " and " + absence(old, fault) + " from "
                                + CauseContext.formatTime(CauseContext.begun(fault)) + " to "
                                + CauseContext.formatTime(Objects.requireNonNull(fault.healed())) + ", " + next.node()
                                + " led term " + next.span().term() + " from "
                                + CauseContext.formatTime(next.span().from()) + ". Leases that were renewed at "
                                + CauseContext.formatTime(Violation.end(renewal)) + " expired "
                                + TimeUnit.NANOSECONDS.toMillis(expiredAt - Violation.end(renewal))
                                + " ms later, after "
                                + old.node() + " had rejoined.",
                        CauseContext.begun(fault)));
    }

    private static String absence(LeaderInterval old, FaultWindow fault) {
        if (!paused(old, fault)) {
            return "was partitioned";
        }
        return Roles.pauses(fault) ? "was paused" : "was blocked on fsync";
    }

    /**
     * Returns whether, by the old leader's own clock, the lease had not yet expired when that leader rejoined. If so,
     * the old leader cannot have revoked it.
     */
    private boolean unexpiredAtRejoin(LeaderInterval next, long rejoinedAt) {
        return renewals()
                .filter(call -> Violation.end(call) < next.span().from())
                .anyMatch(call -> call.completion() != null
                        && call.completion().value() instanceof Map<?, ?> response
                        && response.get("seconds") instanceof Long seconds
                        && call.invocation().time() + TimeUnit.SECONDS.toNanos(seconds) > rejoinedAt + STEP_DOWN_NANOS);
    }

    /** Returns whether the fault paused the old leader. A stalled fsync counts as a pause. */
    private static boolean paused(LeaderInterval old, FaultWindow fault) {
        return (Roles.pauses(fault) && fault.down().contains(old.node()))
                || (fault.variant().equals("slow-fsync") && fault.targets().contains(old.node()));
    }

    private static boolean partitioned(LeaderInterval old, LeaderInterval next, FaultWindow fault) {
        return !old.node().equals(next.node())
                && (fault.cut().contains(new Link(old.node(), next.node()))
                        || fault.cut().contains(new Link(next.node(), old.node())));
    }
}
