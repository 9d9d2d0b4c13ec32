package io.schism.checkers.txn;

import io.schism.checkers.Budget;
import io.schism.checkers.BudgetMeter;
import io.schism.checkers.BudgetMeter.SpentException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.txn.AnomalyEvidence.Transcript;
import io.schism.checkers.txn.TransactionReader.Dialect;
import io.schism.checkers.txn.TransactionReader.RepeatedKeys;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the isolation of transactions over registers: {@code ["w", key, value]} and {@code ["r", key, value]}, where every value written to a
 * key is different. Which transaction read from which is certain. The order of the values is not, except that what a key held before the
 * first write comes first: nothing, or a value that was read and that no transaction wrote.
 * Options tell more: {@link IsolationOptions.Builder#linearizableKeys}, {@link IsolationOptions.Builder#sequentialKeys}, {@link
 * IsolationOptions.Builder#wfrKeys}, {@link IsolationOptions.Builder#transactionOrder}. They are assumptions: what is found under them is
 * as true as they are. After K. Kingsbury, P. Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations" (VLDB 2020).
 *
 * <p>If the known dependencies show no violation, the checker searches for a version order that satisfies the
 * consistency models. The history is valid if it finds one, and has the anomaly {@code no-version-order} if none exists.
 *
 * <p>{@code details} of the result are those of {@link ListAppend} and {@code sources}, the assumptions that were used.
 *
 * <p>{@link io.schism.checkers.Verdict#UNKNOWN} when nothing relates any two transactions, when a value was written twice, when an operation
 * is no such transaction, and when the budget ends.
 */
public final class RwRegister implements Checker {
    private final IsolationOptions options;

    public RwRegister(IsolationOptions options) {
        this.options = Objects.requireNonNull(options, "options");
    }

    /** With {@link IsolationOptions#ofDefaults()}. */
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
            return judge(history, BudgetMeter.start(budget));
        } catch (UnusableHistoryException | SpentException cause) {
            return CheckResult.unknown(name(), String.valueOf(cause.getMessage()));
        }
    }

    private CheckResult judge(History history, BudgetMeter meter) {
        Codes codes = new Codes();
        Registers dialect = new Registers(codes);
        TransactionTable transactions = TransactionReader.read(history, dialect, codes, meter);
        Transcript transcript = new Transcript(transactions);
        Anomalies anomalies = new Anomalies(name(), options);
        DependencyGraph.Builder edges = new DependencyGraph.Builder(transactions.count(), meter);
        RegisterAnalysis analysis =
                new RegisterAnalysis(transactions, dialect, transcript, anomalies, edges, options, meter);
        return anomalies.judge(
                transcript,
                analysis::run,
                edges,
                new RegisterEvidence.Explanations(transactions, analysis),
                new VersionOrderSearch(
                        transcript,
                        options.levels(),
                        () -> Observations.of(transcript, analysis.chains(), false, meter)),
                () -> Map.of(
                        "sources",
                        analysis.sources().stream()
                                .map(VersionSource::optionName)
                                .toList()),
                meter);
    }

    /** Registers that are overwritten. While the history is read it judges each transaction on its own. */
    static final class Registers implements Dialect {
        private final Codes codes;
        private final RepeatedKeys repeated = new RepeatedKeys();
        private final List<Misread> misreads = new ArrayList<>();

        Registers(Codes codes) {
            this.codes = codes;
        }

        /** A transaction that contradicts itself. */
        record Misread(int transaction, String sentence) {}

        @Override
        public String writeWord() {
            return "w";
        }

        @Override
        public long read(int transaction, int key, @Nullable Object value) {
            return codes.code(value);
        }

        @Override
        public void committed(int transaction, List<?> microOperations, int[] keys) {
            if (repeated.of(keys).length > 0) {
                judge(transaction, microOperations);
            }
        }

        private void judge(int transaction, List<?> microOperations) {
            Map<@Nullable Object, @Nullable Object> state = new HashMap<>();
            Set<List<@Nullable Object>> reads = new HashSet<>();
            for (Object microOperation : microOperations) {
                List<?> mop = (List<?>) microOperation;
                Object key = mop.get(1);
                Object value = mop.get(2);
                boolean writes = writeWord().equals(mop.get(0));
                if (writes && reads.contains(Arrays.asList(key, value))) {
                    misreads.add(new Misread(
                            transaction,
                            "T1 read key " + Transcript.text(key) + " as " + Transcript.text(value)
                                    + " before it wrote that itself"));
                    return;
                }
                if (!writes) {
                    reads.add(Arrays.asList(key, value));
                }
                if (!writes && state.containsKey(key) && !Objects.equals(state.get(key), value)) {
                    misreads.add(new Misread(
                            transaction,
                            "T1 read key " + Transcript.text(key) + " as " + Transcript.text(value)
                                    + ", though by its own reads and writes it was "
                                    + Transcript.text(state.get(key))));
                    return;
                }
                state.put(key, value);
            }
        }

        List<Misread> misreads() {
            return misreads;
        }
    }
}
