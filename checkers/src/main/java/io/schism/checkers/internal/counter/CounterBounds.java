package io.schism.checkers.internal.counter;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.LossWitnesses;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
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
 * <p>Anomalies: {@code out-of-bounds}, and also {@code lost-write} if a counter without negative adds ends too low: all
 * reads since its last acknowledged add or correct read are too low, and the {@link LossWitnesses} agree. The bounds
 * are necessary but not sufficient for linearizability; use {@code --model counter} to check that. Incremental; retains
 * four sums and a few reads per counter. Ignores the budget.
 */
public final class CounterBounds implements IncrementalChecker {
    private static final Anomaly OUT_OF_BOUNDS = Anomaly.of("out-of-bounds");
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
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check();
    }

    private final class Check extends PairedCheck {
        private final Map<@Nullable Object, Sums> counters = new LinkedHashMap<>();
        private long reads;

        Check() {
            super(new ViolationCollector(NAME));
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            findings.unsupported(call, OPERATIONS);
            Sums counter = counters.computeIfAbsent(operation.key(), key -> new Sums(initial));
            if (operation.type() == Operation.Type.OK) {
                counter.witnesses.served(operation);
            }
            if (operation.f().equals("add")) {
                add(operation, call, counter, findings);
            }
            if (operation.f().equals("read")) {
                reads += read(operation, call, counter, findings) ? 1 : 0;
            }
        }

        @Override
        protected CheckResult result() {
            record Details(long reads, long outOfBounds) {}
            counters.values().forEach(counter -> reportLoss(counter, findings));
            findings.guarantee("counter-bounds").checked(reads);
            return findings.result(
                    new Details(reads, findings.count(OUT_OF_BOUNDS)),
                    reads == 0 ? "no read of the counter succeeded" : null,
                    Formats.count(reads, "read") + " stayed within bounds");
        }
    }

    private static void add(Operation operation, OperationPair call, Sums counter, ViolationCollector findings) {
        if (call.outcome() == Operation.Type.FAIL) {
            return;
        }
        Object argument = call.invocation().value();
        if (argument != null && !(argument instanceof Long)) {
            findings.undecidable(operation, "an add requires an integer, or null for 1");
            return;
        }
        long amount = argument instanceof Long number ? number : 1;
        if (operation.type() == Operation.Type.INVOKE) {
            counter.invokedIncrements += Math.max(amount, 0);
            counter.invokedDecrements += Math.min(amount, 0);
        }
        if (operation.type() == Operation.Type.OK) {
            counter.forgetLowReads();
            counter.acknowledgedIncrements += Math.max(amount, 0);
            counter.acknowledgedDecrements += Math.min(amount, 0);
        }
    }

    private static boolean read(Operation operation, OperationPair call, Sums counter, ViolationCollector findings) {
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
            counter.forgetLowReads();
            counter.recordRead(value, call, start);
            return true;
        }
        boolean tooLow = value < lower.value();
        if (tooLow) {
            counter.recordLowRead(new LowRead(call, value, lower.value()));
        } else {
            counter.forgetLowReads();
        }
        Bound violatedBound = tooLow ? lower : upper;
        List<Operation> operations = new ArrayList<>(call.operations());
        OperationPair earlier = violatedBound.read();
        if (earlier != null) {
            operations.addAll(earlier.operations());
        }
        findings.add(
                OUT_OF_BOUNDS,
                "Counter out of bounds: " + OperationLabel.of(operation) + " returned " + operation.value()
                        + ", expected "
                        + (tooLow ? "at least " : "at most ") + violatedBound.value()
                        + (earlier == null ? "" : " given the earlier " + OperationLabel.of(earlier.response())),
                operations,
                Map.of("value", value, "lower", lower.value(), "upper", upper.value()));
        return true;
    }

    private static void reportLoss(Sums counter, ViolationCollector findings) {
        if (counter.invokedDecrements != 0 || !counter.witnesses.showLoss()) {
            return;
        }
        LowRead highest = Collections.max(counter.lowReads.values(), Comparator.comparingLong(LowRead::value));
        Operation response = highest.read().response();
        findings.add(
                Anomaly.LOST_WRITE,
                "Lost write: " + OperationLabel.of(response) + " returned " + highest.value() + ", expected at least "
                        + highest.lower() + ", and the last read " + String.join(" and ", counter.lowReads.keySet())
                        + " returned no more",
                counter.lowReads.values().stream()
                        .flatMap(low -> low.read().operations().stream())
                        .toList(),
                Map.of("value", highest.value(), "lower", highest.lower(), "failing", response.index()));
    }

    /** A read that returned less than the lower bound. */
    private record LowRead(OperationPair read, long value, long lower) {}

    /** A bound on the counter, with the earlier read that implies it, or null if it follows from the adds alone. */
    private record Bound(long value, @Nullable OperationPair read) {
        Bound plus(long more) {
            return new Bound(value + more, read);
        }
    }

    /** The running sums for one counter, with increments and decrements kept separately. */
    private static final class Sums {
        private final long initial;
        private final Map<Integer, ReadStart> pendingReads = new HashMap<>();
        private final LossWitnesses witnesses = new LossWitnesses();
        /** The last read of each node or process, among the low reads with which the history ends so far. */
        private final Map<String, LowRead> lowReads = new TreeMap<>();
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
            Bound lower = new Bound(initial + acknowledgedIncrements, null);
            Bound upper = new Bound(initial + acknowledgedDecrements, null);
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

        void recordLowRead(LowRead low) {
            witnesses.lacks(low.read().response());
            lowReads.put(low.read().response().origin(), low);
        }

        void forgetLowReads() {
            witnesses.reset();
            lowReads.clear();
        }

        void recordRead(long value, OperationPair read, ReadStart start) {
            if (floor == null || value - start.acknowledgedDecrements() > floor.value()) {
                floor = new Bound(value - start.acknowledgedDecrements(), read);
            }
            if (ceiling == null || value - start.acknowledgedIncrements() < ceiling.value()) {
                ceiling = new Bound(value - start.acknowledgedIncrements(), read);
            }
        }
    }
}
