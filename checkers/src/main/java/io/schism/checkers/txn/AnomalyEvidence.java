package io.schism.checkers.txn;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.Literal;
import io.schism.checkers.spi.txn.IsolationDetails;
import io.schism.checkers.txn.DependencyCycle.Edge;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Builds the evidence for an anomaly: an explanation, the operations that reproduce it, and a diagram. */
final class AnomalyEvidence {
    /** The maximum number of transactions to list. The middle of a longer cycle is omitted. */
    private static final int MAX_LISTED = 24;

    private final TransactionFormatter transcript;

    AnomalyEvidence(TransactionFormatter transcript) {
        this.transcript = transcript;
    }

    /**
     * Builds the evidence for a non-cycle anomaly.
     *
     * @param message describes the violation, naming the transactions T1, T2, … in the given order
     * @param arrows the edges to draw
     * @param ids the transactions involved
     */
    Evidence nonCycle(String anomaly, String message, Record details, List<CycleDrawing.Arrow> arrows, int... ids) {
        String explanation = definitions(ids) + "Then:\n  " + message + "\n";
        return new Evidence(
                Anomaly.of(anomaly),
                message,
                explanation,
                transcript.operations(ids),
                details,
                CycleDrawing.of(anomaly, boxes(ids), arrows));
    }

    /** Builds the evidence for a cycle, including the transactions that establish the version order. */
    Evidence cycle(DependencyCycle cycle, Explainer explainer) {
        int[] members = cycle.transactions();
        List<String> clauses = new ArrayList<>();
        List<String> facts = new ArrayList<>();
        List<CycleDrawing.Arrow> arrows = new ArrayList<>();
        List<String> kinds = new ArrayList<>();
        IntStream.Builder involved = IntStream.builder();
        for (int transaction : members) {
            involved.add(transaction);
        }
        int size = cycle.steps().size();
        for (int i = 0; i < size; i++) {
            Edge step = cycle.steps().get(i);
            String from = "T" + (i + 1);
            String to = "T" + ((i + 1) % size + 1);
            String fact = explainer.explain(step, from, to);
            facts.add(fact);
            clauses.add(from + " came before " + to + ", because " + fact);
            arrows.add(new CycleDrawing.Arrow(i, (i + 1) % size, step.type(), explainer.label(step)));
            kinds.add(step.type().name().toLowerCase(Locale.ROOT));
            for (int witness : explainer.witnesses(step)) {
                involved.add(witness);
            }
        }
        StringBuilder explanation = new StringBuilder(definitions(members)).append("Then:\n");
        for (int i = 0; i < size; i++) {
            if (isListed(i, size)) {
                explanation.append(i == size - 1 ? "  However, " : "  ").append(clauses.get(i));
                explanation.append(i == size - 1 ? ". This closes the cycle.\n" : ".\n");
            } else if (isListed(i - 1, size)) {
                explanation.append("  … (steps omitted) …\n");
            }
        }
        int[] witnesses = involved.build().distinct().skip(size).toArray();
        if (witnesses.length > 0) {
            explanation.append("The version order is inferred from:\n");
            for (int witness : witnesses) {
                explanation.append("  ").append(transcript.describe(witness)).append('\n');
            }
        }
        int[] all =
                IntStream.concat(IntStream.of(members), IntStream.of(witnesses)).toArray();
        return new Evidence(
                Anomaly.of(cycle.anomaly()),
                summarize(facts),
                explanation.toString(),
                transcript.operations(all),
                new IsolationDetails.Conflict(
                        Optional.of(kinds), Optional.empty(), transcript.invocations(members), transcript.end(members)),
                CycleDrawing.of(cycle.anomaly(), boxes(members), arrows));
    }

    /** Summarizes a cycle in one line, with at most three of its dependencies. */
    private static String summarize(List<String> facts) {
        int size = facts.size();
        return size > 3
                ? String.join("; ", facts.subList(0, 3)) + "; and so on, in a cycle of " + size + " transactions"
                : String.join("; ", facts.subList(0, size - 1)) + "; yet " + facts.get(size - 1);
    }

    private static boolean isListed(int index, int size) {
        return size <= MAX_LISTED || index < MAX_LISTED - 1 || index == size - 1;
    }

    private String definitions(int... ids) {
        StringBuilder text = new StringBuilder("Let:\n");
        for (int i = 0; i < ids.length; i++) {
            if (!isListed(i, ids.length)) {
                text.append(isListed(i - 1, ids.length) ? "  …\n" : "");
                continue;
            }
            text.append("  T")
                    .append(i + 1)
                    .append(" = ")
                    .append(transcript.describe(ids[i]))
                    .append('\n');
        }
        return text.toString();
    }

    private List<CycleDrawing.Box> boxes(int... ids) {
        List<CycleDrawing.Box> boxes = new ArrayList<>();
        for (int i = 0; i < ids.length; i++) {
            boxes.add(new CycleDrawing.Box(
                    "T" + (i + 1), transcript.identify(ids[i]), transcript.microOperations(ids[i])));
        }
        return boxes;
    }

    /** Formats the transactions of a {@link TransactionTable} for evidence. */
    static final class TransactionFormatter {
        private static final int MAX_LIST_LENGTH = 12;

        private final TransactionTable transactions;

        TransactionFormatter(TransactionTable transactions) {
            this.transactions = transactions;
        }

