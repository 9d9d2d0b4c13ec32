package io.schism.checkers.txn;

import io.schism.checkers.Budget;
import io.schism.checkers.BudgetMeter;
import io.schism.checkers.BudgetMeter.BudgetExceededException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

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
 * <p>The result's {@code details} contain {@code anomalies} (Elle's names, sorted), {@code not} (the weakest violated
 * consistency models), {@code alsoNot} (stronger violated models), {@code tolerated} (anomalies that the options
 * allow), {@code counts} per anomaly, {@code transactions} and {@code components}.
 *
 * <p>The verdict is {@link io.schism.checkers.Verdict#UNKNOWN} if the history has no dependencies or no reads, a value
 * was appended to a key twice, an operation is not a list-append transaction, or the budget is exhausted.
 */
public final class ListAppend implements Checker {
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
    public CheckResult check(History history, Budget budget) {
        try {
            return analyze(history, BudgetMeter.start(budget));
        } catch (UnusableHistoryException | BudgetExceededException cause) {
            return CheckResult.unknown(name(), String.valueOf(cause.getMessage()));
        }
    }

    private CheckResult analyze(History history, BudgetMeter meter) {
        Codes codes = new Codes();
        AppendSemantics semantics = new AppendSemantics(codes);
        TransactionTable transactions = TransactionReader.read(history, semantics, codes, meter);
        TransactionFormatter formatter = new TransactionFormatter(transactions);
        Anomalies anomalies = new Anomalies(name(), options);
        DependencyGraph.Builder edges = new DependencyGraph.Builder(transactions.count(), meter);
        AppendAnalysis analysis =
                new AppendAnalysis(transactions, semantics, formatter, anomalies, edges, options, meter);
        // Serializability needs no search for a version order: if the dependency graph is acyclic, any topological
        // order of it also orders the appends that no read observed.
        List<IsolationLevel> levels = options.levels().stream()
                .filter(level -> level.rule() != IsolationLevel.Rule.SERIAL)
                .toList();
        return anomalies.check(
                formatter,
                analysis::run,
                edges,
                new AppendEvidence.Explanations(formatter, semantics, analysis),
                new VersionOrderSearch(
                        formatter, levels, () -> Observations.of(formatter, analysis.chains(), true, meter)),
                Map::of,
                meter);
    }
}
