package io.schism.checkers.ids;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.OperationLabel;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that generated IDs are unique.
 *
 * <p>Operations: {@code generate} is invoked with null and returns a non-null ID. Failed and indeterminate operations
 * are ignored, because no client received their ID. If operations have keys, IDs must be unique per key.
 *
 * <p>Anomaly: {@code duplicate-id}. Runs in one pass and ignores the budget.
 */
public final class UniqueIds implements Checker {
    private static final String NAME = "unique-ids";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME);
        Map<KeyedId, Operation> first = new HashMap<>();
        long invoked = 0;
        long acknowledged = 0;
        for (Operation operation : history.operations()) {
            if (!operation.ofClient() || !operation.f().equals("generate")) {
                continue;
            }
            if (operation.type() == Operation.Type.INVOKE) {
                invoked++;
            }
            if (operation.type() != Operation.Type.OK) {
                continue;
            }
            acknowledged++;
            Object id = operation.value();
            if (id == null) {
                findings.malformed(operation, "the value is missing; record the generated ID");
                continue;
            }
            Operation before = first.putIfAbsent(new KeyedId(operation.key(), id), operation);
            if (before != null) {
                findings.add(
                        "duplicate-id",
                        "Duplicate ID: " + OperationLabel.of(operation) + " returned " + Literal.of(id) + ", which "
                                + OperationLabel.of(before) + " had already returned",
                        List.of(before, operation),
                        Map.of("id", id));
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("attempted", invoked);
        details.put("acknowledged", acknowledged);
        details.put("distinct", (long) first.size());
        return findings.result(
                details,
                acknowledged == 0 ? "no ID was generated" : null,
                "no duplicates in " + Formats.count(acknowledged, "generated ID")
                        + (first.keySet().stream().anyMatch(owner -> owner.key() != null) ? ", checked per key" : ""));
    }

    private record KeyedId(@Nullable Object key, Object id) {}
}
