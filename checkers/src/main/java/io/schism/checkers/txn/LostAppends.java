package io.schism.checkers.txn;

import io.schism.checkers.Evidence;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.LossWitnesses;
import io.schism.checkers.txn.DependencyCycle.Edge;
import io.schism.checkers.txn.TransactionTable.Codes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import shaded.schism.com.carrotsearch.hppc.LongHashSet;
import shaded.schism.com.carrotsearch.hppc.LongIntHashMap;

/**
 * Finds the lost writes of a list-append history. An acknowledged append is lost if the last read of its key lacks it,
 * although that read was invoked after the append and every read that returned it had completed, and if that read is
 * more than stale: the list has since continued without the element, or the {@link LossWitnesses} agree.
 *
 * <p>A model without real-time order lets a read return an old state. The loss then counts only if it causes an anomaly
 * that the model forbids, which is reported after it as the proof.
 */
final class LostAppends implements Anomalies.LostWrites {
    private final TransactionTable transactions;
    private final AppendSemantics semantics;
    private final AppendEvidence evidence;
    private final AppendEvidence.Explanations explanations;

    LostAppends(
            TransactionTable transactions,
            AppendSemantics semantics,
            AppendEvidence evidence,
            AppendEvidence.Explanations explanations) {
        this.transactions = transactions;
        this.semantics = semantics;
        this.evidence = evidence;
        this.explanations = explanations;
    }

    /**
     * One lost append.
     *
     * @param read the last read of the key
     * @param seenBy an earlier read that returned the element; negative if there is none
     * @param proof the transactions which show that the last read is more than stale
     */
    private record Loss(int append, int read, int seenBy, List<Integer> proof) {}

    @Override
    public Found find(List<DependencyCycle> cycles, Set<String> forbidden) {
        Map<Integer, Loss> losses = new TreeMap<>();
        TransactionTable.ByKey byKey = transactions.byKey();
        for (int key = 0; key < transactions.codes().keyCount(); key++) {
            lossesOf(Arrays.copyOfRange(byKey.mops(), byKey.start()[key], byKey.start()[key + 1]))
                    .forEach(loss -> losses.put(loss.append(), loss));
        }
        boolean realTime = forbidden.contains(Anomalies.MISSED_WRITE);
        Set<Integer> inCycles = new HashSet<>();
        Set<DependencyCycle> replaced = new HashSet<>();
        for (DependencyCycle cycle : losses.isEmpty() ? List.<DependencyCycle>of() : cycles) {
            for (Edge step : cycle.steps()) {
                int append = explanations.laterAppend(step);
                if (losses.containsKey(append)) {
                    inCycles.add(append);
                    if (realTime) {
                        replaced.add(cycle);
                    }
                }
            }
        }
        List<Supplier<Evidence>> writes = new ArrayList<>();
        for (Loss loss : losses.values()) {
            if (realTime
                    || inCycles.contains(loss.append())
                    || (forbidden.contains("incompatible-order") && overwritten(loss.read(), loss.seenBy()))) {
                writes.add(() -> evidence.lostAppend(loss.append(), loss.read(), loss.proof()));
            }
        }
        return new Found(writes, replaced);
    }

    /** Returns the losses among the micro-operations of one key, which are in the order of their invocations. */
    private List<Loss> lossesOf(int[] mops) {
        int[] reads = Arrays.stream(mops)
                .filter(mop -> transactions.kind()[mop] == TransactionTable.READ)
                .toArray();
        if (reads.length == 0) {
            return List.of();
        }
        int last = reads[reads.length - 1];
        LongHashSet surviving = new LongHashSet();
        for (int read : reads) {
            if (!precedes(read, last)) {
                surviving.addAll(elements(read));
            }
        }
        List<Integer> lost = new ArrayList<>();
        for (int mop : mops) {
            if (transactions.kind()[mop] == TransactionTable.WRITE
                    && precedes(mop, last)
                    && !surviving.contains(transactions.value()[mop])) {
                lost.add(mop);
            }
        }
        return lost.isEmpty() ? List.of() : proven(lost, mops, reads, last);
    }

    /** Returns the losses among the appends that the last read lacks. */
    private List<Loss> proven(List<Integer> appends, int[] mops, int[] reads, int last) {
        LongIntHashMap seenBy = new LongIntHashMap();
        for (int read : reads) {
            for (long element : elements(read)) {
                seenBy.put(element, read);
            }
        }
        LongHashSet remaining = LongHashSet.from(elements(last));
        int newest = -1;
        LossWitnesses witnesses = new LossWitnesses();
        for (int mop : mops) {
            if (transactions.kind()[mop] == TransactionTable.WRITE
                    && remaining.remove(transactions.value()[mop])) {
                newest = Math.max(newest, transactions.owner()[mop]);
            }
            if (transactions.outcome()[transactions.owner()[mop]] == TransactionTable.OK) {
                witnesses.served(completion(mop));
            }
        }
        // A list that ends with an element that no transaction appended is no earlier state either.
        boolean foreign = remaining.contains(transactions.value()[last]);
        List<Integer> witnessing = witnessing(reads, witnesses);
        List<Loss> losses = new ArrayList<>();
        for (int append : appends) {
            int seen = seenBy.getOrDefault(transactions.value()[append], -1);
            int missingSince = Math.max(after(append), seen < 0 ? 0 : after(seen));
            if (foreign) {
                losses.add(new Loss(append, last, seen, List.of()));
            } else if (after(append) <= newest) {
                losses.add(new Loss(append, last, seen, List.of(newest)));
            } else if (overwritten(last, seen)) {
                losses.add(new Loss(append, last, seen, List.of(transactions.owner()[seen])));
            } else if (!witnessing.isEmpty() && missingSince <= witnessing.get(0)) {
                losses.add(new Loss(append, last, seen, witnessing));
            }
        }
        return losses;
    }

    /**
     * Returns the transactions of the last reads that suffice to show a loss, earliest first; empty if all reads do
     * not. Reads that add no witness are left out.
     */
    private List<Integer> witnessing(int[] reads, LossWitnesses witnesses) {
        List<Integer> owners = new ArrayList<>();
        for (int i = reads.length - 1; i >= 0; i--) {
            if (witnesses.lacks(completion(reads[i]))) {
                owners.add(0, transactions.owner()[reads[i]]);
            }
            if (witnesses.showLoss()) {
                return owners;
            }
        }
        return List.of();
    }

    private Operation completion(int mop) {
        return transactions.history().get(transactions.completion()[transactions.owner()[mop]]);
    }

    /** Returns the first transaction that was invoked after that of a micro-operation had completed {@code ok}. */
    private int after(int mop) {
        return transactions.after()[transactions.owner()[mop]];
    }

    /** Returns whether the transaction of one micro-operation completed {@code ok} before that of another began. */
    private boolean precedes(int earlier, int later) {
        return after(earlier) <= transactions.owner()[later];
    }

    /** Returns whether the last read is more than an old state of the list that had the element. */
    private boolean overwritten(int read, int seenBy) {
        long[] last = elements(read);
        return seenBy >= 0 && !Arrays.equals(last, Arrays.copyOf(elements(seenBy), last.length));
    }

    private long[] elements(int read) {
        return transactions.value()[read] == Codes.NIL ? new long[0] : semantics.elements(read);
    }
}
