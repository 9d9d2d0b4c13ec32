package io.schism.etcd.internal.bugs;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreChecker;
import io.schism.results.Cause;
import io.schism.results.Cause.Rule;
import io.schism.results.RecordedCall;
import io.schism.results.RunRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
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

    /** The first events of a new watch have no prev_kv. */
    FIRST_EVENTS_LACK_PREV_KV(null);

    /** The shortest lease TTL that any lock workload uses, in nanoseconds. */
    private static final long LOCK_TTL = TimeUnit.SECONDS.toNanos(2);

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
        return rule == null
                ? violation.evidence().details().containsKey(StoreChecker.LEADING_EVENTS_LACK_PREVIOUS)
                : violation.cause(rule).isPresent();
    }

    @Override
    public Optional<String> missingEvidence(Violation violation, int total) {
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
            default -> Optional.empty();
        };
    }

    /** A read from a node's local state may be stale, whatever the anomaly looks like. */
    @Override
    public boolean allowsAnyRead() {
        return this == LOCAL_READ;
    }

    @Override
    public ToLongFunction<RecordedCall> oldestState(RunRecord run) {
        if (this == LOCAL_READ) {
            return new SerializableReads(run)::oldestState;
        }
        return rule == null
                ? Symptom.super.oldestState(run)
                : Symptom.causedBy(rule).oldestState(run);
    }

    static Optional<String> unless(boolean present, String missing) {
        return present ? Optional.empty() : Optional.of(missing);
    }

    private static Optional<String> firstEvents(Violation violation, int total) {
        boolean othersHavePrevious = violation.run().history().operations().stream()
                .anyMatch(operation -> operation.f().equals("changes")
                        && field(operation, "previous") instanceof List<?> previous
                        && !previous.isEmpty());
        return unless(
                        Boolean.TRUE.equals(
                                violation.evidence().details().get(StoreChecker.LEADING_EVENTS_LACK_PREVIOUS)),
                        "the violation is not confined to the first events of a new watch")
                .or(() -> unless(othersHavePrevious, "no watch of the run delivered any prev_kv"))
                .or(() -> unless(total <= MAX_RACES, total + " watches are affected, and that race is rare"));
    }

    private static Optional<String> lateResponses(Violation violation) {
        return unless(
                violation.run().faults().stream()
                        .filter(fault -> fault.verified() && fault.start() < violation.time())
                        .filter(fault -> fault.healed() == null
                                || fault.healed() + TimeUnit.SECONDS.toNanos(10) > violation.time())
                        .anyMatch(fault -> fault.is(
                                Family.PACKET, Family.MESSAGE, Family.PAUSE, Family.CPU_THROTTLE, Family.DISK)),
                "no fault delayed the responses to the old leader");
    }

    private static Optional<String> expiredLock(RunRecord run, Cause cause) {
        List<RecordedCall> acquired = succeeded(RecordedCall.of(run.history()).stream(), Set.of("acquire"))
                .toList();
        long requested = acquired.stream()
                .filter(call -> call.end() == cause.from())
                .mapToLong(RecordedCall::start)
                .min()
                .orElse(cause.from());
        return unless(
                acquired.stream().noneMatch(call -> call.end() > cause.from() && call.end() < requested + LOCK_TTL),
                "the lock changed hands before the holder's lease could have expired");
    }

    private static @Nullable Object field(@Nullable Operation operation, String name) {
        return operation != null && operation.value() instanceof Map<?, ?> value ? value.get(name) : null;
    }

    private static Stream<RecordedCall> succeeded(Stream<RecordedCall> calls, Set<String> functions) {
        return calls.filter(call -> call.outcome() == Operation.Type.OK
                && functions.contains(call.invocation().f()));
    }
}
