package io.schism.checkers.store;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.check.StoreDetails;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Runs a {@link Pass} over the history. If it needed something outside its window, runs further passes over the archive
 * with larger windows, also after a violation, which may be a known bug. The result is therefore that of an unbounded
 * window, or says what is unchecked. Not thread-safe.
 */
final class StoreCheck implements IncrementalCheck {
    private final Duration leaseSlack;
    private final LongFunction<String> times;
    private final Budget budget;
    private final HistoryArchive archive;
    private final BudgetMeter meter;
    private Retention window;
    private Pass pass;

    StoreCheck(
            Retention window, Duration leaseSlack, LongFunction<String> times, Budget budget, HistoryArchive archive) {
        this.window = window;
        this.leaseSlack = leaseSlack;
        this.times = times;
        this.budget = budget;
        this.archive = archive;
        this.meter = BudgetMeter.start(budget);
        this.pass = new Pass(window, leaseSlack, times, budget, meter, archive);
        meter.pause();
    }

    @Override
    public void accept(Operation operation) {
        meter.resume();
        pass.accept(operation);
        meter.pause();
    }

    @Override
    public boolean violated() {
        return pass.violated();
    }

    @Override
    public Unchecked unchecked() {
        return pass.unchecked();
    }

    @Override
    public CheckResult finish() {
        meter.resume();
        long operations = pass.operations();
        long end = pass.endIndex();
        CheckResult result = pass.finish();
        while (pass.needsLargerWindow()) {
            window = window.widened();
            pass.release();
            pass = new Pass(window, leaseSlack, times, budget, meter, archive);
            try {
                archive.read(0, end, this::reread);
                if (pass.operations() != operations) {
                    return incomplete(result, "part of it has been deleted from disk");
                }
            } catch (BudgetExceededException e) {
                // Operations may be missing from the archive, so only the first pass can be trusted.
                return incomplete(result.withDetails(new StoreDetails.Exhausted(true)), String.valueOf(e.getMessage()));
            }
            CheckResult wider = pass.finish();
            String budgetError = pass.budgetError();
            if (budgetError != null && result.verdict() == Verdict.INVALID) {
                return incomplete(result, budgetError);
            }
            result = wider;
        }
        return result;
    }

    /** Returns the result of the last whole pass, with its violations, and with why the next pass failed. */
    private static CheckResult incomplete(CheckResult result, String obstacle) {
        String reason = "the history had to be read again for old revisions, but " + obstacle;
        return (result.verdict() == Verdict.INVALID ? result : result.withReason(reason))
                .withUnchecked(List.of(reason));
    }

    private void reread(Operation operation) {
        pass.accept(operation);
        String budgetError = pass.budgetError();
        if (budgetError != null) {
            throw new BudgetExceededException(budgetError);
        }
    }
}
