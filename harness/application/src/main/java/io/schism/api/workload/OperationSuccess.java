package io.schism.api.workload;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reports <em>unknown</em> unless each of the named operations succeeded at least once. An expected error is not a
 * success. Retains the last error of each operation.
 */
record OperationSuccess(List<String> operations) implements IncrementalChecker {

    @Override
    public String name() {
        return "operation-success";
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        Map<String, String> unsuccessful = new LinkedHashMap<>();
        operations.forEach(name -> unsuccessful.put(name, "no call completed"));
        return IncrementalCheck.decidedAtEnd(
                operation -> {
                    if (operation.ofClient() && operation.type() != Operation.Type.INVOKE) {
                        errorOf(operation)
                                .ifPresentOrElse(
                                        error -> unsuccessful.replace(operation.f(), "last error: " + error),
                                        () -> unsuccessful.remove(operation.f()));
                    }
                },
                () -> result(unsuccessful));
    }

    private static Optional<String> errorOf(Operation completion) {
        return completion.type() == Operation.Type.OK
                ? RecordedValues.field(completion.value(), RecordedValues.ERROR)
                : Optional.of(String.valueOf(completion.error()));
    }

    private CheckResult result(Map<String, String> unsuccessful) {
        if (unsuccessful.isEmpty()) {
            return CheckResult.valid(name(), "each operation succeeded at least once");
        }
        return CheckResult.unknown(
                name(),
                unsuccessful.entrySet().stream()
                        .map(operation -> operation.getKey() + " never succeeded (" + operation.getValue() + ")")
                        .collect(Collectors.joining("; ")));
    }
}
