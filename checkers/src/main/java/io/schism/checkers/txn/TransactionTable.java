package io.schism.checkers.txn;

import io.schism.checkers.history.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.LongIntHashMap;

/**
 * A transaction history in primitive arrays. Transactions are numbered in invocation order, so all transactions invoked
 * after some point form a suffix. The micro-operations of each transaction are contiguous. The arrays are not copied
 * and must not be modified.
 *
 * @param history the source history
 * @param count the number of transactions, including failed ones
 * @param invocation the index of each transaction's invocation in the history
 * @param completion the index of each transaction's completion, or {@link History#NONE}
 * @param process the process of each transaction
 * @param outcome {@link #OK}, {@link #INFO} or {@link #FAIL} for each transaction
 * @param after for each transaction, the first transaction invoked after it completed {@code ok}; {@code count} if
 *     there is none or its outcome is not {@code ok}
 * @param first the first micro-operation of each transaction
 * @param end the exclusive end of each transaction's micro-operations
 * @param owner the transaction of each micro-operation
 * @param kind {@link #READ}, {@link #WRITE} or {@link #UNKNOWN_READ} for each micro-operation
 * @param key the key number of each micro-operation
 * @param value the code of each value written or read; for a list read, the code of its last element
 * @param codes decodes key numbers and value codes
 */
@SuppressWarnings("ArrayRecordComponent")
record TransactionTable(
        TransactionReader.Source history,
        int count,
        int[] invocation,
        int[] completion,
        int[] process,
        byte[] outcome,
        int[] after,
        int[] first,
        int[] end,
        int[] owner,
        byte[] kind,
        int[] key,
        long[] value,
        Codes codes) {
    /** The default for lookups in the primitive maps of this package, which never store it. */
    static final int ABSENT = Integer.MIN_VALUE;

    /** The transaction committed. */
    static final byte OK = 0;
    /** The transaction is indeterminate, or still pending at the end of the history. */
    static final byte INFO = 1;
    /** The transaction aborted. */
    static final byte FAIL = 2;

    /** A read whose result is known. */
    static final byte READ = 0;
    /** A write or append. */
    static final byte WRITE = 1;
    /** A read whose result is unknown because its transaction did not complete {@code ok}. */
    static final byte UNKNOWN_READ = 2;

    boolean ok(int transaction) {
        return outcome[transaction] == OK;
    }

    /** Returns whether a transaction committed or may have committed. */
    boolean mayHaveCommitted(int transaction) {
        return outcome[transaction] != FAIL;
    }

    /** Returns whether any read has a known result. Without one, no anomaly can be observed. */
    boolean anyRead() {
        for (byte each : kind) {
            if (each == READ) {
                return true;
            }
        }
        return false;
    }

    /** Micro-operations grouped by key. Key {@code k} has {@code mops[start[k]] … mops[start[k + 1] - 1]}, in order. */
    record ByKey(int[] start, int[] mops) {}

    ByKey byKey() {
        int keys = codes.keyCount();
        int[] start = new int[keys + 1];
        for (int k : key) {
            start[k + 1]++;
        }
        for (int k = 0; k < keys; k++) {
            start[k + 1] += start[k];
        }
        int[] next = start.clone();
        int[] mops = new int[key.length];
        for (int mop = 0; mop < key.length; mop++) {
            mops[next[key[mop]]++] = mop;
        }
        return new ByKey(start, mops);
    }

    /**
     * Returns, for each {@code ok} transaction, the next non-failed transaction of its process. All other entries are
     * {@link History#NONE}.
     */
    int[] nextOfProcess() {
        int[] next = new int[count];
        LongIntHashMap last = new LongIntHashMap();
        for (int t = 0; t < count; t++) {
            next[t] = History.NONE;
            if (!mayHaveCommitted(t)) {
                continue;
            }
            int before = last.getOrDefault(process[t], ABSENT);
            last.put(process[t], t);
            if (before != ABSENT && ok(before)) {
                next[before] = t;
            }
        }
        return next;
    }

    /**
     * Encodes keys as small ints and values as longs, so that the analysis works on primitives only. An integer is its
     * own code; other values get codes from a reserved range. Not thread-safe.
     */
    static final class Codes {
        /** The code of null. */
        static final long NIL = Long.MIN_VALUE;

        private static final long FIRST_INTEGER = Long.MIN_VALUE + (1L << 32);

        private final LongIntHashMap keyIds = new LongIntHashMap();
        private final List<@Nullable Object> keys = new ArrayList<>();
        private final Map<Object, Integer> objectIds = new HashMap<>();
        private final List<Object> objects = new ArrayList<>();

        /** Returns the code of a value. Equal values have equal codes. */
        long code(@Nullable Object value) {
            if (value instanceof Long number && number >= FIRST_INTEGER) {
                return number;
            }
            if (value == null) {
                return NIL;
            }
            if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
                return ((Number) value).longValue();
            }
            Integer id = objectIds.get(value);
            if (id == null) {
                id = objects.size();
                objectIds.put(value, id);
                objects.add(value);
            }
            return NIL + 1 + id;
        }

        /** Returns the value for a code. */
        @Nullable Object value(long code) {
            if (code == NIL) {
                return null;
            }
            return code >= FIRST_INTEGER ? (Object) code : objects.get((int) (code - NIL - 1));
        }

        /** Returns the number of a key. Keys are numbered from 0 in order of first appearance. */
        int key(@Nullable Object key) {
            long code = code(key);
            int id = keyIds.getOrDefault(code, ABSENT);
            if (id == ABSENT) {
                id = keys.size();
                keyIds.put(code, id);
                keys.add(key);
            }
            return id;
        }

        @Nullable Object keyOf(int id) {
            return keys.get(id);
        }

        int keyCount() {
            return keys.size();
        }
    }

    /**
     * Thrown if a history violates a precondition of the inference. Yields {@link io.schism.checkers.Verdict#UNKNOWN}.
     */
    static final class UnusableHistoryException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnusableHistoryException(String message) {
            super(message);
        }
    }
}
