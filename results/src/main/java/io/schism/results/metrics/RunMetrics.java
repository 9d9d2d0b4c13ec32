package io.schism.results.metrics;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationKind;
import java.util.List;

/**
 * Operation counts and latencies of a history. Immutable.
 *
 * @param operations one entry per operation name; the last entry is the total of all reads and writes
 * @param reads the total of all reads
 * @param writes the total of all writes
 * @param bookkeeping the number of watch polls and other operations that are neither reads nor writes
 * @param span the nanoseconds from the first invocation to the last event; 0 without timestamps
 */
public record RunMetrics(
        List<OperationMetrics> operations,
        OperationMetrics reads,
        OperationMetrics writes,
        long bookkeeping,
        long span) {
    public RunMetrics {
        operations = List.copyOf(operations);
    }

    /** Computes the metrics of a history. */
    public static RunMetrics of(History history) {
        long first = Long.MAX_VALUE;
        long last = -1;
        for (Operation operation : history.operations()) {
            if (operation.ofClient() && operation.time() >= 0) {
                first = Math.min(first, operation.time());
                last = Math.max(last, operation.time());
            }
        }
        List<RecordedCall> calls = RecordedCall.of(history);
        return new RunMetrics(
                OperationMetrics.of(calls),
                OperationMetrics.of(OperationKind.READ, calls),
                OperationMetrics.of(OperationKind.WRITE, calls),
                OperationMetrics.of(OperationKind.BOOKKEEPING, calls).total(),
                last < 0 ? 0 : last - first);
    }

    /** Returns the combined metrics of all reads and writes. */
    public OperationMetrics all() {
        return operations.get(operations.size() - 1);
    }

    /** Returns the throughput: ok reads and writes per second. */
    public double okPerSecond() {
        return span == 0 ? 0 : all().ok() * 1e9 / span;
    }
}
