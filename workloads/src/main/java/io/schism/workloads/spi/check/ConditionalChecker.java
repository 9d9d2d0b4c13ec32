package io.schism.workloads.spi.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Unchecked;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.CombinedChecker;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs a checker only if the history contains the data it needs. The workload's own client always records that data,
 * but an imported history may lack it and is then left to the other checkers. The guarantees of a skipped checker are
 * reported as not tested.
 *
 * @param recorded tests whether an operation has the required data
 * @param checker the checker to run if at least one operation has that data
 */
public record ConditionalChecker(Predicate<Operation> recorded, Checker checker) implements Checker {
    @Override
    public String name() {
        return checker.name();
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        return history.operations().stream().anyMatch(recorded)
                ? checker.check(history, budget)
                : skipped(checker, budget);
    }

    private static CheckResult skipped(Checker checker, Budget budget) {
        // An empty history yields the checker's guarantees without any cases.
        CheckResult empty = CombinedChecker.checkSafely(checker, History.of(List.of()), budget);
        return CheckResult.valid(checker.name(), "skipped: the history lacks the data that this checker needs")
                .withGuarantees(empty.allGuarantees());
    }

    /** The form of {@link ConditionalChecker} for an incremental checker. */
    public record Incremental(Predicate<Operation> recorded, IncrementalChecker checker) implements IncrementalChecker {
        @Override
        public String name() {
            return checker.name();
        }

        @Override
        public IncrementalCheck start(Budget budget, HistoryArchive archive) {
            IncrementalCheck check = checker.start(budget, archive);
            return new IncrementalCheck() {
                private boolean applies;

                @Override
                public void accept(Operation operation) {
                    applies = applies || recorded.test(operation);
                    check.accept(operation);
                }

                @Override
                public boolean violated() {
                    return applies && check.violated();
                }

                @Override
                public Unchecked unchecked() {
                    return applies ? check.unchecked() : Unchecked.NOTHING;
                }

                @Override
                public CheckResult finish() {
                    return applies ? check.finish() : skipped(checker, budget);
                }
            };
        }
    }
}
