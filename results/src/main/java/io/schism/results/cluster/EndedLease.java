package io.schism.results.cluster;

import io.schism.checkers.history.Operation;
import io.schism.nemesis.target.Link;
import io.schism.results.FaultWindow;
import io.schism.results.cluster.Cause.Rule;
import io.schism.results.cluster.Roles.Reign;
import io.schism.results.figures.RecordedCall;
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
final class EndedLease {
    /** The time for which a rejoined leader may still send pending revocations; etcd waits 7 s for each. */
    private static final long AFTERMATH = TimeUnit.SECONDS.toNanos(10);

    /** The time a rejoined leader needs to step down and stop expiring leases. */
    private static final long STEPPING_DOWN = TimeUnit.SECONDS.toNanos(1);

    private final Facts facts;
    private final RecordedCall wrong;

    EndedLease(Facts facts) {
        this.facts = facts;
        this.wrong = facts.contradiction().wrong();
    }

    /**
     * Detects a lease that a stale leader revoked. The leader was partitioned or paused while the lease was renewed at
     * its successor. It saw no renewal, so it expired the lease when it rejoined.
     */
    Optional<Cause> endedByOldLeader() {
        Optional<RecordedCall> renewal = renewals().max(Comparator.comparingLong(Contradiction::end));
        if (renewal.isEmpty()) {
            return Optional.empty();
        }
        return facts.roles().reigns().stream()
                .flatMap(old -> facts
                        .roles()
                        .firstAfter(old.span())
                        .filter(next -> next.span().from() < Contradiction.end(renewal.get()))
                        .flatMap(next -> cause(old, next, renewal.get()))
                        .stream())
                .max(Comparator.comparingLong(Cause::from));
    }

    /**
     * Returns the grants and renewals of the lease. The lease checker's evidence includes them. The store checker's has
     * only a write with the lease, so they are looked up in the history.
     */
    private Stream<RecordedCall> renewals() {
        List<RecordedCall> shown = facts.contradiction().calls();
        if (facts.contradiction().title().equals("expired-early")) {
            return shown.stream().filter(EndedLease::renews);
        }
        if (!facts.contradiction().title().equals("lease-expired-early")) {
            return Stream.empty();
        }
        List<Object> leases = shown.stream()
                .flatMap(call -> lease(call.invocation()).stream())
                .toList();
        return RecordedCall.of(facts.run().history()).stream()
                .filter(call -> renews(call)
                        && call.outcome() == Operation.Type.OK
                        && Contradiction.end(call) < Contradiction.end(wrong))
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

    private Optional<Cause> cause(Reign old, Reign next, RecordedCall renewal) {
        long gone = Contradiction.end(wrong);
        return facts.inForce(next.span().from())
                .filter(fault -> fault.healed() != null && fault.healed() < gone && gone < fault.healed() + AFTERMATH)
                .filter(fault -> paused(old, fault) || cutOff(old, next, fault))
                .filter(fault -> !outlasted(next, Math.max(old.span().to(), Objects.requireNonNull(fault.healed()))))
                .min(Comparator.comparing(fault -> paused(old, fault))) // prefer a partition to a pause
                .map(fault -> new Cause(
                        paused(old, fault) ? Rule.LEASES_AFTER_PAUSE : Rule.LEASES_AFTER_PARTITION,
                        old.node() + " led term " + old.span().term()
                                + " and " + absence(old, fault) + " from "
                                + Facts.at(Facts.begun(fault)) + " to "
                                + Facts.at(Objects.requireNonNull(fault.healed())) + ", " + next.node()
                                + " led term " + next.span().term() + " from "
                                + Facts.at(next.span().from()) + ". Leases that were renewed at "
                                + Facts.at(Contradiction.end(renewal)) + " expired "
                                + TimeUnit.NANOSECONDS.toMillis(gone - Contradiction.end(renewal)) + " ms later, after "
                                + old.node() + " had rejoined.",
                        Facts.begun(fault)));
    }

    private static String absence(Reign old, FaultWindow fault) {
        if (!paused(old, fault)) {
            return "was partitioned";
        }
        return Roles.pauses(fault) ? "was paused" : "was blocked on fsync";
    }

    /**
     * Returns whether the lease was unexpired by the old leader's clock when it rejoined, which rules that leader out.
     */
    private boolean outlasted(Reign next, long back) {
        return renewals()
                .filter(call -> Contradiction.end(call) < next.span().from())
                .anyMatch(call -> call.completion() != null
                        && call.completion().value() instanceof Map<?, ?> answer
                        && answer.get("seconds") instanceof Long seconds
                        && call.invocation().time() + TimeUnit.SECONDS.toNanos(seconds) > back + STEPPING_DOWN);
    }

    /** Returns whether the fault paused the leader. A stalled fsync has the same effect. */
    private static boolean paused(Reign old, FaultWindow fault) {
        return (Roles.pauses(fault) && fault.down().contains(old.node()))
                || (fault.variant().equals("slow-fsync") && fault.targets().contains(old.node()));
    }

    private static boolean cutOff(Reign old, Reign next, FaultWindow fault) {
        return !old.node().equals(next.node())
                && (fault.cut().contains(new Link(old.node(), next.node()))
                        || fault.cut().contains(new Link(next.node(), old.node())));
    }
}
