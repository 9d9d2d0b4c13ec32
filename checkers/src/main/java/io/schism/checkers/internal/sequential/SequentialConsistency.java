package io.schism.checkers.internal.sequential;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that operations on registers have a legal total order that preserves the order within each process (Lamport,
 * "How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs", 1979). Real-time order is
 * ignored.
 *
 * <p>Unlike linearizability, sequential consistency is not compositional, so all keys are checked together. A failed
 * operation has no effect. An indeterminate operation takes effect once, at any time after the earlier operations of
 * its process, or never.
 *
 * <p>The verdict is unknown if the budget is exhausted, no operation succeeded, or an operation is not a read, write or
 * compare-and-set. Immutable and thread-safe.
 */
public final class SequentialConsistency implements Checker {
    private static final String GUARANTEE = "sequential-consistency";
    private static final String VALID = "all operations are sequentially consistent";

    private final Model model;
    private final @Nullable Object initial;
    private final NullRead nullRead;
    private final Linearizable linearizable;

    /**
     * Creates a checker.
     *
     * @param model {@code register} or {@code cas-register}
     * @param initial the initial value of every key, or null if keys start unset
     * @param nullRead how to interpret an {@code ok} read of null
     */
    public SequentialConsistency(Model model, @Nullable Object initial, NullRead nullRead) {
        this.model = model;
        this.initial = initial;
        this.nullRead = nullRead;
        this.linearizable =
                Linearizable.builder(model).initial(initial).nullRead(nullRead).build();
    }

    @Override
    public String name() {
        return "sequential";
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        BudgetMeter meter = BudgetMeter.start(budget);
        if (history.operations().stream().noneMatch(op -> op.ofClient() && op.type() == Operation.Type.OK)) {
            return CheckResult.unknown(name(), "no operation succeeded, so nothing was checked");
        }
        try {
            SequentialCheck check = new SequentialCheck(history, model, initial, nullRead);
            // Linearizability implies sequential consistency and is much cheaper to decide.
            Budget quarter = budget.withTime(budget.time().dividedBy(4).plusNanos(1));
            if (linearizable.check(history, quarter).verdict() == Verdict.VALID) {
                return CheckResult.valid(name(), VALID).withGuarantee(GUARANTEE, history.invocations());
            }
            return check.violation(meter)
                    .map(evidence -> CheckResult.invalid(name(), evidence.message(), Map.of(), List.of(evidence)))
                    .orElseGet(() -> CheckResult.valid(name(), VALID))
                    .withGuarantee(GUARANTEE, history.invocations());
        } catch (NotInModelException | BudgetExceededException cause) {
            return CheckResult.unknown(name(), String.valueOf(cause.getMessage()));
        }
    }
}
