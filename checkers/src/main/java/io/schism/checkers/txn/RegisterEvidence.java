package io.schism.checkers.txn;

import io.schism.checkers.Evidence;
import io.schism.checkers.txn.AnomalyEvidence.Explainer;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.DependencyCycle.Edge;
import io.schism.checkers.txn.VersionSource.VersionEdges;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds the evidence for register anomalies other than dependency cycles. */
final class RegisterEvidence {
    private final TransactionTable transactions;
    private final TransactionFormatter formatter;
    private final AnomalyEvidence evidence;

    RegisterEvidence(TransactionFormatter formatter) {
        this.transactions = formatter.transactions();
        this.formatter = formatter;
        this.evidence = new AnomalyEvidence(formatter);
    }

    Evidence internalAnomaly(RwRegister.RegisterSemantics.InternalAnomaly internalAnomaly) {
        return evidence.nonCycle(
                "internal",
                internalAnomaly.message(),
                new AnomalyEvidence.NoDetails(),
                List.of(),
                internalAnomaly.transaction());
    }

    private AnomalyEvidence.OnKey details(int keyNumber) {
        return new AnomalyEvidence.OnKey(transactions.codes().keyOf(keyNumber));
    }

    private String keyText(int keyNumber) {
        return TransactionFormatter.text(transactions.codes().keyOf(keyNumber));
    }

