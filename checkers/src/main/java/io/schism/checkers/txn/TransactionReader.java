package io.schism.checkers.txn;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;
import shaded.schism.com.carrotsearch.hppc.IntIntHashMap;

/**
 * Builds a {@link TransactionTable} from a history. Traversing the operations' values dominates the checking time, so
 * this takes a single pass.
 */
final class TransactionReader {
    private static final int[] NO_KEYS = {};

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
    private final Map<Integer, Invoked> pending = new LinkedHashMap<>();
    private int count;
    private int position;

    private int mops;
    private int[] owner;
    private byte[] kind;
    private int[] key;
    private long[] value;

    private record Invoked(int transaction, Operation operation) {}

    /** The operations of a history, which need not be in memory. */
    interface Source {
        /** Passes every operation to the consumer. Call once, before {@link #get}. */
        void forEach(Consumer<Operation> consumer);

        /** Returns the operation that {@link #forEach} passed at this position, counted from 0. May be slow. */
        Operation get(int position);

        static Source of(History history) {
            return new Source() {
                @Override
                public void forEach(Consumer<Operation> consumer) {
                    history.operations().forEach(consumer);
                }

                @Override
                public Operation get(int position) {
                    return history.get(position);
                }
            };
        }
    }

    private TransactionReader(int invocations, Semantics semantics, Codes codes, BudgetMeter meter) {
        this.semantics = semantics;
        this.codes = codes;
        this.meter = meter;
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
     * Reads the transactions of a history that has this many client invocations.
     *
     * @throws UnusableHistoryException if an operation is not a transaction of the expected type
     */
    static TransactionTable read(Source history, int invocations, Semantics semantics, Codes codes, BudgetMeter meter) {
        TransactionReader reader = new TransactionReader(invocations, semantics, codes, meter);
        history.forEach(reader::accept);
        return reader.table(history);
    }

    /** Returns the key of a micro-operation, qualified with the operation's own key as in jepsen.independent. */
    static @Nullable Object keyOf(Operation operation, List<?> mop) {
        return operation.key() == null ? mop.get(1) : Arrays.asList(operation.key(), mop.get(1));
    }

    /** Returns the value of a completion, or that of its invocation if it has none or holds an error instead. */
    static @Nullable Object valueOf(Operation completion, @Nullable Object invoked) {
        Object value = completion.value();
        boolean hasValue = completion.type() == Operation.Type.OK ? value != null : value instanceof List<?>;
        return hasValue ? value : invoked;
    }

    private void accept(Operation operation) {
        int index = position++;
        if (!operation.ofClient()) {
            return;
        }
        meter.work(8);
        if (operation.type() == Operation.Type.INVOKE) {
            pending.put(operation.process(), new Invoked(count, operation));
            invocation[count] = index;
            completion[count] = History.NONE;
            process[count] = operation.process();
            outcome[count] = TransactionTable.INFO;
            count++;
            return;
        }
        Invoked invoked = pending.remove(operation.process());
        if (invoked == null) {
            throw new ArchivedOperations.DeletedException();
        }
        int transaction = invoked.transaction();
        completion[transaction] = index;
        outcome[transaction] = outcomeOf(operation);
        after[transaction] = count;
        microOperations(
                transaction, operation, valueOf(operation, invoked.operation().value()));
    }

    private TransactionTable table(Source history) {
        for (Invoked invoked : pending.values()) {
            microOperations(
                    invoked.transaction(),
                    invoked.operation(),
                    invoked.operation().value());
        }
        for (int t = 0; t < count; t++) {
            after[t] = outcome[t] == TransactionTable.OK ? after[t] : count;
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
        int keyNumber = codes.key(keyOf(operation, mop));
        owner[mops] = transaction;
        key[mops] = keyNumber;
        if ("r".equals(f)) {
            boolean known = outcome[transaction] == TransactionTable.OK;
            kind[mops] = known ? TransactionTable.READ : TransactionTable.UNKNOWN_READ;
            value[mops] = known ? semantics.read(transaction, mops, keyNumber, mop.get(2)) : Codes.NIL;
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
        long read(int transaction, int mop, int key, @Nullable Object value);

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

        private final IntArrayList repeated = new IntArrayList(4);

        /** Returns the distinct keys that occur more than once. */
        int[] of(int[] keys) {
            if (keys.length <= LINEAR_SCAN_LIMIT && allDifferent(keys)) {
                return NONE;
            }
            IntIntHashMap counts = new IntIntHashMap(keys.length);
            repeated.clear();
            for (int key : keys) {
                if (counts.addTo(key, 1) == 2) {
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
