package io.schism.checkers.txn;

import io.schism.checkers.Budget;
import io.schism.checkers.BudgetMeter;
import io.schism.checkers.BudgetMeter.SpentException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.txn.AnomalyEvidence.Transcript;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks the isolation of transactions over lists that grow: {@code ["append", key, value]} and {@code ["r", key, [values…]]}, where every
 * value appended to a key is different. Because a read shows all appends before it, nearly the whole order of versions is known, and
 * with it every dependency of Adya's graph; a cycle is then a violation and its edges say which one. After K. Kingsbury, P. Alvaro, "Elle:
 * Inferring Isolation Anomalies from Experimental Observations" (VLDB 2020).
 *
 * <p>What is found is sound: an anomaly that is reported did happen. Where the order of unobserved appends matters, as under snapshot
 * isolation, the checker searches for one, like {@link RwRegister}. {@code details} of the result:
 * {@code anomalies} (names as Elle gives them, sorted), {@code not} (the weakest consistency models that do not hold), {@code alsoNot}
 * (stronger ones), {@code tolerated} (found, but allowed by the options), {@code counts} of each, {@code transactions}, {@code components}.
 *
 * <p>{@link io.schism.checkers.Verdict#UNKNOWN} when nothing relates any two transactions, when a value was appended twice, when an operation
 * is no such transaction, and when the budget ends.
 */
public final class ListAppend implements Checker {
    private final IsolationOptions options;

    public ListAppend(IsolationOptions options) {
        this.options = Objects.requireNonNull(options, "options");
    }

    /** With {@link IsolationOptions#ofDefaults()}. */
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
            return judge(history, BudgetMeter.start(budget));
        } catch (UnusableHistoryException | SpentException cause) {
            return CheckResult.unknown(name(), String.valueOf(cause.getMessage()));
        }
    }

    private CheckResult judge(History history, BudgetMeter meter) {
        Codes codes = new Codes();
        AppendDialect dialect = new AppendDialect(codes);
        TransactionTable transactions = TransactionReader.read(history, dialect, codes, meter);
        Transcript transcript = new Transcript(transactions);
        Anomalies anomalies = new Anomalies(name(), options);
        DependencyGraph.Builder edges = new DependencyGraph.Builder(transactions.count(), meter);
        AppendAnalysis analysis =
                new AppendAnalysis(transactions, dialect, transcript, anomalies, edges, options, meter);
        // Unobserved appends can follow any topological order, so an acyclic graph already proves serializability.
        List<IsolationLevel> levels = options.levels().stream()
                .filter(level -> level.rule() != IsolationLevel.Rule.SERIAL)
                .toList();
        return anomalies.judge(
                transcript,
                analysis::run,
                edges,
                new AppendEvidence.Explanations(transcript, dialect, analysis),
                new VersionOrderSearch(
                        transcript, levels, () -> Observations.of(transcript, analysis.chains(), true, meter)),
                Map::of,
                meter);
    }
}
