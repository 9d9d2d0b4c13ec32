package io.schism.checkers.txn;

import io.schism.checkers.Evidence;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Searches for a version order that satisfies each isolation level. If none exists, shrinks the history to a small set
 * of transactions that still has no valid version order.
 */
final class VersionOrderSearch {
    /** The anomaly of a history in which every version order has a forbidden cycle. */
    static final String ANOMALY = "no-version-order";

    /**
     * The fraction of the remaining time that each step of building the evidence may use. The verdict is already known
     * by then.
     */
    private static final double SHARE = 0.5;

    private static final double SHARE_OF_SHORTCUT = 0.15;

    /**
     * The proof that no version order exists.
     *
     * @param models the consistency models that are known to be violated
     */
    record Refutation(List<String> models, Evidence evidence) {}

    private final TransactionFormatter formatter;
    private final List<IsolationLevel> levels;
    private final Supplier<CommittedTransactions> observations;

    VersionOrderSearch(
            TransactionFormatter formatter, List<IsolationLevel> levels, Supplier<CommittedTransactions> observations) {
        this.formatter = formatter;
        this.levels = levels;
        this.observations = observations;
    }

    /**
     * Returns the proof that no version order satisfies one of the isolation levels, or empty if each level is
     * satisfied by some version order.
     *
     * @throws BudgetExceededException if the budget is exhausted first
     */
    Optional<Refutation> refute(BudgetMeter meter) {
        if (levels.isEmpty()) {
            return Optional.empty();
        }
        CommittedTransactions observed = observations.get();
        for (IsolationLevel level : levels) {
            if (!hasStrongerOrder(observed, level, meter) && !hasOrder(observed, level, meter)) {
                CommittedTransactions core = shrink(observed, level, meter.share(SHARE));
                Evidence evidence = new VersionOrderEvidence(formatter, core, level).explain(meter.share(SHARE));
                return Optional.of(new Refutation(violatedModels(core, level, meter.share(SHARE)), evidence));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether some version order satisfies an isolation level that is stronger than {@code level} and includes
     * real-time or process order. This is a shortcut: the additional edges leave few choices, so such levels are quick
     * to decide, and many systems satisfy one of them.
     */
    private static boolean hasStrongerOrder(CommittedTransactions observed, IsolationLevel level, BudgetMeter meter) {
        for (IsolationLevel stronger : IsolationLevel.values()) {
            try {
                if (stronger != level
                        && stronger.order() != DependencyCycle.Order.NONE
                        && stronger.includes(level)
                        && hasOrder(observed, stronger, meter.share(SHARE_OF_SHORTCUT))) {
                    return true;
                }
            } catch (BudgetExceededException e) {
                // This shortcut is optional; the caller still checks the requested level.
            }
        }
        return false;
    }

    private static boolean hasOrder(CommittedTransactions observed, IsolationLevel level, BudgetMeter meter) {
        return new Polygraph(observed, level, meter, null).solve();
    }

    /**
     * Shrinks a counterexample by removing ever smaller chunks of transactions, as long as the remaining transactions
     * still have no valid version order.
     */
    private static CommittedTransactions shrink(
            CommittedTransactions observed, IsolationLevel level, BudgetMeter meter) {
        CommittedTransactions core = observed;
        try {
            int size = core.members().length;
            while (size > 1) {
                size = (Math.min(size, core.members().length) + 1) / 2;
                // Remove the latest transactions first, so that the earliest violation remains.
                for (int end = core.members().length; end > 0; end -= size) {
                    int[] members = core.members();
                    CommittedTransactions rest = core.restrictedTo(IntStream.concat(
                                    Arrays.stream(members, 0, Math.max(0, end - size)),
                                    Arrays.stream(members, end, members.length))
                            .toArray());
                    // Each attempt gets a new budget meter, so that it is not charged for the memory of earlier
                    // attempts.
                    if (!hasOrder(rest, level, meter.share(1))) {
                        core = rest;
                    }
                }
            }
        } catch (BudgetExceededException e) {
            // Out of budget: the violation stands, but its counterexample may not be minimal.
        }
        return core;
    }

    private static List<String> violatedModels(CommittedTransactions core, IsolationLevel violated, BudgetMeter meter) {
        List<String> models = new ArrayList<>(violated.models());
        try {
            for (IsolationLevel level : IsolationLevel.values()) {
                if (level != violated && violated.includes(level) && !hasOrder(core, level, meter.share(1))) {
                    models.addAll(level.models());
                }
            }
        } catch (BudgetExceededException e) {
            // Out of budget: report only the consistency models already known to be violated.
        }
        return models;
    }
}
