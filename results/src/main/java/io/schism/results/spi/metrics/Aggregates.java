package io.schism.results.spi.metrics;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.checkers.spi.stats.UnexpectedErrors;
import io.schism.results.spi.run.Activity;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The aggregates from which reports describe a whole history. Their size does not depend on the number of client
 * operations. Times are in nanoseconds since the start of the run. Immutable.
 *
 * @param size the number of operations, counting invocations and completions separately
 * @param invocations the number of client invocations
 * @param end the time of the last operation
 * @param metrics the outcome counts and latencies
 * @param errors the errors by kind and node, most frequent first
 * @param unexpected the unexpected errors
 * @param series the calls over time
 * @param nemesis the operations of the nemesis
 * @param firstResponses for each node, the time of the first call that it served after each nemesis operation
 */
public record Aggregates(
        long size,
        long invocations,
        long end,
        RunMetrics metrics,
        List<ErrorMetrics> errors,
        UnexpectedErrors unexpected,
        TimeSeries series,
        List<Operation> nemesis,
        Map<String, List<Long>> firstResponses)
        implements Activity {
    /** Computes the aggregates of a history that is held in memory. */
    public static Aggregates of(History history, RunInfo info) {
        long end = 0;
        long charted = 0;
        List<RecordedCall> calls = RecordedCall.of(history);
        for (RecordedCall call : calls) {
            if (call.completion() != null && isCharted(call)) {
                end = Math.max(end, call.completion().time());
                charted++;
            }
        }
        Builder builder = new Builder(info, TimeSeries.interval(end, charted));
        history.operations().forEach(builder);
        return builder.build();
    }

    /** Returns a builder for a history whose length is not known yet. */
    public static Builder builder(RunInfo info) {
        return new Builder(info, TimeUnit.MILLISECONDS.toNanos(250));
    }

    /** Returns the aggregates of a run, and computes them from its history unless they were recorded. */
    public static Aggregates of(RunRecord run) {
        return run.activity() instanceof Aggregates recorded ? recorded : of(run.history(), run.info());
    }

    @Override
    public long ok() {
        return metrics.all().ok();
    }

    private static boolean isCharted(RecordedCall call) {
        return call.latency() >= 0 && !OperationKind.isBookkeeping(call.invocation());
    }

    /** Consumes a well-formed history, one operation at a time. Thread-safe. */
    public static final class Builder implements Consumer<Operation> {
        private final RunInfo info;
        private final PendingInvocations pending = new PendingInvocations();
        private final RunMetrics.Builder metrics = new RunMetrics.Builder();
        private final ErrorMetrics.Builder errors;
        private final UnexpectedErrors.Collector unexpected = new UnexpectedErrors.Collector();
        private final TimeSeries.Builder series;
        private final List<Operation> nemesis = new ArrayList<>();
        private final Map<String, List<Long>> firstResponses = new HashMap<>();
        /** The nodes that have served a call since the last nemesis operation. */
        private final Set<String> responded = new HashSet<>();

        private long size;
        private long invocations;
        private long end;

        private Builder(RunInfo info, long interval) {
            this.info = info;
            this.errors = new ErrorMetrics.Builder(info);
            this.series = new TimeSeries.Builder(info, interval);
        }

        @Override
        public synchronized void accept(Operation operation) {
            size++;
            end = Math.max(end, operation.time());
            if (!operation.ofClient()) {
                nemesis.add(operation);
                responded.clear();
            } else if (operation.type() == Operation.Type.INVOKE) {
                invocations++;
                metrics.invoked(operation);
                pending.add(operation);
            } else {
                unexpected.accept(operation);
                Operation invocation = pending.complete(operation);
                if (invocation != null && !operation.unsupported()) {
                    add(new RecordedCall(invocation, operation));
                }
            }
        }

        private void add(RecordedCall call) {
            metrics.add(call);
            errors.add(call);
            Operation completion = call.completion();
            if (completion != null && isCharted(call)) {
                series.add(call, completion.time());
                String node = info.nodeOf(completion.process());
                if (call.served() && responded.add(node)) {
                    firstResponses
                            .computeIfAbsent(node, none -> new ArrayList<>())
                            .add(completion.time());
                }
            }
        }

        /**
         * Returns the nemesis operations so far, followed by one that marks the time of the last operation, where
         * unhealed faults end.
         */
        public synchronized History nemesisHistory() {
            List<Operation> operations = new ArrayList<>(nemesis);
            operations.add(new Operation(size, end, Operation.NEMESIS, Operation.Type.INFO, "end", null, null, null));
            return History.of(operations);
        }

        /** Returns the number of client invocations so far. */
        public synchronized long invocations() {
            return invocations;
        }

        /** Ends the history. Calls that are still pending count as indeterminate. */
        public synchronized Aggregates build() {
            pending.remaining().forEach(invocation -> add(new RecordedCall(invocation, null)));
            pending.clear();
            Map<String, List<Long>> responses = new HashMap<>();
            firstResponses.forEach((node, times) -> responses.put(node, List.copyOf(times)));
            return new Aggregates(
                    size,
                    invocations,
                    end,
                    metrics.build(),
                    errors.build(),
                    unexpected.result(),
                    series.build(),
                    List.copyOf(nemesis),
                    Map.copyOf(responses));
        }
    }
}
