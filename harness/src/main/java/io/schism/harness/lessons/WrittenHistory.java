package io.schism.harness.lessons;

import io.schism.checkers.Budget;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.harness.lessons.Experiment.Outcome;
import io.schism.harness.lessons.Experiment.Written;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the history of a {@link Written} experiment for linearizability. */
final class WrittenHistory {
    private WrittenHistory() {}

    static LessonResult of(Written experiment) {
        List<Operation> operations = new ArrayList<>();
        for (String request : experiment.requests()) {
            String[] words = request.split("[ -]");
            int client = Integer.parseInt(words[0]);
            Long value = Long.valueOf(words[2]);
            boolean reads = words[1].equals("read");
            operations.add(operation(words[3], client, Operation.Type.INVOKE, words[1], reads ? null : value));
            operations.add(operation(words[4], client, Operation.Type.OK, words[1], value));
        }
        operations.sort(Comparator.comparingLong(Operation::time));
        List<Operation> numbered = new ArrayList<>();
        for (Operation operation : operations) {
            numbered.add(operation.withIndex(numbered.size()));
        }
        Verdict verdict = CheckerCatalog.named(
                        "register", CheckerOptions.ofDefaults().withInitial(0L))
                .check(History.of(numbered), Budget.ofDefaults())
                .verdict();
        return LessonResult.of(
                switch (verdict) {
                    case VALID -> Outcome.VALID;
                    case INVALID -> Outcome.INVALID;
                    case UNKNOWN -> Outcome.NOTHING;
                },
                List.of());
    }

    private static Operation operation(String time, int client, Operation.Type type, String f, @Nullable Long value) {
        return new Operation(0, Long.parseLong(time), client, type, f, null, value, null);
    }
}
