package io.schism.checkers.txn;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.Operation;
import io.schism.checkers.txn.AnomalyEvidence.Explainer;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.DependencyCycle.Edge;
import io.schism.checkers.txn.TransactionTable.Codes;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the evidence for non-cycle anomalies in list-append histories. */
final class AppendEvidence {
    private final TransactionTable transactions;
    private final TransactionFormatter formatter;
    private final AppendSemantics semantics;
    private final AnomalyEvidence evidence;

    AppendEvidence(TransactionFormatter formatter, AppendSemantics semantics) {
        this.transactions = formatter.transactions();
        this.formatter = formatter;
        this.semantics = semantics;
        this.evidence = new AnomalyEvidence(formatter);
    }

    Evidence internalAnomaly(String anomaly, AppendSemantics.InternalAnomaly internalAnomaly) {
        return evidence.nonCycle(
                anomaly,
                internalAnomaly.message(),
                new AnomalyEvidence.NoDetails(),
                List.of(),
                internalAnomaly.transaction());
    }

    private String keyText(int mop) {
        return TransactionFormatter.text(transactions.codes().keyOf(transactions.key()[mop]));
    }

    private String text(int mop) {
        return TransactionFormatter.text(formatter.valueOf(mop));
    }

    private AnomalyEvidence.OnKey details(int key) {
        return new AnomalyEvidence.OnKey(transactions.codes().keyOf(key));
    }

    Evidence incompatible(AppendSemantics.IncompatibleReads clash) {
        String name = TransactionFormatter.text(transactions.codes().keyOf(clash.key()));
        return evidence.nonCycle(
                "incompatible-order",
                "T1 and T2 read incompatible lists from key " + name + ": neither is a prefix of the other",
                details(clash.key()),
                List.of(),
                clash.one(),
                clash.other());
    }

