package io.schism.checkers.txn;

import static io.schism.checkers.txn.TransactionTable.ABSENT;

import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.LongIntHashMap;

/**
 * The committed transactions of a history and their reads: the input of the search for a version order.
 *
 * <p>An indeterminate transaction counts as committed if one of its writes was read. Otherwise it counts as aborted,
 * which only removes constraints.
 *
 * @param members the committed transactions under consideration, ascending
 * @param source for each micro-operation, the transaction that it read from, {@link #INITIAL} or {@link #NONE}
 * @param readBy for each transaction, one transaction that read from it, or {@link #NONE}
 * @param chains the parts of the version order that are already known
 * @param lists true for list-append, where a read also observes all versions before the one that it returns
 */
@SuppressWarnings("ArrayRecordComponent")
record CommittedTransactions(
        TransactionTable table, int[] members, int[] source, int[] readBy, List<Chain> chains, boolean lists) {
    /** In {@code source}, marks a read of a key's initial state, before its first write. */
    static final int INITIAL = -1;
    /**
     * In {@code source}, marks a micro-operation that read neither another transaction's write nor the initial state.
     * In {@code readBy}, marks a transaction whose writes were never read.
     */
    static final int NONE = -2;

    /**
     * Transactions that are known to have written a key in this order.
     *
     * @param basis a phrase for the evidence that says how the order is known
     * @param witnesses the transactions whose operations establish the order
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Chain(int key, int[] writers, String basis, int... witnesses) {}

    /**
     * Collects the observations of a history that has no aborted, intermediate or unwritten reads.
     *
     * @param appends the lists that were read, or null for registers
     */
    static CommittedTransactions of(
            TransactionTable table, List<Chain> chains, @Nullable AppendSemantics appends, BudgetMeter meter) {
        boolean lists = appends != null;
        meter.allocate(table.key().length * 8L + table.count() * 8L);
        int[] source = new int[table.key().length];
        int[] readBy = new int[table.count()];
        Arrays.fill(source, NONE);
        Arrays.fill(readBy, NONE);
        TransactionTable.ByKey byKey = table.byKey();
        for (int key = 0; key < table.codes().keyCount(); key++) {
            int[] mops = Arrays.copyOfRange(byKey.mops(), byKey.start()[key], byKey.start()[key + 1]);
            meter.work(mops.length);
            LongIntHashMap writers = new LongIntHashMap(mops.length);
            for (int mop : mops) {
                if (table.kind()[mop] == TransactionTable.WRITE) {
                    writers.put(table.value()[mop], table.owner()[mop]);
                }
            }
            int lastWriter = NONE;
            for (int mop : mops) {
                int owner = table.owner()[mop];
                if (table.kind()[mop] == TransactionTable.WRITE) {
                    lastWriter = owner;
                } else if (table.kind()[mop] == TransactionTable.READ && (lists || lastWriter != owner)) {
                    int writer = writers.getOrDefault(table.value()[mop], ABSENT);
                    if (writer == owner && appends != null) {
                        writer = lastOtherAppender(appends.elements(mop), owner, writers);
                    }
                    if (writer == ABSENT) {
                        source[mop] = INITIAL;
                    } else if (writer != owner) {
                        source[mop] = writer;
                        readBy[writer] = owner;
                    }
                }
            }
        }
        for (Chain chain : lists ? chains : List.<Chain>of()) {
            // The list read that established the chain observed its writers, so mark them as read. Skip the last
            // writer: either a read ended with its append, which set readBy above, or no read observed it.
            for (int i = 0; i + 1 < chain.writers().length; i++) {
                readBy[chain.writers()[i]] = chain.witnesses()[0];
            }
        }
        int[] committed = IntStream.range(0, table.count())
                .filter(t -> table.ok(t) || (table.mayHaveCommitted(t) && readBy[t] != NONE))
                .toArray();
        return new CommittedTransactions(table, committed, source, readBy, chains, lists);
    }

    private static int lastOtherAppender(long[] list, int reader, LongIntHashMap writers) {
        for (int i = list.length - 1; i >= 0; i--) {
            int writer = writers.getOrDefault(list[i], ABSENT);
            if (writer != reader) {
                return writer;
            }
        }
        return ABSENT;
    }

    /**
     * Restricts the observations to a subset of the transactions. Reads of values that other transactions wrote are
     * then ignored, so a valid version order for all transactions is also valid for the subset.
     */
    CommittedTransactions restrictedTo(int[] subset) {
        List<Chain> kept = new ArrayList<>();
        for (Chain chain : chains) {
            int[] writers = Arrays.stream(chain.writers())
                    .filter(writer -> Arrays.binarySearch(subset, writer) >= 0)
                    .toArray();
            if (writers.length > 1) {
                kept.add(new Chain(chain.key(), writers, chain.basis(), chain.witnesses()));
            }
        }
        return new CommittedTransactions(table, subset, source, readBy, kept, lists);
    }
}
