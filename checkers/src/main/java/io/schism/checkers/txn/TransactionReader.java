package io.schism.checkers.txn;

import io.schism.checkers.BudgetMeter;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link TransactionTable} from a history. Traversing the operations' values dominates the checking time, so
 * this takes a single pass.
 */
final class TransactionReader {
    private static final int[] NO_KEYS = {};

    private final History history;
    private final Semantics semantics;
    private final Codes codes;
    private final BudgetMeter meter;

    private final int[] invocation;
    private final int[] completion;
    private final int[] process;
    private final byte[] outcome;
    private final int[] after;
    private final int[] first;
    private final int[] end;
    private int count;

    private int mops;
    private int[] owner;
    private byte[] kind;
    private int[] key;
    private long[] value;

    private TransactionReader(History history, Semantics semantics, Codes codes, BudgetMeter meter) {
        this.history = history;
        this.semantics = semantics;
        this.codes = codes;
        this.meter = meter;
        int invocations = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                invocations++;
            }
        }
        meter.allocate(invocations * 90L);
        invocation = new int[invocations];
        completion = new int[invocations];
        process = new int[invocations];
        outcome = new byte[invocations];
        after = new int[invocations];
        first = new int[invocations];
        end = new int[invocations];
        int capacity = invocations * 3 + 16;
        owner = new int[capacity];
        kind = new byte[capacity];
        key = new int[capacity];
        value = new long[capacity];
    }

    /**
     * Reads the transactions of a history.
     *
     * @throws UnusableHistoryException if an operation is not a transaction of the expected type
     */
    static TransactionTable read(History history, Semantics semantics, Codes codes, BudgetMeter meter) {
        return new TransactionReader(history, semantics, codes, meter).read();
    }

    private TransactionTable read() {
        int[] numberAt = new int[history.size()];
        for (int index = 0; index < history.size(); index++) {
            Operation operation = history.get(index);
            if (!operation.ofClient()) {
                continue;
            }
            meter.work(8);
            if (operation.type() == Operation.Type.INVOKE) {
                numberAt[index] = count;
                invocation[count] = index;
                completion[count] = History.NONE;
                process[count] = operation.process();
                outcome[count] = TransactionTable.INFO;
                count++;
                continue;
            }
            int pair = history.pairOf(index);
            int transaction = numberAt[pair];
            completion[transaction] = index;
            outcome[transaction] = outcomeOf(operation);
            after[transaction] = operation.type() == Operation.Type.OK ? count : Integer.MAX_VALUE;
            Operation invoked = history.get(pair);
            // A failed or indeterminate completion may hold an error instead of the micro-operations.
            boolean hasValue = operation.type() == Operation.Type.OK
                    ? operation.value() != null
                    : operation.value() instanceof List<?>;
            microOperations(transaction, operation, hasValue ? operation.value() : invoked.value());
        }
        for (int t = 0; t < count; t++) {
            if (completion[t] == History.NONE) {
                Operation invoked = history.get(invocation[t]);
                after[t] = count;
                microOperations(t, invoked, invoked.value());
            }
            after[t] = Math.min(after[t], count);
        }
        return new TransactionTable(
                history,
                count,
                invocation,
                completion,
                process,
                outcome,
                after,
                first,
                end,
                Arrays.copyOf(owner, mops),
                Arrays.copyOf(kind, mops),
                Arrays.copyOf(key, mops),
                Arrays.copyOf(value, mops),
                codes);
    }

    private static byte outcomeOf(Operation operation) {
        return switch (operation.type()) {
            case OK -> TransactionTable.OK;
            case FAIL -> TransactionTable.FAIL;
            case INFO, INVOKE -> TransactionTable.INFO;
        };
    }

    private void microOperations(int transaction, Operation operation, @Nullable Object list) {
        // Accept any operation name: some tests name a transaction "read" or "write".
        if (!(list instanceof List<?> transactionValue)) {
            throw new UnusableHistoryException("operation " + operation.index() + ": " + operation.f()
                    + " is not a transaction; expected a list of [f, key, value]");
        }
        int size = transactionValue.size();
        reserve(size);
        first[transaction] = mops;
        for (int i = 0; i < size; i++) {
            if (!(transactionValue.get(i) instanceof List<?> mop) || mop.size() != 3) {
                throw malformed(operation, transactionValue.get(i));
            }
            microOperation(transaction, operation, mop);
        }
        end[transaction] = mops;
        if (outcome[transaction] == TransactionTable.OK) {
            semantics.committed(
                    transaction,
                    transactionValue,
                    size < 2 ? NO_KEYS : Arrays.copyOfRange(key, first[transaction], mops));
        }
    }

    private void microOperation(int transaction, Operation operation, List<?> mop) {
        Object f = mop.get(0);
        // Qualify the key with the operation's own key, as jepsen.independent does.
        int keyNumber = codes.key(operation.key() == null ? mop.get(1) : Arrays.asList(operation.key(), mop.get(1)));
        owner[mops] = transaction;
        key[mops] = keyNumber;
        if ("r".equals(f)) {
            boolean known = outcome[transaction] == TransactionTable.OK;
            kind[mops] = known ? TransactionTable.READ : TransactionTable.UNKNOWN_READ;
            value[mops] = known ? semantics.read(transaction, keyNumber, mop.get(2)) : Codes.NIL;
        } else if (semantics.writeName().equals(f)) {
            kind[mops] = TransactionTable.WRITE;
            value[mops] = codes.code(mop.get(2));
            if (value[mops] == Codes.NIL) {
                throw new UnusableHistoryException("operation " + operation.index() + ": " + f + " of null to key "
                        + mop.get(1) + "; null is the initial state and cannot be written");
            }
        } else {
            throw malformed(operation, mop);
        }
        mops++;
    }

    private UnusableHistoryException malformed(Operation operation, @Nullable Object mop) {
        return new UnusableHistoryException("operation " + operation.index() + ": micro-operation " + mop
                + " is neither [\"r\", key, value] nor [\"" + semantics.writeName() + "\", key, value]");
    }

    private void reserve(int more) {
        if (mops + more <= owner.length) {
            return;
        }
        int capacity = Math.max(mops + more, mops + (mops >> 1));
        meter.allocate((capacity - mops) * 17L);
        owner = Arrays.copyOf(owner, capacity);
        kind = Arrays.copyOf(kind, capacity);
        key = Arrays.copyOf(key, capacity);
        value = Arrays.copyOf(value, capacity);
    }

    /** The semantics of a transaction type: list-append or register. Receives each transaction once, on completion. */
    interface Semantics {
        /** Returns the name of the write micro-operation: {@code append} or {@code w}. */
        String writeName();

        /** Records a read by a committed transaction, and returns the value read as a long (see {@link Codes}). */
        long read(int transaction, int key, @Nullable Object value);

        /**
         * Called once the reader has parsed all micro-operations of a committed transaction.
         *
         * @param keys the key number of each micro-operation; empty if the transaction has fewer than two
         *     micro-operations
         */
        void committed(int transaction, List<?> microOperations, int[] keys);
    }

    /**
     * Finds the keys that a transaction accesses more than once. Efficient both for small transactions and for a final
     * read of all keys. Not thread-safe.
     */
    static final class RepeatedKeys {
        private static final int[] NONE = {};
        private static final int LINEAR_SCAN_LIMIT = 8;

        private final LongIndex seen = new LongIndex();
        private final IntList repeated = new IntList(4);

        /** Returns the distinct keys that occur more than once. */
        int[] of(int[] keys) {
            if (keys.length <= LINEAR_SCAN_LIMIT && allDifferent(keys)) {
                return NONE;
            }
            seen.reset(keys.length);
            repeated.clear();
            for (int key : keys) {
                int before = seen.get(key);
                if (before == LongIndex.ABSENT) {
                    seen.put(key, 1);
                } else if (before == 1) {
                    seen.put(key, 2);
                    repeated.add(key);
                }
            }
            return repeated.size() == 0 ? NONE : repeated.toArray();
        }

        private static boolean allDifferent(int[] keys) {
            for (int i = 1; i < keys.length; i++) {
                for (int j = 0; j < i; j++) {
                    if (keys[i] == keys[j]) {
                        return false;
                    }
                }
            }
            return true;
        }
    }
}
