package io.schism.checkers.txn;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.TransactionReader.RepeatedKeys;
import io.schism.checkers.txn.TransactionReader.Semantics;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the isolation of read-write register transactions, whose micro-operations are {@code ["w", key, value]} and
 * {@code ["r", key, value]}. Written values must be unique per key, so each read identifies its writer. The version
 * order is unknown, except that the initial value comes first: null, or a value that was read but never written. Based
 * on K. Kingsbury, P. Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations" (VLDB 2020).
 *
 * <p>{@link IsolationOptions.Builder#linearizableKeys}, {@link IsolationOptions.Builder#sequentialKeys},
 * {@link IsolationOptions.Builder#wfrKeys} and {@link IsolationOptions.Builder#transactionOrder} add assumptions about
 * the version order. An anomaly found under an assumption is real only if the assumption holds.
 *
 * <p>Transactions whose writes of one key interleave in that order form a write cycle ({@code G0}).
 *
 * <p>If the known dependencies show no violation, the checker searches for a version order that satisfies the
 * consistency models. The history is valid if it finds one, and has the anomaly {@code no-version-order} if none
 * exists.
 *
 * <p>The result's {@code details} are those of {@link ListAppend}, plus {@code sources}: the assumptions that were
 * applied.
 *
 * <p>The verdict is {@link io.schism.checkers.Verdict#UNKNOWN} if the history has no dependencies or no reads, a value
 * was written to a key twice, an operation is not a register transaction, or the budget is exhausted.
 */
public final class RwRegister implements Checker {
    private final IsolationOptions options;

    public RwRegister(IsolationOptions options) {
        this.options = Objects.requireNonNull(options, "options");
    }

    /** Creates a checker with {@link IsolationOptions#ofDefaults()}. */
    public static RwRegister ofDefaults() {
        return new RwRegister(IsolationOptions.ofDefaults());
    }

    @Override
    public String name() {
        return "rw-register";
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
        RegisterSemantics semantics = new RegisterSemantics(codes);
        TransactionTable transactions = TransactionReader.read(
                TransactionReader.Source.of(history), history.invocations(), semantics, codes, meter);
        TransactionFormatter formatter = new TransactionFormatter(transactions);
        Anomalies anomalies = new Anomalies(name(), options);
        DependencyGraph.Builder edges = new DependencyGraph.Builder(transactions.count(), meter);
        RegisterAnalysis analysis =
                new RegisterAnalysis(transactions, semantics, formatter, anomalies, edges, options, meter);
        return anomalies.check(
                formatter,
                analysis::run,
                edges,
                new RegisterEvidence.Explanations(transactions, analysis),
                Anomalies.LostWrites.NONE,
                new VersionOrderSearch(
                        formatter,
                        options.levels(),
                        () -> CommittedTransactions.of(transactions, analysis.chains(), null, meter)),
                () -> Optional.of(analysis.sources().stream()
                        .map(VersionSource::optionName)
                        .toList()),
                meter);
    }

    /** Register semantics. Checks each transaction for internal consistency while the history is read. */
    static final class RegisterSemantics implements Semantics {
        private final Codes codes;
        private final RepeatedKeys repeated = new RepeatedKeys();
        private final List<InternalAnomaly> internalAnomalies = new ArrayList<>();

        RegisterSemantics(Codes codes) {
            this.codes = codes;
        }

        /** An internal inconsistency of one transaction. */
        record InternalAnomaly(int transaction, String message) {}

        @Override
        public String writeName() {
            return "w";
        }

        @Override
        public long read(int transaction, int mop, int key, @Nullable Object value) {
            return codes.code(value);
        }

        @Override
        public void committed(int transaction, List<?> microOperations, int[] keys) {
            if (repeated.of(keys).length > 0) {
                analyze(transaction, microOperations);
            }
        }

        private void analyze(int transaction, List<?> microOperations) {
            Map<@Nullable Object, @Nullable Object> state = new HashMap<>();
            Set<List<@Nullable Object>> reads = new HashSet<>();
            for (Object microOperation : microOperations) {
                List<?> mop = (List<?>) microOperation;
                Object key = mop.get(1);
                Object value = mop.get(2);
                boolean writes = writeName().equals(mop.get(0));
                if (writes && reads.contains(Arrays.asList(key, value))) {
                    internalAnomalies.add(new InternalAnomaly(
                            transaction,
                            "T1 read key " + TransactionFormatter.text(key) + " as " + TransactionFormatter.text(value)
                                    + " before its own write of that value"));
                    return;
                }
                if (!writes) {
                    reads.add(Arrays.asList(key, value));
                }
                if (!writes && state.containsKey(key) && !Objects.equals(state.get(key), value)) {
                    internalAnomalies.add(new InternalAnomaly(
                            transaction,
                            "T1 read key " + TransactionFormatter.text(key) + " as " + TransactionFormatter.text(value)
                                    + ", but its own earlier reads and writes imply "
                                    + TransactionFormatter.text(state.get(key))));
                    return;
                }
                state.put(key, value);
            }
        }

        List<InternalAnomaly> internalAnomalies() {
            return internalAnomalies;
        }
    }
}
