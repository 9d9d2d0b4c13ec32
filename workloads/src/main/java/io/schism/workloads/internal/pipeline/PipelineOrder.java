package io.schism.workloads.internal.pipeline;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Checks that pipelined appends are applied at most once and, if all were acknowledged, completely and in order.
 *
 * <p>Operations: {@code append} with the value n sends the elements 0 to n - 1 to a key that no other operation writes,
 * and {@code read} returns the key's list. Anomalies: {@code duplicate-write}, {@code reordered-writes},
 * {@code lost-write} and {@code unexpected-element}, each reported once per key. Incremental; retains the append of
 * each key.
 */
public final class PipelineOrder implements IncrementalChecker {
    public static final String APPEND = "append";
    public static final String READ = "read";

    private static final String NAME = "pipeline-order";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget);
    }

    private static final class Check extends PairedCheck {
        private final Map<Object, OperationPair> appends = new HashMap<>();
        private final Set<String> reported = new HashSet<>();
        private long reads;
        private long completeReads;

        Check(Budget budget) {
            super(new ViolationCollector(NAME, budget));
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            findings.unsupported(call, Set.of(APPEND, READ));
            if (operation.f().equals(APPEND) && operation.type() == Operation.Type.INVOKE) {
                if (!(operation.value() instanceof Long) || appends.putIfAbsent(operation.key(), call) != null) {
                    findings.undecidable(operation, "must append a number of elements to a new key");
                }
            } else if (operation.f().equals(READ) && operation.type() == Operation.Type.OK) {
                check(call, operation.value() instanceof List<?> list ? list : List.of());
            }
        }

        private void check(OperationPair read, List<?> list) {
            reads++;
            OperationPair append = appends.get(read.invocation().key());
            long sent = append != null
                            && append.outcome() != Operation.Type.FAIL
                            && append.invocation().value() instanceof Long count
                    ? count
                    : 0;
            // An indeterminate append may have gaps, and its failed elements may be applied at any time.
            boolean acknowledged = append != null
                    && append.outcome() == Operation.Type.OK
                    && append.response().index() < read.invocation().index();
            OperationPair write = append == null ? read : append;
            Set<Long> seen = new HashSet<>();
            long highest = -1;
            for (Object value : list) {
                if (!(value instanceof Long element) || element < 0 || element >= sent) {
                    report(
                            Anomaly.of("unexpected-element"),
                            "Unexpected element",
                            value + ", which was never sent",
                            write,
                            read);
                } else if (!seen.add(element)) {
                    report(
                            Anomaly.of("duplicate-write"),
                            "Write applied twice",
                            element + " twice; it was sent once",
                            write,
                            read);
                } else if (acknowledged && element < highest) {
                    String order = highest + " before " + element + "; both were acknowledged, and " + element
                            + " was sent first";
                    report(Anomaly.of("reordered-writes"), "Writes reordered", order, write, read);
                } else {
                    highest = element;
                }
            }
            if (acknowledged) {
                completeReads++;
                LongStream.range(0, sent)
                        .filter(element -> !seen.contains(element))
                        .findFirst()
                        .ifPresent(lost -> report(
                                Anomaly.LOST_WRITE,
                                "Lost write",
                                "no " + lost + ", which was acknowledged",
                                write,
                                read));
            }
        }

        private void report(Anomaly anomaly, String title, String content, OperationPair append, OperationPair read) {
            Operation response = read.response();
            if (reported.add(anomaly + " " + response.key())) {
                List<Operation> operations = new ArrayList<>(append.operations());
                operations.addAll(read.operations());

                findings.add(
                        anomaly,
                        title + ": " + OperationLabel.of(response) + " returned a list with " + content,
                        operations.stream().distinct().toList(),
                        Map.of());
            }
        }

        @Override
        protected CheckResult result() {
            record Details(long reads, long completeReads) {}
            findings.guarantee("at-most-once").checked(reads);
            findings.guarantee("pipeline-order").checked(completeReads);
            return findings.result(
                    new Details(reads, completeReads),
                    completeReads == 0 ? "no list was read after its appends were acknowledged" : null,
                    Formats.count(completeReads, "read") + " returned each acknowledged append once and in order");
        }
    }
}
