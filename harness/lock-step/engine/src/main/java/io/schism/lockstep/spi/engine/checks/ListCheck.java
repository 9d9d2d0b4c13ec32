package io.schism.lockstep.spi.engine.checks;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.txn.IsolationOptions;
import io.schism.checkers.txn.ListAppend;
import io.schism.lockstep.spi.engine.cluster.SteppedClients;
import java.util.List;

/** Checks the writes and reads of the list. */
public final class ListCheck {
    /**
     * Checks a history of the list. A search for a linearization would not cope with its many indeterminate writes.
     * It forbids the anomalies of strict serializability by name: under the model, a later lost write would replace the
     * cycle of an earlier stale read, and builds are compared by the anomaly and the step of each violation.
     */
    public static final Checker CHECKER = new ListAppend(IsolationOptions.builder()
            .consistencyModels()
            .anomalies("G1-realtime", "G2-realtime", "internal", "duplicate-elements", "cyclic-versions")
            .build());

    private static final String REPLICAS = "replica-consistency";

    private ListCheck() {}

    /** Returns whether a linearizable read has succeeded, and a write is known to have been applied. */
    public static boolean isCheckable(History history) {
        List<Operation> succeeded = history.operations().stream()
                .filter(operation -> operation.type() == Operation.Type.OK)
                .toList();
        return succeeded.stream().anyMatch(ListAccess::isRead)
                && succeeded.stream()
                        .anyMatch(operation -> !ListAccess.elements(operation).isEmpty());
    }

    /** Returns the result of checking the history. */
    public static CheckResult consistency(SteppedClients clients, FactFinder facts) {
        History history = clients.history();
        CheckResult result = facts.withReadFacts(check(history), history, ListAccess::isRead, ListCheck::check);
        return facts.withRepeatedElements(result, history, clients.elementsByCall(), ListCheck::check);
    }

    private static CheckResult check(History history) {
        if (!isCheckable(history)) {
            return CheckResult.valid(CHECKER.name(), "there is no read and write to compare");
        }
        return new MissedWrites(history)
                .describe(CombinedChecker.checkSafely(
                        CHECKER, history, Budget.ofDefaults().withThreads(1)));
    }

    /** Returns the result of comparing all reads, including the local ones. */
    public static CheckResult replicas(SteppedClients clients) {
        return clients.divergence()
                .map(found -> EpisodeViolations.invalid(REPLICAS, List.of(found)))
                .orElseGet(() ->
                        CheckResult.valid(REPLICAS, clients.comparisons() + " reads agree on the order of writes"));
    }
}