        /**
         * Returns the recorded value of a transaction's completion, or of its invocation if the completion has none.
         */
        List<?> value(int transaction) {
            TransactionReader.Source history = transactions.history();
            int completion = transactions.completion()[transaction];
            Object value =
                    completion == History.NONE ? null : history.get(completion).value();
            if (value == null) {
                value = history.get(transactions.invocation()[transaction]).value();
            }
            return value instanceof List<?> list ? list : List.of();
        }

        /** Returns the value that a micro-operation read or wrote. */
        @Nullable Object valueOf(int mop) {
            int transaction = transactions.owner()[mop];
            return ((List<?>) value(transaction).get(mop - transactions.first()[transaction])).get(2);
        }

        /** Identifies a transaction by process and history indices: {@code process 3 on n1, operations 10 and 14}. */
        String identify(int transaction) {
            TransactionReader.Source history = transactions.history();
            int completion = transactions.completion()[transaction];
            Operation invocation = history.get(transactions.invocation()[transaction]);
            long invoked = invocation.index();
            String process = invocation.describeProcess();
            if (completion == History.NONE) {
                return process + ", operation " + invoked + ", never completed";
            }
            Operation completed = history.get(completion);
            String outcome = completed.type() == Operation.Type.OK
                    ? ""
                    : ", " + completed.type().word();
            return process + ", operations " + invoked + " and " + completed.index() + outcome;
        }

        /** Returns the history indices of the transactions' invocations. */
        List<Long> invocations(int... ids) {
            return IntStream.of(ids)
                    .mapToObj(transaction -> transactions
                            .history()
                            .get(transactions.invocation()[transaction])
                            .index())
                    .toList();
        }

        /** Returns the highest history index among the operations of these transactions. */
        long end(int... ids) {
            return IntStream.of(ids)
                    .map(transaction -> Math.max(
                            transactions.invocation()[transaction], transactions.completion()[transaction]))
                    .mapToLong(index -> transactions.history().get(index).index())
                    .max()
                    .orElse(-1);
        }

        /** Formats each micro-operation: {@code r 5 [1 2]}, {@code append 6 3}. */
        List<String> microOperations(int transaction) {
            List<String> texts = new ArrayList<>();
            for (Object mop : value(transaction)) {
                List<?> parts = (List<?>) mop;
                texts.add(parts.get(0) + " " + text(parts.get(1)) + " " + text(parts.get(2)));
            }
            return texts;
        }

        /** Describes a transaction in one line. */
        String describe(int transaction) {
            return identify(transaction) + ": " + String.join(", ", microOperations(transaction));
        }

        /** Formats a value, omitting the middle of a long list. */
        static String text(@Nullable Object value) {
            if (!(value instanceof List<?> list)) {
                return Literal.of(value);
            }
            StringBuilder text = new StringBuilder("[");
            int half = MAX_LIST_LENGTH / 2;
            boolean elide = list.size() > MAX_LIST_LENGTH;
            for (int i = 0; i < list.size(); i++) {
                if (elide && i == half) {
                    text.append(" …");
                    i = list.size() - half;
                }
                text.append(i == 0 ? "" : " ").append(text(list.get(i)));
            }
            return text.append(']').toString();
        }

        /** Returns the invocations and completions of these transactions, in history order. */
        List<Operation> operations(int... ids) {
            TreeSet<Integer> indices = new TreeSet<>();
            for (int transaction : ids) {
                indices.add(transactions.invocation()[transaction]);
                if (transactions.completion()[transaction] != History.NONE) {
                    indices.add(transactions.completion()[transaction]);
                }
            }
            return indices.stream().map(transactions.history()::get).toList();
        }

        TransactionTable transactions() {
            return transactions;
        }
    }

    /** Explains the edges of a dependency cycle. */
    interface Explainer {
        /** Returns the reason why {@code from} precedes {@code to}, as a clause that can follow "because". */
        String explain(Edge step, String from, String to);

        /** Returns the edge's label for a diagram, such as {@code key 5}; empty for process and real-time edges. */
        String label(Edge step);

        /** Returns the transactions that establish the version order on which this edge relies. */
        int[] witnesses(Edge step);
    }

    /** Explains process and real-time edges. */
    static final class Orderings {
        private static final long MIN_GAP_NANOS = 50_000;

        private Orderings() {}

        /** Returns the reason for a process or real-time edge, as a clause that can follow "because". */
        static String explain(Edge step, TransactionTable transactions, String from, String to) {
            TransactionReader.Source history = transactions.history();
            if (step.type() == Edge.Type.PROCESS) {
                Operation first = history.get(transactions.invocation()[step.from()]);
                return first.describeProcess() + " ran " + from + " before " + to;
            }
            Operation completed = history.get(transactions.completion()[step.from()]);
            Operation invoked = history.get(transactions.invocation()[step.to()]);
            String gap = "";
            long nanos = invoked.time() - completed.time();
            if (completed.time() >= 0 && nanos >= MIN_GAP_NANOS) {
                gap = nanos < 1e9
                        ? String.format(Locale.ROOT, "%.1f ms ", nanos / 1e6)
                        : String.format(Locale.ROOT, "%.1f s ", nanos / 1e9);
            }
            return from + " completed (operation " + completed.index() + ") " + gap + "before " + to
                    + " was invoked (operation " + invoked.index() + ")";
        }
    }

    /** The details of an anomaly on one key. */
    record OnKey(@Nullable Object key) {}

    record NoDetails() {}
}
