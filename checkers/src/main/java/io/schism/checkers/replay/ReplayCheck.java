package io.schism.checkers.replay;

import io.schism.checkers.Budget;
import io.schism.checkers.BudgetMeter;
import io.schism.checkers.BudgetMeter.BudgetExceededException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Pass} over the history. If it finds no violation but needed something outside its window, runs further
 * passes over the archive with larger windows. The verdict is therefore that of an unbounded window, or unknown. Not
 * thread-safe.
 */
final class ReplayCheck implements IncrementalCheck {
    private final Budget budget;
    private final HistoryArchive archive;
    private final BudgetMeter meter;
    private Window window;
    private Pass pass;

    ReplayCheck(Window window, Budget budget, HistoryArchive archive) {
        this.window = window;
        this.budget = budget;
        this.archive = archive;
        this.meter = BudgetMeter.start(budget);
        this.pass = new Pass(window, budget, meter, archive);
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
            pass = new Pass(window, budget, meter, archive);
            try {
                archive.read(0, end, this::reread);
                if (pass.operations() != operations) {
                    return result; // The oldest operations have been deleted.
                }
            } catch (BudgetExceededException e) {
                // Operations may be missing from the archive, so only the first pass can be trusted.
                Map<String, @Nullable Object> details = new LinkedHashMap<>(result.details());
                details.put("budgetExhausted", true);
                String reason = "the history had to be read again for old revisions, and " + e.getMessage();
                return CheckResult.of(Replay.NAME, Verdict.UNKNOWN, reason, details);
            }
            result = pass.finish();
        }
        return result;
    }

    private void reread(Operation operation) {
        pass.accept(operation);
        String budgetError = pass.budgetError();
        if (budgetError != null) {
            throw new BudgetExceededException(budgetError);
        }
    }
}
