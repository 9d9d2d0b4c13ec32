package io.schism.api.bugs;

import io.schism.results.Cause;
import io.schism.results.RecordedCall;
import io.schism.results.RunRecord;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The way a known bug appears in a run. A violation {@linkplain #resembles resembles} the bug if it has the same
 * general cause. Other bugs share that cause, so a symptom can also require {@linkplain #missingEvidence evidence} of
 * the bug's specific mechanism. Symptoms read the history, the faults, the nodes' Raft roles and log events, and the
 * checkers' evidence details, never the text of a message. Implementations must be stateless.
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
        return Optional.of("that bug does not explain the run's " + violation.anomaly() + " violation");
    }

    /**
     * Returns, for a successful read, the earliest time whose state this bug lets it return, in nanoseconds since the
     * start of the run. By default that is its invocation, so no read may be stale. The history must be linearizable
     * once every read is invoked at that time.
     */
    default ToLongFunction<RecordedCall> oldestState(RunRecord run) {
        return read -> read.start();
    }

    /**
     * Returns whether {@link #oldestState} alone identifies the bug, as it does for a setting that permits stale
     * reads. It then explains the violations of any checker that disappear when reads are invoked that early, and no
     * others. False by default.
     */
    default boolean allowsAnyRead() {
        return false;
    }

    /**
     * Returns the calls that a member served from state that this bug had corrupted; empty if the run shows no such
     * corruption, which is the default. The bug explains the violations of any checker that disappear when the outcomes
     * of these calls are indeterminate. A real-time run with such a violation is at best unknown.
     */
    default Optional<Predicate<RecordedCall>> corruptedCalls(RunRecord run) {
        return Optional.empty();
    }
}
