package io.schism.checkers.txn;

import static io.schism.checkers.txn.TransactionTable.ABSENT;

import io.schism.checkers.txn.TransactionTable.Codes;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.LongIntHashMap;

/**
 * Checks every read of a key element by element. This is expensive, so it runs only for keys whose version order is
 * already known to be anomalous.
 */
final class AppendElementChecker {
    private static final int UNKNOWN = -1;

    private final TransactionTable transactions;
    private final AppendSemantics semantics;
    private final AppendEvidence evidence;
    private final Anomalies anomalies;
    private final boolean emptyAtStart;
    private final Predicate<@Nullable Object> hasAllAppends;

    AppendElementChecker(
            TransactionTable transactions,
            AppendSemantics semantics,
            AppendEvidence evidence,
            Anomalies anomalies,
            boolean emptyAtStart,
            Predicate<@Nullable Object> hasAllAppends) {
        this.transactions = transactions;
        this.semantics = semantics;
        this.hasAllAppends = hasAllAppends;
        this.evidence = evidence;
        this.anomalies = anomalies;
        this.emptyAtStart = emptyAtStart;
    }

    /**
     * Checks every read of one key.
     *
     * @param order the key's version order
     * @param appends maps each value to its offset among the key's micro-operations; negative if it was never appended
     * @param mops the micro-operations; the key's range is from {@code from} (inclusive) to {@code to} (exclusive)
     */
    void check(int[] order, LongIntHashMap appends, int[] mops, int from, int to) {
        dirtyUpdates(order);
        int emptyReader = UNKNOWN;
        for (int i = from; i < to && emptyReader < 0; i++) {
            if (transactions.kind()[mops[i]] == TransactionTable.READ
                    && transactions.value()[mops[i]] == Codes.NIL) {
                emptyReader = transactions.owner()[mops[i]];
            }
        }
        for (int i = from; i < to; i++) {
            int mop = mops[i];
            if (transactions.kind()[mop] == TransactionTable.READ
                    && transactions.value()[mop] != Codes.NIL) {
                list(mop, appends, mops, from, emptyReader);
            }
        }
    }

    private void list(int mop, LongIntHashMap appends, int[] mops, int from, int emptyReader) {
        boolean complete =
                hasAllAppends.test(transactions.codes().keyOf(transactions.key()[mop]));
        Set<@Nullable Object> distinct = new HashSet<>();
        boolean aborted = false;
        boolean unwritten = false;
        boolean duplicate = false;
        int witness = emptyReader;
        for (long code : semantics.elements(mop)) {
            Object element = transactions.codes().value(code);
            int append = appends.getOrDefault(code, ABSENT);
            if (append >= 0) {
                int writer = transactions.owner()[mops[from + append]];
                witness = witness < 0 ? writer : witness;
                if (!aborted && !transactions.mayHaveCommitted(writer)) {
                    aborted = true;
                    anomalies.add("G1a", () -> evidence.abortedRead(mop, writer, element));
                }
            } else if (complete && !unwritten && (witness >= 0 || emptyAtStart)) {
                unwritten = true;
                int finalWitness = witness;
                anomalies.add("unwritten-read", () -> evidence.unwrittenRead(mop, element, finalWitness));
            }
            if (!distinct.add(element) && !duplicate) {
                duplicate = true;
                anomalies.add("duplicate-elements", () -> evidence.duplicate(mop, element));
            }
        }
    }

    /** Reports committed appends that follow an aborted one with only indeterminate appends in between. */
    private void dirtyUpdates(int[] order) {
        int aborted = UNKNOWN;
        for (int mop : order) {
            if (mop < 0) {
                continue;
            }
            switch (transactions.outcome()[transactions.owner()[mop]]) {
                case TransactionTable.FAIL -> aborted = aborted == UNKNOWN ? mop : aborted;
                case TransactionTable.OK -> {
                    if (aborted != UNKNOWN) {
                        int abortedAppend = aborted;
                        anomalies.add("dirty-update", () -> evidence.dirtyUpdate(abortedAppend, mop));
                    }
                    aborted = UNKNOWN;
                }
                default -> {}
            }
        }
    }
}