    Evidence badRead(String anomaly, int mop, int writer, String suffix) {
        int keyNumber = transactions.key()[mop];
        return evidence.nonCycle(
                anomaly,
                "T2 read key " + keyText(keyNumber) + " as " + TransactionFormatter.text(formatter.valueOf(mop)) + ", "
                        + suffix,
                details(keyNumber),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Type.WR)),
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
        String message = "T1 read key " + keyText(keyNumber) + " as "
                + TransactionFormatter.text(formatter.valueOf(mop)) + ", which no transaction wrote";
        int[] ids = witness < 0 || witness == reader ? new int[] {reader} : new int[] {reader, witness};
        return evidence.nonCycle("unwritten-read", message, details(keyNumber), List.of(), ids);
    }

    Evidence lostUpdate(int keyNumber, long version, int one, int other) {
        return evidence.nonCycle(
                "lost-update",
                "T1 and T2 both read key " + keyText(keyNumber) + " as "
                        + TransactionFormatter.text(transactions.codes().value(version))
                        + " and both overwrote it",
                details(keyNumber),
                List.of(new CycleDrawing.Arrow(0, 1, Edge.Type.RW), new CycleDrawing.Arrow(1, 0, Edge.Type.RW)),
                one,
                other);
    }

    /** Builds the evidence for a cyclic version order. The caller must first call {@code key.load(keyNumber)}. */
    Evidence cyclicVersions(int keyNumber, RegisterKey key, VersionSource source, int[] cycle, VersionEdges all) {
        List<Integer> ids = new ArrayList<>();
        List<String> clauses = new ArrayList<>();
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < cycle.length; i++) {
            int earlier = cycle[i];
            int later = cycle[(i + 1) % cycle.length];
            values.add(transactions.codes().value(key.code[earlier]));
            String both = TransactionFormatter.text(transactions.codes().value(key.code[earlier])) + " before "
                    + TransactionFormatter.text(transactions.codes().value(key.code[later]));
            int found = all.find(earlier, later);
            if (found < 0) {
                String first = TransactionFormatter.text(transactions.codes().value(key.code[0]));
                clauses.add(both + initialBasis(key, first));
                continue;
            }
            int before = VersionEdges.earlier(all.witnesses()[found]);
            int after = VersionEdges.later(all.witnesses()[found]);
            clauses.add(both + " (" + name(ids, before) + " and " + name(ids, after) + ")");
        }
        record Cycle(@Nullable Object key, List<@Nullable Object> versions, List<String> sources) {}
        return evidence.nonCycle(
                "cyclic-versions",
                "adding the assumption " + source.optionName() + " makes the version order of key " + keyText(keyNumber)
                        + " cyclic: " + String.join(", ", clauses),
                new Cycle(transactions.codes().keyOf(keyNumber), values, List.of(source.optionName())),
                List.of(),
                ids.stream().mapToInt(Integer::intValue).toArray());
    }

    /** Builds the evidence for transactions whose writes of one key form a cycle under the given assumptions. */
    Evidence writeCycle(List<InterleavedWrites.WriteOrder> cycle, List<VersionSource> sources) {
        List<Integer> ids = new ArrayList<>();
        List<String> clauses = new ArrayList<>();
        List<CycleDrawing.Arrow> arrows = new ArrayList<>();
        for (InterleavedWrites.WriteOrder step : cycle) {
            arrows.add(new CycleDrawing.Arrow(arrows.size(), (arrows.size() + 1) % cycle.size(), Edge.Type.WW));
            clauses.add(write(ids, step.earlier()) + " precedes " + write(ids, step.later()));
        }
        for (InterleavedWrites.WriteOrder step : cycle) {
            name(ids, VersionEdges.earlier(step.witnesses()));
            name(ids, VersionEdges.later(step.witnesses()));
        }
        int keyNumber = transactions.key()[cycle.get(0).earlier()];
        return evidence.nonCycle(
                "G0",
                "the writes of key " + keyText(keyNumber) + " form a cycle (assuming "
                        + sources.stream().map(VersionSource::optionName).collect(Collectors.joining(", ")) + "): "
                        + String.join(", and ", clauses),
                details(keyNumber),
                arrows,
                ids.stream().mapToInt(Integer::intValue).toArray());
    }

    private String write(List<Integer> ids, int mop) {
        return name(ids, transactions.owner()[mop]) + "'s write of "
                + TransactionFormatter.text(formatter.valueOf(mop));
    }

    private static String initialBasis(RegisterKey key, String value) {
        return key.initialIsAssumed()
                ? " (assuming that " + value + " is the initial value, because no transaction wrote it)"
                : " (" + value + " is the initial value)";
    }

    private static String name(List<Integer> ids, int transaction) {
        if (!ids.contains(transaction)) {
            ids.add(transaction);
        }
        return "T" + (ids.indexOf(transaction) + 1);
    }

    /** Explains the dependencies between register transactions. */
    @SuppressWarnings("ReferenceEquality") // NONE is a sentinel
    static final class Explanations implements Explainer {
        private static final int[] NONE = {};

        private final TransactionTable transactions;
        private final RegisterAnalysis analysis;

        Explanations(TransactionTable transactions, RegisterAnalysis analysis) {
            this.transactions = transactions;
            this.analysis = analysis;
        }

        /** The key and the two versions that cause a data dependency. */
        private record Reason(int key, long earlier, long later, int[] witnesses) {}

        @Override
        public String explain(Edge step, String from, String to) {
            if (step.type() == Edge.Type.PROCESS || step.type() == Edge.Type.REALTIME) {
                return AnomalyEvidence.Orderings.explain(step, transactions, from, to);
            }
            Reason reason = reason(step);
            String key = TransactionFormatter.text(transactions.codes().keyOf(reason.key()));
            String earlier = text(reason.earlier());
            String later = text(reason.later());
            if (step.type() == Edge.Type.WR) {
                return to + " read key " + key + " as " + later + ", which " + from + " wrote";
            }
            String first = from
                    + (step.type() == Edge.Type.WW ? " set key " + key + " to " : " read key " + key + " as ")
                    + earlier;
            return first + " and " + to + " wrote the later version " + later + orderBasis(reason);
        }

        @Override
        public String label(Edge step) {
            boolean order = step.type() == Edge.Type.PROCESS || step.type() == Edge.Type.REALTIME;
            return order
                    ? ""
                    : "key "
                            + TransactionFormatter.text(
                                    transactions.codes().keyOf(reason(step).key()));
        }

        private String orderBasis(Reason reason) {
            if (reason.witnesses() == NONE) {
                return initialBasis(analysis.load(reason.key()), text(reason.earlier()));
            }
            return " (assuming "
                    + analysis.sources().stream().map(VersionSource::optionName).collect(Collectors.joining(", "))
                    + ")";
        }

        @Override
        public int[] witnesses(Edge step) {
            boolean data = step.type() == Edge.Type.WW || step.type() == Edge.Type.RW;
            return data ? reason(step).witnesses() : NONE;
        }

        private Reason reason(Edge step) {
            for (int a = transactions.first()[step.from()]; a < transactions.end()[step.from()]; a++) {
                Reason reason = reason(step, transactions.key()[a]);
                if (reason != null) {
                    return reason;
                }
            }
            throw new IllegalStateException("no " + step.type() + " dependency between transactions " + step.from()
                    + " and " + step.to() + ", although the graph has that edge");
        }

        private @Nullable Reason reason(Edge step, int keyNumber) {
            RegisterKey key = analysis.load(keyNumber);
            int from = RegisterKey.NONE;
            int to = RegisterKey.NONE;
            for (int access = 0; access < key.accesses; access++) {
                from = key.transaction[access] == step.from() ? access : from;
                to = key.transaction[access] == step.to() ? access : to;
            }
            if (from == RegisterKey.NONE || to == RegisterKey.NONE) {
                return null;
            }
            if (step.type() == Edge.Type.WR) {
                int version = key.writtenVersion[from];
                return version != RegisterKey.NONE && version == key.readVersion[to]
                        ? new Reason(keyNumber, key.code[version], key.code[version], NONE)
                        : null;
            }
            int earlier = step.type() == Edge.Type.WW ? key.writtenVersion[from] : key.readVersion[from];
            int later = key.writtenVersion[to];
            if (earlier == RegisterKey.NONE || later == RegisterKey.NONE) {
                return null;
            }
            if (earlier == 0) {
                return new Reason(keyNumber, key.code[0], key.code[later], NONE);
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
            return TransactionFormatter.text(transactions.codes().value(code));
        }
    }
}
