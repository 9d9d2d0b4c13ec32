package io.schism.checkers.txn;

import io.schism.checkers.Evidence;
import io.schism.checkers.txn.AnomalyEvidence.Explainer;
import io.schism.checkers.txn.AnomalyEvidence.Transcript;
import io.schism.checkers.txn.DependencyCycle.Edge;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.VersionSource.VersionEdges;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds the evidence for register anomalies other than dependency cycles. */
final class RegisterEvidence {
    private static final String WAS_FIRST = " is the initial value";

    private final TransactionTable transactions;
    private final Transcript transcript;
    private final AnomalyEvidence evidence;

    RegisterEvidence(Transcript transcript) {
        this.transactions = transcript.transactions();
        this.transcript = transcript;
        this.evidence = new AnomalyEvidence(transcript);
    }

    Evidence misread(RwRegister.Registers.Misread misread) {
        return evidence.plain("internal", misread.sentence(), Map.of(), List.of(), misread.transaction());
    }

    private Map<String, @Nullable Object> details(int keyNumber) {
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("key", transactions.codes().keyOf(keyNumber));
        return details;
    }

    private String keyText(int keyNumber) {
        return Transcript.text(transactions.codes().keyOf(keyNumber));
    }

    Evidence badRead(String anomaly, int mop, int writer, String what) {
        int keyNumber = transactions.key()[mop];
        return evidence.plain(
                anomaly,
                "T2 read key " + keyText(keyNumber) + " as " + Transcript.text(transcript.valueOf(mop)) + ", " + what,
                details(keyNumber),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Why.WR)),
                writer,
                transactions.owner()[mop]);
    }

    /**
     * Builds the evidence for a read of a value that no transaction wrote.
     *
     * @param witness a transaction that read a different unwritten value; negative if none is needed
     */
    Evidence unwrittenRead(int keyNumber, int mop, int witness) {
        int reader = transactions.owner()[mop];
        String sentence = "T1 read key " + keyText(keyNumber) + " as " + Transcript.text(transcript.valueOf(mop))
                + ", which no transaction wrote";
        int[] some = witness < 0 || witness == reader ? new int[] {reader} : new int[] {reader, witness};
        return evidence.plain("unwritten-read", sentence, details(keyNumber), List.of(), some);
    }

    Evidence lostUpdate(int keyNumber, long version, int one, int other) {
        return evidence.plain(
                "lost-update",
                "T1 and T2 both read key " + keyText(keyNumber) + " as "
                        + Transcript.text(transactions.codes().value(version))
                        + " and both overwrote it",
                details(keyNumber),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Why.RW), new CycleDrawing.Arrow(1, 0, Edge.Why.RW)),
                one,
                other);
    }

    /** Builds the evidence for a cyclic version order. {@code key} must be loaded with {@code keyNumber}. */
    Evidence cyclicVersions(int keyNumber, RegisterKey key, VersionSource source, int[] cycle, VersionEdges all) {
        List<Integer> some = new ArrayList<>();
        List<String> clauses = new ArrayList<>();
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < cycle.length; i++) {
            int earlier = cycle[i];
            int later = cycle[(i + 1) % cycle.length];
            values.add(transactions.codes().value(key.code[earlier]));
            String both = Transcript.text(transactions.codes().value(key.code[earlier])) + " before "
                    + Transcript.text(transactions.codes().value(key.code[later]));
            int found = all.find(earlier, later);
            if (found < 0) {
                String first = Transcript.text(transactions.codes().value(key.code[0]));
                clauses.add(both
                        + (key.code[0] == Codes.NIL ? " (null" + WAS_FIRST + ")" : " (" + first + WAS_FIRST + ")"));
                continue;
            }
            int before = VersionEdges.earlier(all.witnesses()[found]);
            int after = VersionEdges.later(all.witnesses()[found]);
            clauses.add(both + " (" + name(some, before) + " and " + name(some, after) + ")");
        }
        Map<String, @Nullable Object> details = details(keyNumber);
        details.put("versions", values);
        details.put("sources", List.of(source.optionName()));
        return evidence.plain(
                "cyclic-versions",
                "adding the assumption " + source.optionName() + " makes the version order of key " + keyText(keyNumber)
                        + " cyclic: " + String.join(", ", clauses),
                details,
                List.of(),
                some.stream().mapToInt(Integer::intValue).toArray());
    }

    private static String name(List<Integer> some, int transaction) {
        if (!some.contains(transaction)) {
            some.add(transaction);
        }
        return "T" + (some.indexOf(transaction) + 1);
    }

    /** Explains the dependencies between register transactions. */
    static final class Explanations implements Explainer {
        private static final int[] NOBODY = {};

        private final TransactionTable transactions;
        private final RegisterAnalysis analysis;

        Explanations(TransactionTable transactions, RegisterAnalysis analysis) {
            this.transactions = transactions;
            this.analysis = analysis;
        }

        /** The key and the two versions that cause a data dependency. */
        private record Reason(int key, long earlier, long later, int[] witnesses) {}

        @Override
        public String because(Edge step, String from, String to) {
            if (step.why() == Edge.Why.PROCESS || step.why() == Edge.Why.REALTIME) {
                return AnomalyEvidence.Orderings.because(step, transactions, from, to);
            }
            Reason reason = reason(step);
            String key = Transcript.text(transactions.codes().keyOf(reason.key()));
            String earlier = text(reason.earlier());
            String later = text(reason.later());
            if (step.why() == Edge.Why.WR) {
                return to + " read key " + key + " as " + later + ", which " + from + " wrote";
            }
            String first = from
                    + (step.why() == Edge.Why.WW ? " set key " + key + " to " : " read key " + key + " as ")
                    + earlier;
            return first + " and " + to + " wrote the later version " + later + whyLater(reason);
        }

        @Override
        public String about(Edge step) {
            boolean order = step.why() == Edge.Why.PROCESS || step.why() == Edge.Why.REALTIME;
            return order
                    ? ""
                    : "key "
                            + Transcript.text(
                                    transactions.codes().keyOf(reason(step).key()));
        }

        private String whyLater(Reason reason) {
            if (reason.witnesses() == NOBODY) {
                return " (" + text(reason.earlier()) + WAS_FIRST + ")";
            }
            return " (assuming "
                    + analysis.sources().stream().map(VersionSource::optionName).collect(Collectors.joining(", "))
                    + ")";
        }

        @Override
        public int[] witnesses(Edge step) {
            boolean data = step.why() == Edge.Why.WW || step.why() == Edge.Why.RW;
            return data ? reason(step).witnesses() : NOBODY;
        }

        private Reason reason(Edge step) {
            for (int a = transactions.first()[step.from()]; a < transactions.end()[step.from()]; a++) {
                Reason reason = reason(step, transactions.key()[a]);
                if (reason != null) {
                    return reason;
                }
            }
            throw new IllegalStateException("no " + step.why() + " dependency between transactions " + step.from()
                    + " and " + step.to() + ", although the graph has that edge");
        }

        private @Nullable Reason reason(Edge step, int keyNumber) {
            RegisterKey key = analysis.load(keyNumber);
            int from = RegisterKey.NONE;
            int to = RegisterKey.NONE;
            for (int touch = 0; touch < key.touches; touch++) {
                from = key.who[touch] == step.from() ? touch : from;
                to = key.who[touch] == step.to() ? touch : to;
            }
            if (from == RegisterKey.NONE || to == RegisterKey.NONE) {
                return null;
            }
            if (step.why() == Edge.Why.WR) {
                int version = key.left[from];
                return version != RegisterKey.NONE && version == key.seen[to]
                        ? new Reason(keyNumber, key.code[version], key.code[version], NOBODY)
                        : null;
            }
            int earlier = step.why() == Edge.Why.WW ? key.left[from] : key.seen[from];
            int later = key.left[to];
            if (earlier == RegisterKey.NONE || later == RegisterKey.NONE) {
                return null;
            }
            if (earlier == 0) {
                return new Reason(keyNumber, key.code[0], key.code[later], NOBODY);
            }
            VersionEdges known = analysis.known(keyNumber);
            int found = known.find(earlier, later);
            if (found < 0) {
                return null;
            }
            long witness = known.witnesses()[found];
            return new Reason(keyNumber, key.code[earlier], key.code[later], new int[] {
                VersionEdges.earlier(witness), VersionEdges.later(witness)
            });
        }

        private String text(long code) {
            return Transcript.text(transactions.codes().value(code));
        }
    }
}
