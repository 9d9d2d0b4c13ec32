package io.schism.harness.bugs;

import io.schism.results.RoleChange;
import io.schism.results.RunRecord;
import io.schism.results.cluster.Cause;
import io.schism.results.metrics.RecordedCall;
import java.util.Objects;
import java.util.function.Predicate;

/** The result of {@link Symptom#causedBy}. */
record CauseSymptom(Cause.Rule rule) implements Symptom {
    @Override
    public boolean resembles(Violation violation) {
        return violation.cause(rule).isPresent();
    }

    /** Selects the reads at a node that missed an election, if a stale leader is the cause. */
    @Override
    public Predicate<RecordedCall> affectedReads(RunRecord run) {
        if (rule != Cause.Rule.STALE_LEADER) {
            return read -> false;
        }
        return read -> {
            String node = run.info().nodeOf(read.invocation().process());
            long term = run.roles().stream()
                    .filter(change -> change.node().equals(node)
                            && change.time() <= read.invocation().time())
                    .mapToLong(RoleChange::term)
                    .max()
                    .orElse(Long.MAX_VALUE);
            long end = Objects.requireNonNullElse(read.completion(), read.invocation())
                    .time();
            return run.roles().stream()
                    .anyMatch(election -> election.role() == RoleChange.Role.LEADER
                            && election.term() > term
                            && election.since() < end);
        };
    }
}
