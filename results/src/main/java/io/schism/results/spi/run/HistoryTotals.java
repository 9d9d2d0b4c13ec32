package io.schism.results.spi.run;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import java.util.List;

/** The totals of a history that is held in memory. Immutable. */
record HistoryTotals(long size, long invocations, long ok, long end, List<Operation> nemesis) implements Activity {
    static HistoryTotals of(History history) {
        List<RecordedCall> calls = RecordedCall.of(history);
        long ok = calls.stream()
                .filter(call -> call.outcome() == Operation.Type.OK && call.kind() != OperationKind.BOOKKEEPING)
                .count();
        long end = history.operations().stream().mapToLong(Operation::time).reduce(0, Math::max);
        List<Operation> nemesis = history.operations().stream()
                .filter(operation -> !operation.ofClient())
                .toList();
        return new HistoryTotals(history.size(), calls.size(), ok, end, nemesis);
    }
}
