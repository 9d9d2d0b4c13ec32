package io.schism.checkers.convergence;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.OperationLabel;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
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
 * <p>Anomaly: {@code wrong-sum}. The verdict is unknown without final reads. Ignores the budget.
 */
public final class ConvergentCounter implements Checker {
    private static final String NAME = "convergent-counter";
    /** The widest range of sums to enumerate. For a wider range, only the bounds are checked. */
    private static final long WIDEST = 10_000_000;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Findings findings = new Findings(NAME);
        Sums sums = Sums.of(history);
        LastReads last = LastReads.of(history);
        last.answered().forEach((process, position) -> {
            Operation read = history.get(position);
            if (read.value() != null && !(read.value() instanceof Long)) {
                findings.unfit(read, "a counter read must return an integer");
                return;
            }
            long value = read.value() instanceof Long number ? number : 0;
            if (!sums.allow(value)) {
                findings.add(
                        "wrong-sum",
                        "Wrong sum: final " + OperationLabel.of(read) + " returned " + read.value() + ", but "
                                + sums.words(),
                        List.of(history.get(history.pairOf(position)), read),
                        Map.of("value", value, "acknowledged", sums.certain()));
            }
        });
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("acknowledged", sums.certain());
        details.put("unknownAdditions", sums.unknown());
        details.put("lastReads", (long) last.answered().size());
        return findings.result(
                details,
                last.answered().isEmpty() || !last.silent().isEmpty() ? last.missing(history, "the counter") : null,
                Amounts.count(last.answered().size(), "final read") + " returned a valid sum; " + sums.words());
    }

    /** Returns a predicate that accepts the valid final values of the counter. */
    public static LongPredicate rightSums(History history) {
        return Sums.of(history)::allow;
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
            List<Long> perhaps = new ArrayList<>();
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
                    perhaps.add(amount);
                }
            }
            long lowest = certain
                    + perhaps.stream().mapToLong(amount -> Math.min(amount, 0)).sum();
            long highest = certain
                    + perhaps.stream().mapToLong(amount -> Math.max(amount, 0)).sum();
            return new Sums(certain, perhaps.size(), lowest, highest, reachable(lowest, highest, certain, perhaps));
        }

        /** Computes the subset sums of the indeterminate adds, as offsets from {@code lowest}. */
        private static @Nullable BitSet reachable(long lowest, long highest, long certain, List<Long> perhaps) {
            if (highest - lowest > WIDEST) {
                return null;
            }
            BitSet sums = new BitSet();
            sums.set((int) (certain - lowest));
            for (long amount : perhaps) {
                BitSet more = (BitSet) sums.clone();
                sums.stream().forEach(sum -> more.set((int) (sum + amount)));
                sums = more;
            }
            return sums;
        }

        boolean allow(long value) {
            return value >= lowest && value <= highest && (reachable == null || reachable.get((int) (value - lowest)));
        }

        String words() {
            String acknowledged = "the acknowledged adds total " + certain;
            if (unknown == 0) {
                return acknowledged;
            }
            boolean gaps = reachable != null && reachable.cardinality() <= highest - lowest;
            return acknowledged + ", and with " + Amounts.count(unknown, "indeterminate add") + " the sum can be "
                    + (gaps ? "only some values " : "") + "from " + lowest + " to " + highest;
        }
    }
}
