package io.schism.harness.system.etcd;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.Replay;
import io.schism.harness.bugs.Symptom;
import io.schism.harness.bugs.Violation;
import io.schism.results.FaultWindow;
import io.schism.results.RoleChange;
import io.schism.results.RunRecord;
import io.schism.results.cluster.Cause;
import io.schism.results.cluster.Cause.Rule;
import io.schism.results.metrics.RecordedCall;
import io.schism.results.timeline.EvidenceCalls;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The symptoms of etcd's known bugs that need more evidence than a general cause. */
enum EtcdSymptom implements Symptom {
    /** A node serves a stale read from its local state, because the run's settings enable local reads. */
    LOCAL_READ(Rule.LOCAL_READ),

    /** A stale leader serves a read after delayed heartbeat responses confirm its leadership. */
    LATE_READ_INDEX(Rule.STALE_LEADER),
    /** A client acts as the holder of a lock after its lease has expired. */
    EXPIRED_LOCK(Rule.LOST_LOCK),

    /** A leader that was paused or waited for its disk revokes leases that its successor renewed. */
    STALLED_LEADER_REVOKES(Rule.LEASES_AFTER_PAUSE),
    /** A leader that was paused revokes leases that its successor renewed. */
    PAUSED_LEADER_REVOKES(Rule.LEASES_AFTER_PAUSE),
    /** A leader that was partitioned revokes leases that its successor renewed. */
    PARTITIONED_LEADER_REVOKES(Rule.LEASES_AFTER_PARTITION),
    /** A leader renews a lease whose revocation it has committed but not applied. */
    RENEWED_AFTER_REVOCATION(null),
    /** The first events of a new watch have no prev_kv. */
    FIRST_EVENTS_LACK_PREV_KV(null);

    /** The shortest lease TTL that any lock workload uses, in nanoseconds. */
    private static final long LOCK_TTL = TimeUnit.SECONDS.toNanos(2);

    /** The maximum replication lag of a healthy follower. */
    private static final long REPLICATION_LAG = TimeUnit.MILLISECONDS.toNanos(500);

    /** The period after an election in which the new leader may be to blame for an expired lease. */
    private static final long TAKEOVER = TimeUnit.SECONDS.toNanos(2);

    /**
     * How long a revocation waits for a quorum, with the default election timeout. Further revocations queue behind
     * those of a partitioned leader until they time out.
     */
    private static final long REVOCATION_TIMEOUT = TimeUnit.SECONDS.toNanos(7);

    /**
     * The maximum number of violations per run that are attributed to etcd's prev_kv race. The race hits about one
     * watch in thousands, so more violations have another cause.
     */
    private static final int MAX_RACES = 2;

    private final @Nullable Rule rule;

    EtcdSymptom(@Nullable Rule rule) {
        this.rule = rule;
    }

    @Override
    public boolean resembles(Violation violation) {
        if (this == RENEWED_AFTER_REVOCATION) {
            return violation.evidence().title().equals("renewed-after-revocation");
        }
        return rule == null
                ? violation.evidence().details().containsKey(Replay.LEADING_EVENTS_LACK_PREVIOUS)
                : violation.cause(rule).isPresent();
    }

    @Override
    public Optional<String> missingEvidence(Violation violation, int total) {
        if (this == RENEWED_AFTER_REVOCATION && resembles(violation)) {
            return unless(
                    violation.run().info().versions().values().stream()
                            .noneMatch(setting -> setting.contains("FastLeaseKeepAlive=false")),
                    "FastLeaseKeepAlive is disabled");
        }
        if (rule == null) {
            return resembles(violation) ? firstEvents(violation, total) : Symptom.unexplained(violation);
        }
        Optional<Cause> cause = violation.cause(rule);
        if (cause.isEmpty()) {
            return Symptom.unexplained(violation);
        }
        return switch (this) {
            case LATE_READ_INDEX -> lateResponses(violation);
            case EXPIRED_LOCK -> expiredLock(violation.run(), cause.get());
            case STALLED_LEADER_REVOKES, PAUSED_LEADER_REVOKES, PARTITIONED_LEADER_REVOKES ->
                revokedByOldLeader(violation, cause.get());
            default -> Optional.empty();
        };
    }

