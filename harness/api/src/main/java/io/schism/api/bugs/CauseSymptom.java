package io.schism.api.bugs;

import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.results.Cause;
import io.schism.results.Incident;
import io.schism.results.RecordedCall;
import io.schism.results.RoleChange;
import io.schism.results.RunRecord;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** The result of {@link Symptom#causedBy}. */
record CauseSymptom(Cause.Rule rule) implements Symptom {
    /** How much earlier than recorded an election may have happened, in nanoseconds. */
    private static final long LOG_ERROR = TimeUnit.MILLISECONDS.toNanos(100);

    @Override
    public boolean resembles(Violation violation) {
        return violation
                .evidence()
                .details(Incident.Details.class)
                .map(exit -> rule == Cause.Rule.POWER_LOSS && exitedAfterPowerFailure(violation))
                .orElseGet(() -> violation.cause(rule).isPresent());
    }

    /** Returns whether a node exited within 30 s of being started on the files that a power failure left. */
    private static boolean exitedAfterPowerFailure(Violation violation) {
        long time = violation.time();
        return violation
                        .anomaly()
                        .systemFailure()
                        .filter(kind -> kind == SystemFailure.CRASH || kind == SystemFailure.FAILED_RESTART)
                        .isPresent()
                && violation.run().faults().stream()
                        .anyMatch(fault -> fault.is(Family.POWER)
                                && fault.targets().containsAll(violation.nodes())
                                && fault.overlaps(time - Duration.ofSeconds(30).toNanos(), time));
    }

    /** A node that missed an election may return the state from the time of that election. */
    @Override
    public ToLongFunction<RecordedCall> oldestState(RunRecord run) {
        if (rule != Cause.Rule.STALE_LEADER) {
            return Symptom.super.oldestState(run);
        }
        return read -> {
            String node = run.info().nodeOf(read.invocation().process());
            long sent = read.start();
            long term = run.roles().stream()
                    .filter(change -> change.node().equals(node) && change.time() <= sent)
                    .mapToLong(RoleChange::term)
                    .max()
                    .orElse(Long.MAX_VALUE);
            return run.roles().stream()
                    .filter(election -> election.role() == RoleChange.Role.LEADER && election.term() > term)
                    .mapToLong(election -> Math.max(0, election.since() - LOG_ERROR))
                    .reduce(sent, Math::min);
        };
    }
}
