package io.schism.learn.internal.lessons;

import io.schism.checkers.Budget;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Experiment.HandWritten;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks the history of a {@link HandWritten} experiment for linearizability. */
final class WrittenHistory {
    /** The clients, as the questions name them. */
    private static final List<String> CLIENTS = List.of("Anna", "Ben", "Carla");

    /** The nanoseconds in one unit of a request's times. */
    private static final long TIME_UNIT = 100_000_000;

    private WrittenHistory() {}

    static LessonResult of(HandWritten experiment) {
        List<Operation> operations = new ArrayList<>();
        for (String request : experiment.requests()) {
            String[] tokens = request.split("[ -]");
            int client = Integer.parseInt(tokens[0]);
            Long value = Long.valueOf(tokens[2]);
            boolean isRead = tokens[1].equals("read");
            operations.add(operation(tokens[3], client, Operation.Type.INVOKE, tokens[1], isRead ? null : value));
            operations.add(operation(tokens[4], client, Operation.Type.OK, tokens[1], value));
        }
        operations.sort(Comparator.comparingLong(Operation::time));
        List<Operation> numbered = new ArrayList<>();
        for (Operation operation : operations) {
            numbered.add(operation.withIndex(numbered.size()));
        }
        History history = History.of(numbered);
        List<String> clients = CLIENTS.subList(0, experiment.requests().size());
        RunInfo info = new RunInfo(
                "", "", "", clients, clients.size(), 0, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
        RunRecord run = new RunRecord(info, history, List.of(), null, List.of(), List.of());
        Verdict verdict = CheckerCatalog.named(
                        "register", CheckerOptions.ofDefaults().withInitial(0L))
                .check(history, Budget.ofDefaults())
                .verdict();
        return LessonResult.of(
                switch (verdict) {
                    case VALID -> ExperimentOutcome.VALID;
                    case INVALID -> ExperimentOutcome.INVALID;
                    case UNKNOWN -> ExperimentOutcome.INCONCLUSIVE;
                },
                List.of(),
                Illustration.of(run, RecordedCall.of(history), verdict == Verdict.INVALID));
    }

    private static Operation operation(String time, int client, Operation.Type type, String f, @Nullable Long value) {
        return new Operation(0, Long.parseLong(time) * TIME_UNIT, client, type, f, null, value, null);
    }
}
