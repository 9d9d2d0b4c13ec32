package io.schism.learn.internal.play;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.learn.internal.play.ClusterSampler.Sample;
import io.schism.results.Cause;
import io.schism.results.RunRecord;
import io.schism.results.spi.cluster.Diagram;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The first violation of a run, and the moment at which it happened. Immutable.
 *
 * @param message the checker's description of the violation
 * @param cause the events that led to it; empty if no rule explains it
 * @param timeline the data of the cluster timeline, or null if the evidence is not available before the run ends
 */
record Explanation(String message, String cause, Frame frame, Diagram.@Nullable Data timeline) {
    /**
     * Explains a checked run; empty unless it is invalid.
     *
     * @param end the end of the run so far, in nanoseconds since its start
     * @param samples returns what was measured at a time
     */
    static Optional<Explanation> of(RunRecord run, long end, LongFunction<Sample> samples) {
        CheckResult result = run.result();
        if (result == null || result.verdict() != Verdict.INVALID) {
            return Optional.empty();
        }
        CheckResult violated = result.parts().stream()
                .filter(part -> part.verdict() == Verdict.INVALID)
                .findFirst()
                .orElse(result);
        boolean hasEvidence = !violated.evidence().isEmpty();
        long time =
                (hasEvidence ? violated.evidence().get(0).completedAt() : violated.firstViolationTime()).orElse(end);
        Cause cause = run.cause();
        return Optional.of(new Explanation(
                hasEvidence ? violated.evidence().get(0).message() : violated.reason(),
                cause == null ? "" : cause.description(),
                Frame.of(run.info().nodes(), run.roles(), run.faults(), time, samples.apply(time)),
                Diagram.of(run, end)));
    }
}
