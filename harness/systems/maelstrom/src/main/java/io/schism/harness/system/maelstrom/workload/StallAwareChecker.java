package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Stalls;

/**
 * Wraps a convergence checker to account for stalls: periods in which the harness itself did not run, so that nodes
 * could not exchange messages. A failure to converge becomes unknown if stalls took more than a quarter of the
 * {@link ConvergenceReads} timeout.
 */
record StallAwareChecker(Checker convergence) implements Checker {
    @Override
    public String name() {
        return convergence.name();
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        CheckResult result = convergence.check(history, budget);
        return result.verdict() == Verdict.INVALID && stalledBeforeFinalReads(history)
                ? CheckResult.unknown(
                        name(),
                        "the harness stalled while the nodes were converging, so this result is inconclusive: "
                                + result.reason())
                : result;
    }

    private static boolean stalledBeforeFinalReads(History history) {
        Stalls stalls = Stalls.in(history);
        return history.operations().stream()
                .filter(operation -> ConvergenceReads.FINAL.equals(operation.value()))
                .findFirst()
                .map(read -> stalls.nanosBetween(read.time() - ConvergenceReads.TIMEOUT_NANOS, read.time())
                        > ConvergenceReads.TIMEOUT_NANOS / 4)
                .orElse(false);
    }
}
