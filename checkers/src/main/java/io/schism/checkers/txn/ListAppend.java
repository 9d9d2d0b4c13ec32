package io.schism.checkers.txn;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.TransactionReader.Source;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks the isolation of list-append transactions, whose micro-operations are {@code ["append", key, value]} and
 * {@code ["r", key, [values…]]}. Appended values must be unique per key. A read shows all earlier appends, which
 * reveals almost the entire version order and thus the edges of Adya's dependency graph. A cycle in that graph is an
 * anomaly, classified by its edge types. Based on K. Kingsbury, P. Alvaro, "Elle: Inferring Isolation Anomalies from
 * Experimental Observations" (VLDB 2020).
 *
 * <p>The checker is sound: every reported anomaly occurred. Where the order of unobserved appends matters, as under
 * snapshot isolation, the checker searches for a valid version order, as {@link RwRegister} does.
 *
 * <p>If a consistency model is violated because an acknowledged append is missing from the last read of its key, and
 * that read is not merely stale, the evidence starts with a {@code lost-write}. Under a model with real-time order, it
 * replaces the cycles that follow from it.
 *
 * <p>While the history is strictly serializable, an incremental check retains only recent transactions, the values of
 * each key, and the appends that no read has returned. Otherwise it reads the archive again at the end, and builds the
 * whole graph in primitive arrays. Only violations of strict serializability are reported before the end.
 *
 * <p>The result's {@code details} contain {@code anomalies} (Elle's names, sorted), {@code not} (the weakest violated
 * consistency models), {@code alsoNot} (stronger violated models), {@code tolerated} (anomalies that the options
 * allow), {@code counts} per anomaly, {@code transactions} and {@code components}.
 *
 * <p>The verdict is {@link io.schism.checkers.Verdict#UNKNOWN} if the history has no dependencies or no reads, a value
 * was appended to a key twice, an operation is not a list-append transaction, or the budget is exhausted.
 */
public final class ListAppend implements IncrementalChecker {
    private final IsolationOptions options;

    public ListAppend(IsolationOptions options) {
        this.options = Objects.requireNonNull(options, "options");
    }

    /** Creates a checker with {@link IsolationOptions#ofDefaults()}. */
    public static ListAppend ofDefaults() {
        return new ListAppend(IsolationOptions.ofDefaults());
    }

    @Override
    public String name() {
        return "list-append";
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new AppendCheck(this, options, budget, archive);
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        // The indexes of a loaded history need not increase, so it cannot serve as an archive.
        AppendCheck check = new AppendCheck(this, options, budget, null);
        history.operations().forEach(check::accept);
        return check.finish(Source.of(history));
    }

    /**
     * Builds the dependency graph of some transactions and classifies their anomalies.
     *
     * @param excerpt the part of the history that the transactions are; null if they are all of it
     * @throws BudgetExceededException if the budget does not suffice to read them
     */
    CheckResult analyze(Source source, int count, @Nullable AppendExcerpt excerpt, BudgetMeter meter) {
        Predicate<@Nullable Object> hasAllAppends = excerpt == null ? key -> true : excerpt::hasAllAppends;
        Codes codes = new Codes();
        AppendSemantics semantics = new AppendSemantics(codes);
        TransactionTable transactions;
        try {
            transactions = TransactionReader.read(source, count, semantics, codes, meter);
        } catch (UnusableHistoryException cause) {
            return CheckResult.unknown(name(), String.valueOf(cause.getMessage()));
        }
        TransactionFormatter formatter = new TransactionFormatter(transactions);
        Anomalies anomalies = new Anomalies(name(), options);
        DependencyGraph.Builder edges = new DependencyGraph.Builder(transactions.count(), meter);
        AppendAnalysis analysis =
                new AppendAnalysis(transactions, semantics, formatter, anomalies, edges, options, hasAllAppends, meter);
        // Serializability needs no search for a version order: if the dependency graph is acyclic, any topological
        // order of it also orders the appends that no read observed.
        List<IsolationLevel> levels = options.levels().stream()
                .filter(level -> level.rule() != IsolationLevel.Rule.SERIAL)
                .toList();
        var explanations = new AppendEvidence.Explanations(formatter, semantics, analysis);
        // An excerpt cannot show that no later read returned an element.
        Anomalies.LostWrites losses = excerpt == null && options.hasModels()
                ? new LostAppends(transactions, semantics, new AppendEvidence(formatter, semantics), explanations)
                : Anomalies.LostWrites.NONE;
        return anomalies.check(
                formatter,
                analysis::run,
                edges,
                explanations,
                losses,
                new VersionOrderSearch(
                        formatter,
                        levels,
                        () -> CommittedTransactions.of(transactions, analysis.chains(), semantics, meter)),
                Optional::empty,
                meter);
    }
}