    /**
     * Builds the evidence for an acknowledged append that the last read of its key lacks.
     *
     * @param proof the transactions which show that the read is more than stale
     */
    Evidence lostAppend(int append, int read, List<Integer> proof) {
        int writer = transactions.owner()[append];
        int reader = transactions.owner()[read];
        Operation acknowledged = transactions.history().get(transactions.completion()[writer]);
        Operation missed = transactions.history().get(transactions.completion()[reader]);
        String message = "Lost write: T1's append of " + text(append) + " to key " + keyText(append)
                + " was acknowledged " + where(acknowledged) + " and then lost: T2 read " + text(read) + " "
                + where(missed) + ", and no later read returned " + text(append);
        record Loss(@Nullable Object key, @Nullable Object element, long failing) {}
        return evidence.nonCycle(
                Anomaly.LOST_WRITE.id(),
                message,
                new Loss(details(transactions.key()[append]).key(), formatter.valueOf(append), missed.index()),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Type.REALTIME)),
                Stream.concat(Stream.of(writer, reader), proof.stream())
                        .distinct()
                        .mapToInt(Integer::intValue)
                        .toArray());
    }

    private static String where(Operation completion) {
        return completion.origin() + Formats.at(completion.time());
    }

    Evidence intermediateRead(int mop, int writer) {
        return evidence.nonCycle(
                "G1b",
                "T2 read key " + keyText(mop) + " as " + text(mop)
                        + ", an intermediate state of T1, which appended to it again",
                details(transactions.key()[mop]),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Type.WR)),
                writer,
                transactions.owner()[mop]);
    }

    Evidence abortedRead(int mop, int writer, @Nullable Object element) {
        return evidence.nonCycle(
                "G1a",
                "T2 read " + TransactionFormatter.text(element) + " in key " + keyText(mop)
                        + ", which was appended by the failed transaction T1",
                details(transactions.key()[mop]),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Type.WR)),
                writer,
                transactions.owner()[mop]);
    }

    /**
     * Builds the evidence for a read of an element that no transaction appended.
     *
     * @param witness a transaction that shows the element was not part of the initial state; negative if none is needed
     */
    Evidence unwrittenRead(int mop, @Nullable Object element, int witness) {
        int reader = transactions.owner()[mop];
        String message = "T1 read " + TransactionFormatter.text(element) + " in key " + keyText(mop)
                + ", which no transaction appended";
        int[] ids = witness < 0 || witness == reader ? new int[] {reader} : new int[] {reader, witness};
        return evidence.nonCycle("unwritten-read", message, details(transactions.key()[mop]), List.of(), ids);
    }

    Evidence duplicate(int mop, @Nullable Object element) {
        return evidence.nonCycle(
                "duplicate-elements",
                "T1 read a list from key " + keyText(mop) + " that contains " + TransactionFormatter.text(element)
                        + " more than once",
                details(transactions.key()[mop]),
                List.of(),
                transactions.owner()[mop]);
    }

    Evidence dirtyUpdate(int aborted, int committed) {
        int key = transactions.key()[aborted];
        return evidence.nonCycle(
                "dirty-update",
                "T2 appended " + text(committed) + " to key " + keyText(aborted) + " after " + text(aborted)
                        + ", which was appended by the failed transaction T1",
                details(key),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Type.WW)),
                transactions.owner()[aborted],
                transactions.owner()[committed],
                semantics.longestReader(key));
    }

    Evidence reorderedAppends(int key, int earlier, int later) {
        return evidence.nonCycle(
                "cyclic-versions",
                "T1 appended " + text(earlier) + " to key " + keyText(earlier) + " before " + text(later)
                        + ", but T2 read " + text(later) + " without " + text(earlier) + " before it",
                details(key),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Type.WR)),
                transactions.owner()[earlier],
                semantics.longestReader(key));
    }

    Evidence lostUpdate(int key, String state, List<Integer> writers) {
        return evidence.nonCycle(
                "lost-update",
                "T1 and T2 read the same version of key "
                        + TransactionFormatter.text(transactions.codes().keyOf(key)) + " (" + state
                        + ") and both appended to it",
                details(key),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Type.RW), new CycleDrawing.Arrow(1, 0, Edge.Type.RW)),
                writers.get(0),
                writers.get(1));
    }

    /** Explains the dependencies between list-append transactions. */
    static final class Explanations implements Explainer {
        private static final int[] NONE = {};

        private final TransactionTable transactions;
        private final TransactionFormatter formatter;
        private final AppendSemantics semantics;
        private final AppendAnalysis analysis;

        Explanations(TransactionFormatter formatter, AppendSemantics semantics, AppendAnalysis analysis) {
            this.transactions = formatter.transactions();
            this.formatter = formatter;
            this.semantics = semantics;
            this.analysis = analysis;
        }

        @Override
        public String explain(Edge step, String from, String to) {
            int[] pair = pair(step);
            return switch (step.type()) {
                case WW ->
                    (versionIndex(pair[1]) < 0
                                    ? "the longest read of key %3$s ends with %1$s's append of %2$s and lacks %4$s's append of %5$s"
                                    : "%s appended %s to key %s and %s appended %s after it")
                            .formatted(from, text(pair[0]), keyText(pair[0]), to, text(pair[1]));
                case WR ->
                    "%s read key %s as %s, which ends with %s's append"
                            .formatted(to, keyText(pair[1]), text(pair[1]), from);
                case RW ->
                    (contains(pair[0], pair[1])
                                    ? "%s read key %s as %s, but in the longest read its last element precedes %s's append of %s"
                                    : "%s read key %s as %s and so did not observe %s's append of %s")
                            .formatted(from, keyText(pair[0]), text(pair[0]), to, text(pair[1]));
                case PROCESS, REALTIME -> AnomalyEvidence.Orderings.explain(step, transactions, from, to);
            };
        }

        @Override
        public String label(Edge step) {
            int[] pair = pair(step);
            return pair.length == 0 ? "" : "key " + keyText(pair[0]);
        }

        @Override
        public int[] witnesses(Edge step) {
            if (step.type() != Edge.Type.WW && step.type() != Edge.Type.RW) {
                return NONE;
            }
            int key = transactions.key()[pair(step)[1]];
            return analysis.order(key).length == 0 ? NONE : new int[] {semantics.longestReader(key)};
        }

        /** Returns the append to which a ww or rw edge leads, or -1 for any other edge. */
        int laterAppend(Edge step) {
            return step.type() == Edge.Type.WW || step.type() == Edge.Type.RW ? pair(step)[1] : -1;
        }

        /**
         * Returns whether the list that a read returned contains the element of an append. If an rw edge leads from the
         * read to the append, the list can contain the element only if the key's reads contradict each other.
         */
        private boolean contains(int read, int append) {
            return formatter.valueOf(read) instanceof List<?> list
                    && list.stream()
                            .anyMatch(element -> transactions.codes().code(element)
                                    == transactions.value()[append]);
        }

        /** Returns the two micro-operations that cause a data dependency; empty for other edges. */
        private int[] pair(Edge step) {
            if (step.type() == Edge.Type.PROCESS || step.type() == Edge.Type.REALTIME) {
                return NONE;
            }
            for (int a = transactions.first()[step.from()]; a < transactions.end()[step.from()]; a++) {
                for (int b = transactions.first()[step.to()]; b < transactions.end()[step.to()]; b++) {
                    if (transactions.key()[a] == transactions.key()[b] && causes(step.type(), a, b)) {
                        return new int[] {a, b};
                    }
                }
            }
            throw new IllegalStateException("no " + step.type() + " dependency between transactions " + step.from()
                    + " and " + step.to() + ", although the graph has that edge");
        }

        private boolean causes(Edge.Type type, int a, int b) {
            boolean aWrites = transactions.kind()[a] == TransactionTable.WRITE;
            boolean bWrites = transactions.kind()[b] == TransactionTable.WRITE;
            return switch (type) {
                case WW -> aWrites && bWrites && follows(versionIndex(a), b);
                case WR ->
                    aWrites
                            && reads(b)
                            && transactions.value()[b] == transactions.value()[a];
                case RW -> reads(a) && bWrites && follows(versionIndexOfRead(a), b);
                case PROCESS, REALTIME -> false;
            };
        }

        private boolean reads(int mop) {
            return transactions.kind()[mop] == TransactionTable.READ;
        }

        private boolean follows(int version, int append) {
            int[] order = analysis.order(transactions.key()[append]);
            if (version < -1) {
                return false;
            }
            int versionIndex = versionIndex(append);
            return versionIndex < 0 ? version == order.length - 1 : version + 1 == versionIndex;
        }

        /** Returns the index of an append in its key's version order, or -2 if no read observed it. */
        private int versionIndex(int append) {
            int[] order = analysis.order(transactions.key()[append]);
            for (int i = 0; i < order.length; i++) {
                if (order[i] == append) {
                    return i;
                }
            }
            return -2;
        }

        private int versionIndexOfRead(int read) {
            long last = transactions.value()[read];
            if (last == Codes.NIL) {
                return -1;
            }
            int key = transactions.key()[read];
            long[] longest = semantics.longest(key);
            long[] distinct =
                    Arrays.stream(longest, 0, semantics.length(key)).distinct().toArray();
            for (int i = 0; i < distinct.length; i++) {
                if (distinct[i] == last) {
                    return i;
                }
            }
            return -2;
        }

        private String keyText(int mop) {
            return TransactionFormatter.text(
                    transactions.codes().keyOf(transactions.key()[mop]));
        }

        private String text(int mop) {
            return TransactionFormatter.text(formatter.valueOf(mop));
        }
    }
}
