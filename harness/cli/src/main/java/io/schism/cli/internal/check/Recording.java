package io.schism.cli.internal.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.progress.Liveness;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A history to check, which is either {@linkplain Loaded in memory} or {@linkplain StreamedRecording streamed}. */
interface Recording {
    /** Returns what the reader found out about the file. Its history is empty unless it is in memory. */
    RecordedHistory recorded();

    /** Returns the profile of the operations. */
    HistoryProfile profile();

    /** Returns the census of the keys and values. Valid after a check. */
    ValueCensus census();

    /**
     * Passes the operations to the consumer until it returns false.
     *
     * @throws BudgetExceededException if the {@link WallBudget} runs out first
     */
    void forEachWhile(Predicate<Operation> consumer);

    /** Passes every operation to the consumer, as {@link #forEachWhile} does. */
    default void forEach(Consumer<Operation> consumer) {
        forEachWhile(operation -> {
            consumer.accept(operation);
            return true;
        });
    }

    /** Returns whether the {@link WallBudget} ended the reading of the operations that the profile describes. */
    default boolean truncated() {
        return false;
    }

    /** Runs a checker. The result is unknown if the checker crashes. */
    Timed check(Checker checker, Budget budget);

    /** Applies {@link Liveness#require} to the result of the last check. Call once per check. */
    CheckResult requireProgress(CheckResult result);

    /** A result, and the time that the checker took in milliseconds. */
    record Timed(CheckResult result, double millis) {}

    /** A history in memory. */
    record Loaded(RecordedHistory recorded, HistoryProfile profile, ValueCensus census) implements Recording {
        static Loaded of(RecordedHistory recorded) {
            HistoryProfile profile = new HistoryProfile(true);
            recorded.history().operations().forEach(profile::accept);
            ValueCensus census = new ValueCensus();
            recorded.history().operations().forEach(census::accept);
            return new Loaded(recorded, profile, census);
        }

        @Override
        public void forEachWhile(Predicate<Operation> consumer) {
            var _ = recorded.history().operations().stream().allMatch(consumer);
        }

        @Override
        public Timed check(Checker checker, Budget budget) {
            History history = recorded.history();
            long start = System.nanoTime();
            CheckResult result = CombinedChecker.checkSafely(checker, history, budget);
            return new Timed(result, (System.nanoTime() - start) / 1e6);
        }

        @Override
        public CheckResult requireProgress(CheckResult result) {
            return Liveness.require(result, recorded.history());
        }
    }
}
