package io.schism.maelstrom.internal.checker;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.ViolationCollector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks an eventually consistent counter: the last final read of each process must equal the sum of all acknowledged
 * adds and any subset of the indeterminate ones.
 *
 * <p>Operations: {@code add} is invoked with an integer. {@code read} returns an integer, or null for 0. A final read
 * is one invoked with the value {@code "final"}, after the last add; other reads are not checked.
 *
 * <p>Anomaly: {@code wrong-sum}. The verdict is unknown without final reads. Ignores the time budget.
 */
public final class ConvergentCounter implements Checker {
    private static final String NAME = "convergent-counter";
    /**
     * The widest range of possible counter values in which the valid sums are enumerated. For a wider range, a final
     * read is compared only with the lowest and highest valid sum.
     */
    private static final long MAX_RANGE = 10_000_000;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        history.operations().forEach(findings::requireSingleKey);
        Sums sums = Sums.of(history);
        LastReads last = LastReads.of(history);
        last.succeeded().forEach((process, index) -> {
            Operation read = history.get(index);
            if (read.value() != null && !(read.value() instanceof Long)) {
                findings.malformed(read, "a counter read must return an integer");
                return;
            }
            long value = read.value() instanceof Long number ? number : 0;
            if (!sums.allows(value)) {
                findings.add(
                        Anomaly.of("wrong-sum"),
                        "Wrong sum: final " + OperationLabel.of(read) + " returned " + read.value() + ", but "
                                + sums.describe(),
                        List.of(history.get(history.pairOf(index)), read),
                        Map.of("value", value, "acknowledged", sums.certain()));
            }
        });
        record Details(long acknowledged, long unknownAdditions, long lastReads) {}
        findings.guarantee("convergence").checked(last.succeeded().size());
        if (last.succeeded().isEmpty() || !last.unsuccessful().isEmpty()) {
            findings.unchecked(last.unknownReason(history, "the counter"));
        }
        return findings.result(
                new Details(sums.certain(), sums.unknown(), last.succeeded().size()),
                null,
                Formats.count(last.succeeded().size(), "final read") + " returned a valid sum; " + sums.describe());
    }

    /** Returns a predicate that accepts the valid final values of the counter. */
    public static LongPredicate validSums(History history) {
        return Sums.of(history)::allows;
    }

    /**
     * The valid final values of the counter.
     *
     * @param certain the sum of the acknowledged adds
     * @param unknown the number of indeterminate adds
     * @param lowest the lowest valid sum
     * @param highest the highest valid sum
     * @param reachable the valid sums as offsets from {@code lowest}; null if the range is too wide to enumerate
     */
    private record Sums(
            long certain,
            long unknown,
            long lowest,
            long highest,
            @Nullable BitSet reachable) {
        static Sums of(History history) {
            long certain = 0;
            List<Long> indeterminate = new ArrayList<>();
            for (int i = 0; i < history.size(); i++) {
                Operation add = history.get(i);
                if (add.type() != Operation.Type.INVOKE
                        || !add.f().equals("add")
                        || !(add.value() instanceof Long amount)) {
                    continue;
                }
                int end = history.pairOf(i);
                Operation.Type outcome = end == History.NONE
                        ? Operation.Type.INFO
                        : history.get(end).type();
                if (outcome == Operation.Type.OK) {
                    certain += amount;
                } else if (outcome == Operation.Type.INFO) {
                    indeterminate.add(amount);
                }
            }
            long lowest = certain
                    + indeterminate.stream()
                            .mapToLong(amount -> Math.min(amount, 0))
                            .sum();
            long highest = certain
                    + indeterminate.stream()
                            .mapToLong(amount -> Math.max(amount, 0))
                            .sum();
            return new Sums(
                    certain, indeterminate.size(), lowest, highest, reachable(lowest, highest, certain, indeterminate));
        }

        /** Computes the subset sums of the indeterminate adds, as offsets from {@code lowest}. */
        private static @Nullable BitSet reachable(long lowest, long highest, long certain, List<Long> indeterminate) {
            if (highest - lowest > MAX_RANGE) {
                return null;
            }
            BitSet sums = new BitSet();
            sums.set((int) (certain - lowest));
            for (long amount : indeterminate) {
                BitSet more = (BitSet) sums.clone();
                sums.stream().forEach(sum -> more.set((int) (sum + amount)));
                sums = more;
            }
            return sums;
        }

        boolean allows(long value) {
            return value >= lowest && value <= highest && (reachable == null || reachable.get((int) (value - lowest)));
        }

        String describe() {
            String acknowledged = "the acknowledged adds total " + certain;
            if (unknown == 0) {
                return acknowledged;
            }
            boolean gaps = reachable != null && reachable.cardinality() <= highest - lowest;
            return acknowledged + ", and with " + Formats.count(unknown, "indeterminate add") + " the sum can be "
                    + (gaps ? "only some values " : "") + "from " + lowest + " to " + highest;
        }
    }
}
