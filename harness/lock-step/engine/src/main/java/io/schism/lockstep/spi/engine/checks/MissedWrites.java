package io.schism.lockstep.spi.engine.checks;

import static io.schism.lockstep.spi.engine.checks.ListAccess.elements;
import static io.schism.lockstep.spi.engine.checks.ListAccess.isRead;

import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.DetailMap;
import io.schism.checkers.spi.check.Harm;
import io.schism.checkers.spi.txn.IsolationDetails;
import java.util.List;
import java.util.Optional;

/**
 * Describes the cycles in the history of an episode as the stale reads or lost writes that they amount to. The wording
 * becomes part of the result, so that every output has it. Anomalies and steps stay the same.
 */
record MissedWrites(History history) {
    /** Returns the result with its cycles reworded, and the worst violation first. */
    CheckResult describe(CheckResult result) {
        List<Evidence> evidence =
                Harm.worstFirst(result.evidence().stream().map(this::describe).toList());
        return evidence.isEmpty()
                ? result
                : result.withEvidence(evidence).withReason(evidence.get(0).message());
    }

    private Evidence describe(Evidence violation) {
        Optional<List<String>> cycle =
                violation.details(IsolationDetails.Conflict.class).flatMap(IsolationDetails.Conflict::steps);
        List<Operation> completed = violation.operations().stream()
                .filter(operation -> cycle.isPresent() && operation.type() == Operation.Type.OK)
                .toList();
        for (Operation read : completed) {
            for (Operation earlier : completed) {
                if (isRead(read)
                        && earlier.index() < history.pairOf((int) read.index())
                        && !elements(read).containsAll(elements(earlier))) {
                    return missed(violation, read, earlier);
                }
            }
        }
        return violation;
    }

    /** The write is lost if the list has continued without it: the read has a write that was invoked afterwards. */
    private Evidence missed(Evidence cycle, Operation read, Operation earlier) {
        boolean lost = history.operations().stream()
                .filter(write -> write.type() == Operation.Type.INVOKE && !isRead(write))
                .anyMatch(write ->
                        write.index() > earlier.index() && elements(read).containsAll(elements(write)));
        String label = (lost ? Anomaly.LOST_WRITE : Anomaly.STALE_READ).label();
        String message = "%s: %s returned the writes %s %s, but %s had %s %s."
                .formatted(
                        label,
                        read.node(),
                        elements(read),
                        TimeFormat.STEPS.when(read.time()),
                        earlier.node(),
                        isRead(earlier)
                                ? "returned " + elements(earlier)
                                : "acknowledged write " + elements(earlier).get(0),
                        TimeFormat.STEPS.when(earlier.time()));
        DetailMap details = DetailMap.from(cycle.details()).with(new Evidence.Label(label));
        return new Evidence(
                cycle.anomaly(), message, cycle.explanation(), cycle.operations(), details, cycle.drawing());
    }
}
