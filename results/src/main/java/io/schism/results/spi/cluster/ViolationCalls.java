package io.schism.results.spi.cluster;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Linearizable;
import io.schism.results.internal.timeline.EvidenceCalls;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A violation that a checker found, with the calls involved.
 *
 * @param evidence what the checker reported
 * @param calls the calls involved, in invocation order
 * @param offending the offending call, whose response is inconsistent with the others
 */
public record ViolationCalls(Evidence evidence, List<RecordedCall> calls, RecordedCall offending) {
    public Anomaly anomaly() {
        return evidence.anomaly();
    }

    public Evidence.Subject subject() {
        return evidence.subject();
    }

    /** Returns the first violation that involves any calls, which is the one that reports draw. */
    public static Optional<ViolationCalls> of(RunRecord run) {
        return Stream.ofNullable(run.result())
                .flatMap(ViolationCalls::evidence)
                .flatMap(evidence -> of(evidence, run).stream())
                .findFirst();
    }

    private static Stream<Evidence> evidence(CheckResult result) {
        return result.verdict() != Verdict.INVALID
                ? Stream.empty()
                : Stream.concat(
                        result.evidence().stream(), result.parts().stream().flatMap(ViolationCalls::evidence));
    }

    static Optional<ViolationCalls> of(Evidence evidence, RunRecord run) {
        List<RecordedCall> calls = EvidenceCalls.core(
                RecordedCall.of(evidence.operations(), run.history()), EvidenceCalls.transactions(evidence));
        return calls.isEmpty()
                ? Optional.empty()
                : Optional.of(new ViolationCalls(evidence, calls, EvidenceCalls.offending(calls, evidence)));
    }

    /** Returns whether the offending call read a state that was overwritten before the call was invoked. */
    public boolean isStaleRead() {
        if (anomaly().equals(Anomaly.STALE_READ) || anomaly().equals(Anomaly.STALE_ELEMENT)) {
            return true;
        }
        if (EvidenceCalls.staleReader(evidence).isPresent()) {
            return offending.invocation().value() instanceof List<?> request
                    && request.stream().allMatch(step -> step instanceof List<?> parts && "r".equals(parts.get(0)));
        }
        Linearizable.Proof proof = evidence.details(Linearizable.Proof.class).orElse(null);
        if (!Set.of("read", "get").contains(offending.invocation().f())) {
            return false;
        }
        if (proof == null) {
            // The evidence for a long key can be an excerpt, whose label says that the value had been replaced.
            return anomaly().equals(Anomaly.NONLINEARIZABLE)
                    && (evidence.label().equals(Anomaly.STALE_READ.label())
                            || evidence.label().equals(Anomaly.LOST_WRITE.label()));
        }
        if (proof.replacedBy().isPresent()) {
            return true;
        }
        List<Linearizable.Step> steps =
                proof.paths().isEmpty() ? List.of() : proof.paths().get(0);
        if (offending.completion() == null || steps.isEmpty()) {
            return false;
        }
        Set<@Nullable Object> older = new LinkedHashSet<>();
        older.add(proof.initial());
        steps.subList(0, steps.size() - 1).forEach(step -> older.add(step.state()));
        return older.contains(offending.completion().value());
    }

    /**
     * Returns the last write that was acknowledged before the offending call began but is missing from that call's
     * response.
     */
    public Optional<RecordedCall> newestWrite() {
        return calls.stream()
                .filter(call -> call.outcome() == Operation.Type.OK && call.end() <= offending.start())
                .filter(call -> Set.of("add", "write", "cas", "put", "delete", "txn")
                        .contains(call.invocation().f()))
                .filter(call -> call.revision() == 0 || call.revision() > offending.revision())
                .max(Comparator.comparingLong(RecordedCall::end));
    }
}