    /** A read from a node's local state may return anything during a fault. */
    @Override
    public boolean allowsAnyRead() {
        return this == LOCAL_READ;
    }

    @Override
    public Predicate<RecordedCall> affectedReads(RunRecord run) {
        if (this == LOCAL_READ) {
            long healed = run.faults().stream()
                    .map(FaultWindow::healed)
                    .filter(Objects::nonNull)
                    .mapToLong(Long::longValue)
                    .max()
                    .orElse(0);
            List<RecordedCall> writes = RecordedCall.of(run.history()).stream()
                    .filter(call -> !call.invocation().f().equals("read") && end(call) > healed - REPLICATION_LAG)
                    .toList();
            // Reads after the last fault has healed can reveal lost writes, so they count as affected only if they
            // overlap or closely follow a write.
            return read -> start(read) <= healed
                    || writes.stream()
                            .anyMatch(write -> start(write) < end(read)
                                    && start(read) < end(write) + REPLICATION_LAG
                                    && Objects.equals(
                                            write.invocation().key(),
                                            read.invocation().key()));
        }
        return rule == null ? read -> false : Symptom.causedBy(rule).affectedReads(run);
    }

    private static Optional<String> unless(boolean present, String missing) {
        return present ? Optional.empty() : Optional.of(missing);
    }

    private static Optional<String> firstEvents(Violation violation, int total) {
        boolean othersHavePrevious = violation.run().history().operations().stream()
                .anyMatch(operation -> operation.f().equals("changes")
                        && field(operation, "previous") instanceof List<?> previous
                        && !previous.isEmpty());
        return unless(
                        Boolean.TRUE.equals(violation.evidence().details().get(Replay.LEADING_EVENTS_LACK_PREVIOUS)),
                        "the violation is not confined to the first events of a new watch")
                .or(() -> unless(othersHavePrevious, "no watch of the run delivered any prev_kv"))
                .or(() -> unless(total <= MAX_RACES, total + " watches are affected, and that race is rare"));
    }

    private static Optional<String> lateResponses(Violation violation) {
        return unless(
                violation.run().faults().stream()
                        .filter(fault -> fault.verified() && fault.begun() != null && fault.begun() < violation.time())
                        .filter(fault -> fault.healed() == null
                                || fault.healed() + TimeUnit.SECONDS.toNanos(10) > violation.time())
                        .anyMatch(fault -> Set.of("packet", "pause", "cpu-throttle", "disk")
                                .contains(fault.fault())),
                "no fault delayed the responses to the old leader");
    }

    private static Optional<String> expiredLock(RunRecord run, Cause cause) {
        List<RecordedCall> acquired = succeeded(RecordedCall.of(run.history()).stream(), Set.of("acquire"))
                .toList();
        long requested = acquired.stream()
                .filter(call -> end(call) == cause.from())
                .mapToLong(EtcdSymptom::start)
                .min()
                .orElse(cause.from());
        return unless(
                acquired.stream().noneMatch(call -> end(call) > cause.from() && end(call) < requested + LOCK_TTL),
                "the lock changed hands before the holder's lease could have expired");
    }

