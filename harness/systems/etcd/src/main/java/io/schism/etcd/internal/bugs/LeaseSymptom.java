package io.schism.etcd.internal.bugs;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Formats;
import io.schism.results.Cause;
import io.schism.results.Cause.Rule;
import io.schism.results.NodeEvent;
import io.schism.results.RecordedCall;
import io.schism.results.RoleChange;
import io.schism.results.RunRecord;
import io.schism.results.spi.cluster.LeaseRenewal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The symptoms of etcd's lease bugs. Each requires evidence about the lease itself and about the node at fault. */
enum LeaseSymptom implements Symptom {
    /** A leader that was paused or waited for its disk revokes leases without checking that it still leads. */
    STALLED_LEADER_REVOKES,
    /** A leader that was stalled revokes leases although it checks that it still leads. */
    PAUSED_LEADER_REVOKES,
    /** A leader that was partitioned revokes leases that its successor renewed. */
    PARTITIONED_LEADER_REVOKES,
    /** A leader with a slow disk renews a lease that expired while the keep-alive waited. */
    RENEWED_WHILE_EXPIRING,
    /** A leader renews a lease whose revocation it has committed but not applied. */
    RENEWED_AFTER_REVOCATION;

    /** How long a leader may take to apply a committed entry while no fault holds it up, in nanoseconds. */
    private static final long APPLY_DELAY = TimeUnit.SECONDS.toNanos(2);

    /** The requests whose node responds only after it has applied every earlier entry. */
    private static final Set<String> APPLIED_LOCALLY = Set.of("grant", "put", "revoke");

    @Override
    public boolean resembles(Violation violation) {
        if (this == RENEWED_AFTER_REVOCATION) {
            return violation.anomaly().equals(Anomaly.of("renewed-after-revocation"));
        }
        if (!violation.anomaly().equals(Anomaly.LEASE_EXPIRED_EARLY)) {
            return false;
        }
        if (this == RENEWED_WHILE_EXPIRING) {
            return renewedWhileExpiring(violation);
        }
        return violation
                .cause()
                .filter(cause -> (cause.rule() == Rule.LEASES_AFTER_PARTITION) == (this == PARTITIONED_LEADER_REVOKES))
                .isPresent();
    }

    @Override
    public Optional<String> missingEvidence(Violation violation, int total) {
        if (!resembles(violation)) {
            return Symptom.unexplained(violation);
        }
        return switch (this) {
            case PAUSED_LEADER_REVOKES ->
                violation
                        .cause(Rule.LEASES_AFTER_DISK_STALL)
                        .filter(cause -> !checkedLeadership(violation.run(), cause))
                        .map(cause -> "the former leader waited for its disk and logged no check of its leadership");
            case RENEWED_AFTER_REVOCATION -> unappliedRevocation(violation);
            default -> Optional.empty();
        };
    }

    /** Tells a race with the check that fixed etcd-io/etcd#15247 from a regression that removes the check. */
    private static boolean checkedLeadership(RunRecord run, Cause cause) {
        return run.events().stream()
                .anyMatch(event -> event.kind() == NodeEvent.Kind.REVOCATION_SKIPPED
                        && cause.nodes().contains(event.node()));
    }

    private static Optional<String> unappliedRevocation(Violation violation) {
        RunRecord run = violation.run();
        if (run.info().versions().values().stream().anyMatch(setting -> setting.contains("FastLeaseKeepAlive=false"))) {
            return Optional.of("FastLeaseKeepAlive is disabled");
        }
        List<RecordedCall> shown = RecordedCall.of(violation.evidence().operations(), run.history());
        RecordedCall revoke = last(shown, "revoke").orElse(null);
        RecordedCall renewal = last(shown, "renew").orElse(null);
        if (revoke == null || renewal == null) {
            return Optional.of("the evidence lacks the revoke or the keep-alive");
        }
        String leader = leader(run, renewal.end()).orElse(null);
        if (leader == null) {
            return Optional.of("no leader was recorded");
        }
        boolean applied = Stream.concat(
                        Stream.of(revoke),
                        RecordedCall.of(run.history()).stream()
                                .filter(call -> call.start() > revoke.end() && call.end() < renewal.start()))
                .anyMatch(call -> call.outcome() == Operation.Type.OK
                        && APPLIED_LOCALLY.contains(call.invocation().f())
                        && run.info().nodeOf(call.invocation().process()).equals(leader));
        if (applied) {
            return Optional.of("the leader " + leader + " had already applied the revocation");
        }
        return renewal.start() <= appliedBy(run, leader, revoke.end())
                ? Optional.empty()
                : Optional.of("the keep-alive was sent " + Formats.duration(renewal.start() - revoke.end())
                        + " after the revocation, and no fault held up the leader " + leader + " for that long");
    }

    private static Optional<RecordedCall> last(List<RecordedCall> calls, String f) {
        return calls.stream()
                .filter(call -> call.invocation().f().equals(f) && call.outcome() == Operation.Type.OK)
                .max(Comparator.comparingLong(RecordedCall::end));
    }

    /** Returns by when a node has applied an entry, given the faults on it that begin before it has. */
    private static long appliedBy(RunRecord run, String node, long committed) {
        return run.faults().stream()
                        .filter(fault -> fault.verified()
                                && fault.begun() != null
                                && fault.targets().contains(node))
                        .filter(fault -> fault.start() <= committed + APPLY_DELAY)
                        .mapToLong(fault -> fault.endOr(Long.MAX_VALUE - APPLY_DELAY))
                        .reduce(committed, Math::max)
                + APPLY_DELAY;
    }

    /** Returns whether a keep-alive within the last TTL was waiting at a leader with a disk fault when the lease was due. */
    private static boolean renewedWhileExpiring(Violation violation) {
        List<LeaseRenewal> renewals =
                LeaseRenewal.of(violation.evidence(), violation.run().history());
        return IntStream.range(1, renewals.size()).anyMatch(i -> {
            LeaseRenewal previous = renewals.get(i - 1);
            LeaseRenewal renewal = renewals.get(i);
            return renewal.sent() < previous.acknowledged() + previous.ttl()
                    && renewal.acknowledged() > previous.earliestExpiry()
                    && renewal.earliestExpiry() > violation.time()
                    && waitedForDisk(violation.run(), renewal);
        });
    }

    private static boolean waitedForDisk(RunRecord run, LeaseRenewal renewal) {
        String leader = leader(run, renewal.acknowledged()).orElse("");
        return run.faults().stream()
                .anyMatch(fault -> fault.verified()
                        && fault.is(Family.DISK)
                        && fault.targets().contains(leader)
                        && fault.start() < renewal.acknowledged()
                        && fault.endOr(Long.MAX_VALUE) > renewal.sent());
    }

    /** Returns the node that was last elected before a time. */
    private static Optional<String> leader(RunRecord run, long time) {
        return run.roles().stream()
                .filter(change -> change.role() == RoleChange.Role.LEADER && change.time() < time)
                .max(Comparator.comparingLong(RoleChange::time))
                .map(RoleChange::node);
    }
}
