package io.schism.learn.internal.lessons;

import io.schism.checkers.Budget;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.learn.internal.lessons.Experiment.HandWritten;
import io.schism.learn.internal.lessons.Recordings.Recorded;
import io.schism.results.spi.cluster.Diagram;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.viewer.ViewerRecording;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks the history of a {@link HandWritten} experiment for linearizability, and draws it. */
final class WrittenHistory {
    /** The clients, as the questions name them. */
    private static final List<String> CLIENTS = List.of("Anna", "Ben", "Carla");

    /** The nanoseconds in one unit of a request's times. */
    private static final long TIME_UNIT = 100_000_000;

    private static final long NANOS_PER_MICRO = 1_000;

    private WrittenHistory() {}

    static Recorded of(HandWritten experiment) {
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
        int lastClient = numbered.stream().mapToInt(Operation::process).max().orElse(0);
        List<String> clients = CLIENTS.subList(0, lastClient + 1);
        RunInfo info = new RunInfo(
                "", "", "", clients, clients.size(), 0, Instant.EPOCH, null, null, List.of(), Map.of(), Map.of());
        RunRecord run = new RunRecord(info, history, List.of(), null, List.of(), List.of());
        Verdict verdict = CheckerCatalog.named(
                        "register", CheckerOptions.ofDefaults().withInitial(0L))
                .check(history, Budget.ofDefaults())
                .verdict();
        return new Recorded("", drawing(run, verdict == Verdict.INVALID), verdict, List.of(), List.of());
    }

    /** Labels every call. In a violation, the last one is the offending call. */
    private static ViewerRecording drawing(RunRecord run, boolean violation) {
        List<RecordedCall> calls = RecordedCall.of(run.history());
        List<List<Object>> encoded = new ArrayList<>();
        for (RecordedCall call : calls) {
            boolean offending = violation && encoded.size() == calls.size() - 1;
            encoded.add(List.of(
                    call.invocation().process(),
                    call.start() / NANOS_PER_MICRO,
                    call.end() / NANOS_PER_MICRO,
                    call.ending().ordinal(),
                    call.describe(),
                    (offending ? Diagram.Part.OFFENDING : Diagram.Part.EVIDENCE).ordinal(),
                    call.invocation().process()));
        }
        ViewerRecording whole = ViewerRecording.of(run, run.activity().end(), ViewerRecording.Trace.NONE, List.of());
        Diagram.Data timeline = whole.timeline();
        return whole.with(new Diagram.Data(
                timeline.end(),
                timeline.nodes(),
                timeline.partitions(),
                timeline.outcomes(),
                List.of(),
                encoded,
                List.of(),
                timeline.load(),
                null));
    }

    private static Operation operation(String time, int client, Operation.Type type, String f, @Nullable Long value) {
        return new Operation(0, Long.parseLong(time) * TIME_UNIT, client, type, f, null, value, null);
    }
}
