package io.schism.checkers.counter;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.OperationLabel;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each read of a counter is within bounds: at least the sum of the adds acknowledged before its invocation,
 * and at most the sum of the adds invoked before its completion. Earlier reads also bound later ones.
 *
 * <p>Operations: {@code add} is invoked with an integer, or null for 1. {@code read} returns an integer, or null for 0
 * (an unset counter). Each key is a separate counter. An {@code ok} add may apply from its invocation and must apply by
 * its completion. An {@code info} add may apply at any time after its invocation, and a {@code fail} never applies. A
 * negative add widens the bounds downward.
 *
 * <p>Anomaly: {@code out-of-bounds}. Runs in one pass and ignores the budget. The bounds are necessary but not
 * sufficient for linearizability; use {@code --model counter} to check that.
 */
public final class CounterBounds implements Checker {
    private static final String NAME = "counter";
    private static final Set<String> OPERATIONS = Set.of("add", "read");

    private final long initial;

    /**
     * Creates a checker.
     *
     * @param initial the initial value of every counter
     */
    public CounterBounds(long initial) {
        this.initial = initial;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME);
        Map<@Nullable Object, Sums> counters = new HashMap<>();
        long reads = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            findings.unsupported(history, i, OPERATIONS);
            if (!operation.ofClient()) {
                continue;
            }
            Sums counter = counters.computeIfAbsent(operation.key(), key -> new Sums(initial));
            if (operation.f().equals("add")) {
                add(history, i, counter, findings);
            }
            if (operation.f().equals("read")) {
                reads += read(history, i, counter, findings) ? 1 : 0;
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("reads", reads);
        details.put("outOfBounds", findings.count("out-of-bounds"));
        return findings.result(
                details,
                reads == 0 ? "no read of the counter succeeded" : null,
                Formats.count(reads, "read") + " stayed within bounds");
    }

    private static void add(History history, int index, Sums counter, ViolationCollector findings) {
        Operation operation = history.get(index);
        int pair = history.pairOf(index);
        boolean invocation = operation.type() == Operation.Type.INVOKE;
        if (pair != History.NONE
                && (operation.type() == Operation.Type.FAIL || history.get(pair).type() == Operation.Type.FAIL)) {
            return;
        }
        Object argument = (invocation ? operation : history.get(pair)).value();
        if (argument != null && !(argument instanceof Long)) {
            findings.undecidable(operation, "an add requires an integer, or null for 1");
            return;
        }
        long amount = argument instanceof Long number ? number : 1;
        if (invocation) {
            counter.invokedIncrements += Math.max(amount, 0);
            counter.invokedDecrements += Math.min(amount, 0);
        }
        if (operation.type() == Operation.Type.OK) {
            counter.acknowledgedIncrements += Math.max(amount, 0);
            counter.acknowledgedDecrements += Math.min(amount, 0);
        }
    }

    private static boolean read(History history, int index, Sums counter, ViolationCollector findings) {
        Operation operation = history.get(index);
        if (operation.type() == Operation.Type.INVOKE) {
            counter.readInvoked(operation.process());
            return false;
        }
        Sums.ReadStart start = counter.readCompleted(operation.process());
        if (operation.type() != Operation.Type.OK) {
            return false;
        }
        if (operation.value() != null && !(operation.value() instanceof Long)) {
            findings.malformed(operation, "a counter read must return an integer");
            return false;
        }
        long value = operation.value() instanceof Long number ? number : 0;
        Bound lower = start.lower().plus(counter.invokedDecrements);
        Bound upper = start.upper().plus(counter.invokedIncrements);
        if (value >= lower.value() && value <= upper.value()) {
            counter.recordRead(value, index, start);
            return true;
        }
        boolean tooLow = value < lower.value();
        Bound violatedBound = tooLow ? lower : upper;
        List<Operation> operations = new ArrayList<>(List.of(history.get(history.pairOf(index)), operation));
        if (violatedBound.read() != History.NONE) {
            operations.add(history.get(history.pairOf(violatedBound.read())));
            operations.add(history.get(violatedBound.read()));
        }
        findings.add(
                "out-of-bounds",
                "Counter out of bounds: " + OperationLabel.of(operation) + " returned " + operation.value()
                        + ", expected "
                        + (tooLow ? "at least " : "at most ") + violatedBound.value()
                        + (violatedBound.read() == History.NONE
                                ? ""
                                : " given the earlier " + OperationLabel.of(history.get(violatedBound.read()))),
                operations,
                Map.of("value", value, "lower", lower.value(), "upper", upper.value()));
        return true;
    }

    /**
     * A bound on the counter. {@code read} is the history index of the earlier read that implies it, or
     * {@link History#NONE} if it follows from the adds alone.
     */
    private record Bound(long value, int read) {
        Bound plus(long more) {
            return new Bound(value + more, read);
        }
    }

    /** The running sums for one counter, with increments and decrements kept separately. */
    private static final class Sums {
        private final long initial;
        private final Map<Integer, ReadStart> pendingReads = new HashMap<>();
        /** The sum of the increments that may have been applied. */
        private long invokedIncrements;

        private long invokedDecrements;
        /** The sum of the acknowledged increments. */
        private long acknowledgedIncrements;

        private long acknowledgedDecrements;
        /**
         * The highest lower bound on the counter that a completed read implies, before decrements are counted: the
         * value that the read returned, plus the size of the decrements acknowledged before its invocation.
         * {@code ceiling} is the corresponding upper bound, before increments are counted.
         */
        private @Nullable Bound floor;

        private @Nullable Bound ceiling;

        Sums(long initial) {
            this.initial = initial;
        }

        /**
         * The counter's bounds and acknowledged sums at the invocation of a read. Adds that are invoked before the read
         * completes widen these bounds.
         */
        record ReadStart(Bound lower, Bound upper, long acknowledgedIncrements, long acknowledgedDecrements) {}

        void readInvoked(int process) {
            Bound lower = new Bound(initial + acknowledgedIncrements, History.NONE);
            Bound upper = new Bound(initial + acknowledgedDecrements, History.NONE);
            pendingReads.put(
                    process,
                    new ReadStart(
                            floor != null && floor.value() > lower.value() ? floor : lower,
                            ceiling != null && ceiling.value() < upper.value() ? ceiling : upper,
                            acknowledgedIncrements,
                            acknowledgedDecrements));
        }

        ReadStart readCompleted(int process) {
            return Objects.requireNonNull(pendingReads.remove(process), "a read completed without an invocation");
        }

        void recordRead(long value, int index, ReadStart start) {
            if (floor == null || value - start.acknowledgedDecrements() > floor.value()) {
                floor = new Bound(value - start.acknowledgedDecrements(), index);
            }
            if (ceiling == null || value - start.acknowledgedIncrements() < ceiling.value()) {
                ceiling = new Bound(value - start.acknowledgedIncrements(), index);
            }
        }
    }
}
