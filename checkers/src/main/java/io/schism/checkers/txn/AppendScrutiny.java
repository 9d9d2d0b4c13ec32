package io.schism.checkers.txn;

import io.schism.checkers.txn.AnomalyEvidence.Transcript;
import io.schism.checkers.txn.TransactionTable.Codes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks every read of a key element by element. This is expensive, so it runs only for keys whose version order is
 * already known to be anomalous.
 */
final class AppendScrutiny {
    private static final int UNKNOWN = -1;

    private final TransactionTable transactions;
    private final Transcript transcript;
    private final AppendEvidence evidence;
    private final Anomalies anomalies;
    private final boolean emptyAtStart;

    AppendScrutiny(Transcript transcript, AppendEvidence evidence, Anomalies anomalies, boolean emptyAtStart) {
        this.transactions = transcript.transactions();
        this.transcript = transcript;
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
    void scrutinize(int[] order, LongIndex appends, int[] mops, int from, int to) {
        dirtyUpdates(order);
        int unset = UNKNOWN;
        for (int i = from; i < to && unset < 0; i++) {
            if (transactions.kind()[mops[i]] == TransactionTable.READ
                    && transactions.value()[mops[i]] == Codes.NIL) {
                unset = transactions.owner()[mops[i]];
            }
        }
        for (int i = from; i < to; i++) {
            int mop = mops[i];
            if (transactions.kind()[mop] == TransactionTable.READ
                    && transactions.value()[mop] != Codes.NIL) {
                list(mop, appends, mops, from, unset);
            }
        }
    }

    private void list(int mop, LongIndex appends, int[] mops, int from, int unset) {
        List<?> list = (List<?>) transcript.valueOf(mop);
        if (list == null) {
            return;
        }
        Set<@Nullable Object> distinct = new HashSet<>();
        boolean aborted = false;
        boolean unwritten = false;
        boolean duplicate = false;
        int witness = unset;
        for (Object element : list) {
            int append = appends.get(transactions.codes().code(element));
            if (append >= 0) {
                int writer = transactions.owner()[mops[from + append]];
                witness = witness < 0 ? writer : witness;
                if (!aborted && !transactions.possible(writer)) {
                    aborted = true;
                    anomalies.add("G1a", () -> evidence.abortedRead(mop, writer, element));
                }
            } else if (!unwritten && (witness >= 0 || emptyAtStart)) {
                unwritten = true;
                int shown = witness;
                anomalies.add("unwritten-read", () -> evidence.unwrittenRead(mop, element, shown));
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
                        int under = aborted;
                        anomalies.add("dirty-update", () -> evidence.dirtyUpdate(under, mop));
                    }
                    aborted = UNKNOWN;
                }
                default -> {}
            }
        }
    }
}
