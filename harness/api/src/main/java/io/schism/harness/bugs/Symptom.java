package io.schism.harness.bugs;

import io.schism.results.RunRecord;
import io.schism.results.cluster.Cause;
import io.schism.results.metrics.RecordedCall;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The way a known bug appears in a run. A violation {@linkplain #resembles resembles} the bug if it has the same
 * general cause. Other bugs share that cause, so a symptom can also require {@linkplain #missingEvidence evidence} of
 * the bug's specific mechanism. Symptoms read the history, the faults, the nodes' Raft roles and the checkers' evidence
 * details, never the text of a message. Implementations must be stateless.
 */
public interface Symptom {
    /** Returns the symptom of a bug that explains every violation with the given cause. */
    static Symptom causedBy(Cause.Rule rule) {
        return new CauseSymptom(rule);
    }

    /** Returns whether a violation is of the kind that this bug causes. */
    boolean resembles(Violation violation);

    /**
     * Returns why a violation cannot be attributed to this bug, as a clause; empty if it can. By default, it can if it
     * {@linkplain #resembles resembles} the bug.
     *
     * @param total how many violations with the same anomaly the run has, or more
     */
    default Optional<String> missingEvidence(Violation violation, int total) {
        return resembles(violation) ? Optional.empty() : unexplained(violation);
    }

    /** Returns the {@link #missingEvidence} for a violation that does not resemble the bug. */
    static Optional<String> unexplained(Violation violation) {
        return Optional.of(
                "that bug does not explain the run's " + violation.evidence().title() + " violation");
    }

    /**
     * Returns a predicate for the reads that this bug can make stale; none by default. Without those reads, the history
     * must be linearizable.
     */
    default Predicate<RecordedCall> affectedReads(RunRecord run) {
        return read -> false;
    }

    /**
     * Returns whether the {@link #affectedReads} may return anything, so that a linearizability violation need not
     * resemble the bug; false by default.
     */
    default boolean allowsAnyRead() {
        return false;
    }
}
