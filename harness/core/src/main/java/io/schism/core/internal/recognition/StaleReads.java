package io.schism.core.internal.recognition;

import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.results.spi.run.FirstLoss;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The successful reads of a history that a known bug can make stale. Immutable. */
final class StaleReads {
    private final History history;

    /** Maps each affected read to the earliest time whose state it may return. */
    private final Map<RecordedCall, Long> affected = new LinkedHashMap<>();

    private final boolean anyBounded;

    /** No bug explains a read that ends after a node of the run has lost its data. */
    StaleReads(RunRecord run, History history, ToLongFunction<RecordedCall> oldestState) {
        this.history = history;
        FirstLoss loss = FirstLoss.of(run);
        List<RecordedCall> reads = RecordedCall.of(history).stream()
                .filter(StaleReads::onlyRead)
                .sorted(Comparator.comparingLong(call -> response(call).index()))
                .toList();
        for (RecordedCall read : reads) {
            long since = oldestState.applyAsLong(read);
            if (since < read.invocation().time()) {
                affected.put(read, since);
            }
        }
        anyBounded = affected.values().stream().filter(since -> since <= 0).count() < reads.size();
        affected.keySet().removeIf(read -> loss.mayPrecede(OptionalLong.of(read.end())));
    }

    /** Returns whether a node served the call by reading alone. */
    private static boolean onlyRead(RecordedCall call) {
        return call.served()
                && switch (call.invocation().f()) {
                    case "dequeue" ->
                        call.outcome() == Operation.Type.OK && response(call).value() == null;

                    default -> call.kind() == OperationKind.READ;
                };
    }

    /** Reads that claim the same. If the first to complete is legal, so are the others. */
    private record Claim(
            @Nullable Object key,
            String f,
            @Nullable Object request,
            Operation.Type outcome,
            @Nullable Object value,
            long since) {}

    /** Returns whether the history has a read that may not be arbitrarily stale, and so can show a loss. */
    boolean anyBounded() {
        return anyBounded;
    }

    /**
     * Returns the history in which each affected read is invoked as early as the bug allows, by a process of its own.
     * Such a read may be stale, but must still return a state that the system had.
     */
    History backdated() {
        List<Operation> operations = new ArrayList<>(without(read -> true).operations());
        List<Operation> invocations = new ArrayList<>();
        int process =
                history.operations().stream().mapToInt(Operation::process).max().orElse(0);
        Set<Claim> claims = new HashSet<>();
        for (Map.Entry<RecordedCall, Long> read : affected.entrySet()) {
            Operation response = response(read.getKey());
            if (claims.add(new Claim(
                    response.key(),
                    response.f(),
                    read.getKey().invocation().value(),
                    response.type(),
                    response.value(),
                    read.getValue()))) {
                process++;
                invocations.add(read.getKey().invocation().withProcess(process).withTime(read.getValue()));
                operations.add(response.withProcess(process));
            }
        }
        operations.sort(Comparator.comparingLong(Operation::index));
        invocations.sort(Comparator.comparingLong(Operation::time));
        List<Operation> merged = new ArrayList<>();
        int next = 0;
        for (Operation operation : operations) {
            while (next < invocations.size() && invocations.get(next).time() <= operation.time()) {
                merged.add(invocations.get(next++).withIndex(merged.size()));
            }
            merged.add(operation.withIndex(merged.size()));
        }
        return History.of(merged);
    }

    /**
     * Returns the recorded history without the affected reads, except one at which the {@link #backdated} history
     * failed. Its violation is the one that the bug does not explain, with the recorded times and processes.
     */
    History keeping(CheckResult backdated) {
        long failed = backdated.firstViolationTime().orElse(-1);
        return without(read -> response(read).time() != failed);
    }

    private History without(Predicate<RecordedCall> removed) {
        Set<Long> indices =
                RecordedCall.indices(affected.keySet().stream().filter(removed).toList());
        return History.of(history.operations().stream()
                .filter(operation -> !indices.contains(operation.index()))
                .toList());
    }

    private static Operation response(RecordedCall read) {
        return Objects.requireNonNull(read.completion());
    }
}
