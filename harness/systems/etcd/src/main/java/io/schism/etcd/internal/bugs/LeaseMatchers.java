package io.schism.etcd.internal.bugs;

import io.schism.api.spi.bugs.Violation;
import io.schism.base.spi.input.Durations;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.results.RoleChange;
import io.schism.results.spi.cluster.LeaseRenewal;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The evidence that distinguishes the known lease bugs of etcd from regressions with the same anomaly. */
final class LeaseMatchers {
    /** How long a leader may take to apply a committed entry while no fault holds it up, in nanoseconds. */
    private static final long APPLY_DELAY = TimeUnit.SECONDS.toNanos(2);

    /** The time above which etcd itself reports a request as slow, in nanoseconds. */
    private static final long SLOW_REQUEST = TimeUnit.MILLISECONDS.toNanos(100);

    /** The requests whose node responds only after it has applied every earlier entry. */
    private static final Set<String> APPLIED_LOCALLY = Set.of("grant", "put", "revoke");

    private LeaseMatchers() {}

    /** Returns whether the leader that renewed a revoked lease may not have applied the revocation yet. */
    static boolean unappliedRevocation(Violation violation) {
        RunRecord run = violation.run();
        List<RecordedCall> shown = RecordedCall.of(violation.evidence().operations(), run.history());
        RecordedCall revoke = last(shown, "revoke").orElse(null);
        RecordedCall renewal = last(shown, "renew").orElse(null);
        if (revoke == null
                || renewal == null
                || run.info().versions().values().stream()
                        .anyMatch(setting -> setting.contains("FastLeaseKeepAlive=false"))) {
            return false;
        }
        String leader = leader(run, renewal.end()).orElse("");
        boolean applied = Stream.concat(
                        Stream.of(revoke),
                        RecordedCall.of(run.history()).stream()
                                .filter(call -> call.start() > revoke.end() && call.end() < renewal.start()))
                .anyMatch(call -> appliedAt(run, leader, call));
        // In lock-step, the leader can lag for any number of steps.
        boolean mayLag = run.info().inLockStep() || renewal.start() <= appliedBy(run, leader, revoke.end());
        return !leader.isEmpty() && !applied && mayLag;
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

    /** Returns whether a keep-alive within the last TTL was waiting at a slow leader when the lease was due. */
    static boolean renewedWhileExpiring(Violation violation) {
        if (violation.cause().isPresent()) {
            return false; // a former leader revoked the lease
        }
        List<LeaseRenewal> renewals =
                LeaseRenewal.of(violation.evidence(), violation.run().history());
        RunRecord run = violation.run();
        return IntStream.range(1, renewals.size()).anyMatch(i -> {
            LeaseRenewal renewal = renewals.get(i);
            return violation.time().stream().anyMatch(expired -> renewal.earliestExpiry() > expired)
                    && dueTimes(violation, renewals.get(i - 1), renewal)
                            .filter(due -> renewal.sent() < due.latest && renewal.acknowledged() > due.earliest)
                            .anyMatch(due -> waitedForDisk(run, renewal)
                                    || (renewal.sent() < due.withoutFault && waitedWithAWrite(run, renewal)));
        });
    }

    /**
     * When a lease may have been due, in nanoseconds.
     *
     * @param withoutFault the time before which a keep-alive must have been sent if no fault slowed the leader down
     */
    private record Due(long earliest, long latest, long withoutFault) {}

    /**
     * Returns when a lease was due if a keep-alive had not come. Its TTL last restarted with the previous acknowledged
     * keep-alive, with one whose outcome is unknown, or with a new leader, which adds an election timeout.
     */
    private static Stream<Due> dueTimes(Violation violation, LeaseRenewal previous, LeaseRenewal renewal) {
        RunRecord run = violation.run();
        long ttl = previous.ttl();
        Optional<RoleChange> elected = election(run, renewal.sent());
        Stream<RecordedCall> unknown = RecordedCall.of(run.history()).stream()
                .filter(call -> call.outcome() == Operation.Type.INFO && LeaseRenewal.renews(call.invocation()))
                .filter(call -> call.end() > previous.sent() && call.start() < renewal.sent())
                .filter(call -> call.invocation().value() instanceof Map<?, ?> value
                        && violation.evidence().subject().lease().equals(Optional.ofNullable(value.get("lease"))));
        Stream<Due> byKeepAlive = Stream.concat(
                        Stream.of(new Due(
                                previous.earliestExpiry(), previous.acknowledged() + ttl, previous.earliestExpiry())),
                        unknown.map(call -> new Due(call.start() + ttl, call.end() + ttl, call.end() + ttl)))
                .filter(due -> elected.stream().allMatch(change -> change.since() < due.latest - ttl));
        long extended = ttl
                + Durations.parse(run.info().versions().getOrDefault(EtcdSettings.ELECTION_TIMEOUT.name(), ""))
                        .orElse(Duration.ofSeconds(1))
                        .toNanos();
        Stream<Due> byElection = elected.stream()
                .filter(change -> promotedBy(run, change) > previous.sent())
                .map(change -> {
                    long latest = promotedBy(run, change) + extended;
                    return new Due(change.since() + extended, latest, latest);
                });
        return Stream.concat(byKeepAlive, byElection);
    }

    /** Returns by when a new leader had restarted all TTLs, which it does as it applies the first entry of its term. */
    private static long promotedBy(RunRecord run, RoleChange elected) {
        return RecordedCall.of(run.history()).stream()
                .filter(call -> call.start() > elected.time() && appliedAt(run, elected.node(), call))
                .mapToLong(RecordedCall::end)
                .reduce(appliedBy(run, elected.node(), elected.time()), Math::min);
    }

    /** Returns whether a call shows that a node has applied every entry that was committed before it. */
    private static boolean appliedAt(RunRecord run, String node, RecordedCall call) {
        return call.outcome() == Operation.Type.OK
                && APPLIED_LOCALLY.contains(call.invocation().f())
                && node.equals(run.info().nodeOf(call.invocation()));
    }

    private static boolean waitedForDisk(RunRecord run, LeaseRenewal renewal) {
        String leader = leader(run, renewal.acknowledged()).orElse("");
        return run.faults().stream()
                .anyMatch(fault -> fault.verified()
                        && fault.has(Effect.FAILS_IO, Effect.STALLS_DISK)
                        && fault.targets().contains(leader)
                        && fault.start() < renewal.acknowledged()
                        && fault.endOr(Long.MAX_VALUE) > renewal.sent());
    }

    /** A busy machine slows the leader down without any fault, which shows in the writes of its own clients. */
    private static boolean waitedWithAWrite(RunRecord run, LeaseRenewal renewal) {
        String leader = leader(run, renewal.acknowledged()).orElse("");
        return !run.info().inLockStep()
                && RecordedCall.of(run.history()).stream()
                        .filter(call -> appliedAt(run, leader, call))
                        .mapToLong(call ->
                                Math.min(call.end(), renewal.acknowledged()) - Math.max(call.start(), renewal.sent()))
                        .anyMatch(overlap -> overlap >= SLOW_REQUEST);
    }

    /** Returns the node that was last elected before a time. */
    private static Optional<String> leader(RunRecord run, long time) {
        return election(run, time).map(RoleChange::node);
    }

    private static Optional<RoleChange> election(RunRecord run, long time) {
        return run.roles().stream()
                .filter(change -> change.role() == RoleChange.Role.LEADER && change.time() < time)
                .max(Comparator.comparingLong(RoleChange::time));
    }

    /**
     * Returns whether the lease lasted for the TTL that its client had asked for, and only a response with a longer one
     * guaranteed more, while the election timeouts differed.
     */
    static boolean lastedRequestedTtl(Violation violation) {
        List<RecordedCall> renewals =
                RecordedCall.of(
                                violation.evidence().operations(),
                                violation.run().history())
                        .stream()
                        .filter(call -> LeaseRenewal.renews(call.invocation()) && call.outcome() == Operation.Type.OK)
                        .toList();
        return violation.time().isPresent()
                && renewals.stream()
                        .filter(call -> call.invocation().f().equals("grant"))
                        .anyMatch(grant -> {
                            long requested = ttl(grant.invocation());
                            long expired = violation.time().orElseThrow();
                            return requested > 0
                                    && renewals.stream().anyMatch(call -> ttl(call.completion()) > requested)
                                    && renewals.stream()
                                            .filter(call -> call.start() + ttl(call.completion()) > expired)
                                            .allMatch(call -> call.start() + requested <= expired)
                                    && timeoutsMayDiffer(violation.run(), grant.start(), expired);
                        });
    }

    private static long ttl(@Nullable Operation operation) {
        return operation != null
                        && operation.value() instanceof Map<?, ?> value
                        && value.get("seconds") instanceof Number seconds
                ? Duration.ofSeconds(seconds.longValue()).toNanos()
                : 0;
    }

    /**
     * Returns whether a retune may have given the members different election timeouts during an interval. A failed
     * retune does not record which settings it changed, so it counts too.
     */
    private static boolean timeoutsMayDiffer(RunRecord run, long from, long to) {
        return run.faults().stream()
                .filter(fault -> fault.family().equals("retune") && mayAct(fault, from, to))
                .map(period -> period.effect().measures())
                .anyMatch(changed -> changed.isEmpty() || changed.containsKey(EtcdSettings.ELECTION_TIMEOUT.name()));
    }

    /** An aborted injection never begins, but may have had an effect between its planned start and its rollback. */
    private static boolean mayAct(FaultPeriod fault, long from, long to) {
        Long planned = fault.timing().planned();
        return fault.begun() == null
                ? planned != null && planned <= to && fault.timing().lastSeen() >= from
                : fault.from() <= to && fault.endOr(Long.MAX_VALUE) >= from;
    }
}
