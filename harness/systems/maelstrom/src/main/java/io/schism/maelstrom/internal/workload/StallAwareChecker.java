package io.schism.maelstrom.internal.workload;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Wraps a convergence checker to account for stalls: periods in which the harness itself did not run, so that nodes
 * could not exchange messages. A failure to converge becomes unknown if stalls took more than a quarter of the
 * {@link ConvergenceReads} timeout. Anomalies that no delay explains, such as an element that was never added, stand.
 */
record StallAwareChecker(Checker convergence) implements Checker {
    private static final ExemptionRule STALLED =
            new ExemptionRule("stalled-convergence", "the harness stalled while the nodes were converging");

    /** The anomalies that late messages can cause. */
    private static final Set<Anomaly> DELAYS =
            Set.of(Anomaly.of("missing"), Anomaly.LOST_ELEMENT, Anomaly.STALE_ELEMENT, Anomaly.of("wrong-sum"));

    @Override
    public String name() {
        return convergence.name();
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        CheckResult result = convergence.check(history, budget);
        if (result.evidence().stream().noneMatch(violation -> DELAYS.contains(violation.anomaly()))) {
            return result;
        }
        return stallBeforeFinalReads(history)
                .map(stall -> excuseDelays(result, stall))
                .orElse(result);
    }

    private CheckResult excuseDelays(CheckResult result, Exemption stall) {
        ViolationCollector remaining = new ViolationCollector(name());
        result.evidence().stream()
                .filter(violation -> !DELAYS.contains(violation.anomaly()))
                .forEach(violation -> remaining.add(
                        violation.anomaly(), violation.message(), violation.operations(), violation.details()));
        result.guarantees()
                .forEach(guarantee -> remaining.guarantee(guarantee.id()).excuse(stall, guarantee.checked()));
        remaining.unchecked(STALLED.description() + ", so this result is inconclusive: " + result.reason());
        return remaining.result(Map.of(), null, "");
    }

    private static Optional<Exemption> stallBeforeFinalReads(History history) {
        FaultTimeline faults = FaultTimeline.of(history);
        return history.operations().stream()
                .filter(operation -> ConvergenceReads.FINAL.equals(operation.value()))
                .findFirst()
                .map(read -> STALLED.between(read.time() - ConvergenceReads.TIMEOUT_NANOS, read.time()))
                .filter(wait -> faults.nanosDuring(FaultPeriod::stallsHarness, wait.from(), wait.to())
                        > ConvergenceReads.TIMEOUT_NANOS / 4);
    }
}
