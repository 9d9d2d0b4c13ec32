package io.schism.checkers.txn;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.txn.AppendMonitor.Suspect;
import io.schism.checkers.txn.ArchivedOperations.DeletedException;
import io.schism.checkers.txn.TransactionReader.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A list-append check in progress. A history that {@link AppendMonitor} proves strictly serializable satisfies every
 * model. Any other is read again at the end, to classify all its anomalies. An {@link AppendExcerpt} confirms the first
 * violation before then, and is the result if the whole graph exceeds the budget. Not thread-safe.
 */
final class AppendCheck implements IncrementalCheck {
    /** Operations are checked in batches, because reading the clock for each would take a tenth of the time. */
    private static final int BATCH_SIZE = 256;

    /** The lists, edges and copies of a typical transaction that the analysis does not meter itself. */
    private static final long UNMETERED_BYTES_PER_TRANSACTION = 100;

    private final ListAppend checker;
    private final IsolationOptions options;
    private final Budget budget;
    private final @Nullable HistoryArchive archive;
    private final BudgetMeter meter;
    private final List<Operation> batch = new ArrayList<>();
    private @Nullable AppendMonitor monitor;
    private @Nullable Suspect suspect;
    private @Nullable CheckResult excerptResult;
    private long operations;
    private long transactions;
    private long end;

    /** Starts a check. Without an archive, it must end with {@link #finish(Source)}. */
    AppendCheck(ListAppend checker, IsolationOptions options, Budget budget, @Nullable HistoryArchive archive) {
        this.checker = checker;
        this.options = options;
        this.budget = budget;
        this.archive = archive;
        this.monitor = new AppendMonitor(budget.bytes(), AppendMonitor.MAX_WAITING);
        this.meter = BudgetMeter.start(budget);
        meter.pause();
    }

    @Override
    public void accept(Operation operation) {
        if (!operation.ofClient()) {
            return;
        }
        operations++;
        transactions += operation.type() == Operation.Type.INVOKE ? 1 : 0;
        end = operation.index() + 1;
        batch.add(operation);
        if (batch.size() == BATCH_SIZE) {
            catchUp();
        }
    }

    private void catchUp() {
        meter.resume();
        try {
            for (int i = 0; i < batch.size() && monitor != null; i++) {
                meter.work(16);
                suspect = monitor.accept(batch.get(i));
                if (suspect != null) {
                    monitor = null;
                }
            }
        } catch (BudgetExceededException e) {
            monitor = null; // The meter throws again at the end.
        }
        batch.clear();
        meter.pause();
    }

    @Override
    public boolean violated() {
        catchUp();
        return firstViolation() != null;
    }

    @Override
    public Unchecked unchecked() {
        if (monitor != null) {
            return Unchecked.NOTHING;
        }
        return suspect == null ? Unchecked.ABANDONED : new Unchecked(false, List.of(new Unchecked.Range(0, end)));
    }

    @Override
    public CheckResult finish() {
        return finish(new ArchivedOperations(Objects.requireNonNull(archive), end, operations));
    }

    /** Ends the history, which {@code source} supplies again if necessary. */
    CheckResult finish(Source source) {
        catchUp();
        if (monitor != null
                && monitor.anyDependency()
                && options.uncheckedModels().isEmpty()) {
            return new Anomalies(checker.name(), options).none(transactions);
        }
        monitor = null;
        meter.resume();
        try {
            meter.allocate(transactions * UNMETERED_BYTES_PER_TRANSACTION);
            CheckResult result = checker.analyze(source, Math.toIntExact(transactions), null, meter);
            if (result.verdict() == Verdict.UNKNOWN && meter.exhausted()) {
                return withoutWholeGraph(result.reason());
            }
            return result;
        } catch (BudgetExceededException | DeletedException e) {
            return withoutWholeGraph(String.valueOf(e.getMessage()));
        } catch (OutOfMemoryError e) {
            return withoutWholeGraph("the heap is full; use a larger heap or a shorter history");
        }
    }

    private CheckResult withoutWholeGraph(String cause) {
        if (suspect == null) {
            return CheckResult.unknown(checker.name(), cause);
        }
        long index = suspect.index();
        CheckResult first = firstViolation();
        if (first == null) {
            return CheckResult.unknown(checker.name(), "verified only before operation " + index + ": " + cause);
        }
        String reason = first.reason() + " (the check stopped at operation " + index + ": " + cause + ")";
        return first.withReason(reason).withUnchecked(List.of(cause));
    }

    private @Nullable CheckResult firstViolation() {
        if (suspect == null || archive == null || !options.levels().contains(IsolationLevel.STRICT_SERIALIZABLE)) {
            return null;
        }
        if (excerptResult == null) {
            // The whole graph may have exhausted the other meter.
            BudgetMeter own = BudgetMeter.start(budget);
            try {
                AppendExcerpt excerpt = new AppendExcerpt(suspect, archive, own);
                History history = excerpt.history();
                excerptResult = checker.analyze(Source.of(history), history.invocations(), excerpt, own);
            } catch (BudgetExceededException e) {
                excerptResult = CheckResult.unknown(checker.name(), String.valueOf(e.getMessage()));
            }
        }
        return excerptResult.verdict() == Verdict.INVALID ? excerptResult : null;
    }
}
