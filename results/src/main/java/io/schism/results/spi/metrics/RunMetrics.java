package io.schism.results.spi.metrics;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.results.spi.metrics.OperationMetrics.Count;
import io.schism.results.spi.run.RecordedCall;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
        Builder builder = new Builder();
        for (RecordedCall call : RecordedCall.of(history)) {
            builder.invoked(call.invocation());
            builder.add(call);
        }
        return builder.build();
    }

    /** Returns the combined metrics of all reads and writes. */
    public OperationMetrics all() {
        return operations.getLast();
    }

    /** Returns the throughput: ok reads and writes per second. */
    public double okPerSecond() {
        return span == 0 ? 0 : all().ok() * 1e9 / span;
    }

    /** Counts calls as they complete. Not thread-safe. */
    static final class Builder {
        private final Map<String, Count> byName = new LinkedHashMap<>();
        private final Count all = new Count();
        private final Count reads = new Count();
        private final Count writes = new Count();
        private long bookkeeping;
        private long first = Long.MAX_VALUE;
        private long last = -1;

        /** Notes an invocation, so that operations are listed in order of appearance. */
        void invoked(Operation invocation) {
            byName.computeIfAbsent(invocation.f(), f -> new Count());
            extendSpan(invocation);
        }

        void add(RecordedCall call) {
            byName.computeIfAbsent(call.invocation().f(), f -> new Count()).add(call);
            OperationKind kind = call.kind();
            if (kind == OperationKind.BOOKKEEPING) {
                bookkeeping++;
            } else {
                all.add(call);
                (kind == OperationKind.READ ? reads : writes).add(call);
            }
            if (call.completion() != null) {
                extendSpan(call.completion());
            }
        }

        private void extendSpan(Operation operation) {
            if (operation.time() >= 0) {
                first = Math.min(first, operation.time());
                last = Math.max(last, operation.time());
            }
        }

        RunMetrics build() {
            List<OperationMetrics> operations = new ArrayList<>();
            byName.forEach((f, count) -> operations.add(count.metrics(f)));
            OperationMetrics total = all.metrics("all reads and writes");
            // The total is omitted if it would repeat the only entry.
            if (operations.size() != 1 || total.total() == 0) {
                operations.add(total);
            }
            return new RunMetrics(
                    operations,
                    reads.metrics(OperationKind.READ.id()),
                    writes.metrics(OperationKind.WRITE.id()),
                    bookkeeping,
                    last < 0 ? 0 : last - first);
        }
    }
}