    /**
     * Returns why the lease's early end cannot be attributed to the old leader; empty if it can. The old leader revokes
     * only leases that it knows, and only when they have expired by its own clock.
     */
    private Optional<String> revokedByOldLeader(Violation violation, Cause cause) {
        RunRecord run = violation.run();
        List<FaultWindow> faults = run.faults().stream()
                .filter(fault -> Objects.equals(fault.begun(), cause.from()))
                .toList();
        if (this == PAUSED_LEADER_REVOKES
                && faults.stream().allMatch(fault -> fault.fault().equals("disk"))) {
            return Optional.of("the old leader waited for its disk and was not paused");
        }
        List<Long> elected = elections(run)
                .map(RoleChange::time)
                .filter(time -> time > cause.from() && time < violation.time())
                .sorted()
                .toList();
        // A lease that ends right after a further election points to the newly elected leader, unless the old leader's
        // first revocations are timing out, which releases those queued behind them.
        boolean due = this == PARTITIONED_LEADER_REVOKES && (violation.time() - cause.from()) / REVOCATION_TIMEOUT == 1;
        if (elected.isEmpty()
                || (!due && elected.stream().skip(1).anyMatch(time -> violation.time() - time < TAKEOVER))) {
            return Optional.of("the lease ended right after another election");
        }
        // A lease can be much older than the excerpt of a long run, but the evidence has its grant.
        Stream<RecordedCall> shown = EvidenceCalls.of(violation.evidence().operations(), run.history()).stream();
        List<RecordedCall> renewals = succeeded(
                        Stream.concat(shown, RecordedCall.of(run.history()).stream()),
                        Set.of("grant", "renew", "keep-alive"))
                .filter(call -> end(call) < violation.time() && ofSameLease(call, violation))
                .toList();
        Optional<RecordedCall> grant = renewals.stream()
                .filter(call -> call.invocation().f().equals("grant"))
                .reduce((earlier, later) -> later);
        if (grant.isEmpty() || start(grant.get()) > elected.get(0)) {
            return Optional.of("the lease was not granted under the old leader");
        }
        long ttl = ttl(grant.get());
        if (run.isExcerpt() && firstCall(run) > Math.max(start(grant.get()), violation.time() - ttl)) {
            return Optional.of("the operations that were read again span less than the lease's TTL");
        }
        return unless(
                renewals.stream().noneMatch(call -> end(call) < cause.from() && start(call) + ttl > violation.time()),
                "the lease had not expired by the old leader's clock");
    }

    /**
     * Returns whether the call concerns the lease of the violation. The replay checker reports the lease ID, whereas
     * the lease checker identifies a lease by the key of its operations.
     */
    private static boolean ofSameLease(RecordedCall call, Violation violation) {
        if (violation.evidence().details().get("lease") instanceof Long lease) {
            return lease.equals(field(call.completion(), "lease"));
        }
        return violation.evidence().operations().stream()
                .anyMatch(shown -> Objects.equals(shown.key(), call.invocation().key()));
    }

    private static long ttl(RecordedCall grant) {
        if (field(grant.completion(), "seconds") instanceof Long seconds) {
            return TimeUnit.SECONDS.toNanos(seconds);
        }
        return field(grant.invocation(), "ttl") instanceof Long millis ? TimeUnit.MILLISECONDS.toNanos(millis) : 0;
    }

    private static @Nullable Object field(@Nullable Operation operation, String name) {
        return operation != null && operation.value() instanceof Map<?, ?> value ? value.get(name) : null;
    }

    private static Stream<RoleChange> elections(RunRecord run) {
        return run.roles().stream().filter(change -> change.role() == RoleChange.Role.LEADER);
    }

    /** Returns the time of the first client operation in the record. */
    private static long firstCall(RunRecord run) {
        return run.history().operations().stream()
                .filter(Operation::ofClient)
                .mapToLong(Operation::time)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private static Stream<RecordedCall> succeeded(Stream<RecordedCall> calls, Set<String> functions) {
        return calls.filter(call -> call.outcome() == Operation.Type.OK
                && functions.contains(call.invocation().f()));
    }

    private static long start(RecordedCall call) {
        return call.invocation().time();
    }

    private static long end(RecordedCall call) {
        return Objects.requireNonNullElse(call.completion(), call.invocation()).time();
    }
}
