package io.schism.checkers.txn;

import static io.schism.checkers.txn.TransactionTable.ABSENT;

import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.LongIntHashMap;

/**
 * The versions of one register key and the transactions that accessed it. A version is a distinct value; version 0 is
 * the initial value. One instance is reused for all keys, and {@link #load} always numbers a key's versions the same
 * way.
 */
final class RegisterKey {
    /** Marks a missing version or transaction. */
    static final int NONE = -1;

    private final TransactionTable transactions;
    private final TransactionFormatter formatter;
    private final TransactionTable.ByKey byKey;
    /** The encoded initial value of every key, or null to infer each key's initial value from its reads. */
    private final @Nullable Long initial;

    private LongIntHashMap index = new LongIntHashMap();

    /** The number of versions. */
    int versions;
    /** The micro-operation that wrote each version, or {@link #NONE}. */
    int[] write = new int[64];
    /** For each version, whether the transaction that wrote it later overwrote it. */
    boolean[] intermediate = new boolean[64];
    /** The value of each version, encoded by {@link Codes}. */
    long[] code = new long[64];

    /** The number of transactions that accessed the key. The arrays below list them in completion order. */
    int accesses;
    /** The transaction of each access. */
    int[] transaction = new int[64];
    /** The version that each transaction read before its first write, or {@link #NONE}. */
    int[] readVersion = new int[64];
    /** The last version that each transaction wrote, or {@link #NONE}. */
    int[] writtenVersion = new int[64];

    private int key;

    RegisterKey(TransactionTable transactions, TransactionFormatter formatter, @Nullable Long initial) {
        this.initial = initial;
        this.transactions = transactions;
        this.formatter = formatter;
        this.byKey = transactions.byKey();
    }

    int from() {
        return byKey.start()[key];
    }

    int to() {
        return byKey.start()[key + 1];
    }

    int mop(int offset) {
        return byKey.mops()[offset];
    }

    /** Replaces the contents with those of the given key. */
    void load(int newKey) {
        key = newKey;
        int maxVersions = to() - from() + 1;
        if (write.length < maxVersions) {
            int capacity = Math.max(maxVersions, write.length * 2);
            write = new int[capacity];
            intermediate = new boolean[capacity];
            code = new long[capacity];
            transaction = new int[capacity];
            readVersion = new int[capacity];
            writtenVersion = new int[capacity];
        }
        index = new LongIntHashMap(maxVersions);
        versions = 0;
        add(initial == null ? Codes.NIL : initial, NONE);
        for (int i = from(); i < to(); i++) {
            int mop = mop(i);
            if (transactions.kind()[mop] == TransactionTable.WRITE) {
                int before = index.getOrDefault(transactions.value()[mop], ABSENT);
                if (before != ABSENT) {
                    throw new UnusableHistoryException("value " + TransactionFormatter.text(formatter.valueOf(mop))
                            + " was written to key "
                            + TransactionFormatter.text(transactions.codes().keyOf(key))
                            + (before == 0 ? ", but is also its initial value" : " more than once")
                            + "; written values must be unique per key");
                }
                add(transactions.value()[mop], mop);
            }
        }
        if (initial == null) {
            code[0] = firstValue();
            index.put(code[0], 0);
        }
        accesses();
    }

    /** Returns whether the loaded key's initial value is a non-null value that was inferred from the reads. */
    boolean initialIsAssumed() {
        return initial == null && code[0] != Codes.NIL;
    }

    /**
     * Infers the initial value: the only value that was read but never written, or null unless there is exactly one.
     */
    private long firstValue() {
        long first = Codes.NIL;
        for (int i = from(); i < to(); i++) {
            int mop = mop(i);
            if (transactions.kind()[mop] != TransactionTable.READ) {
                continue;
            }
            long value = transactions.value()[mop];
            int version = index.getOrDefault(value, ABSENT);
            if (version == 0 || (version == ABSENT && first != Codes.NIL && first != value)) {
                return Codes.NIL;
            }
            first = version == ABSENT ? value : first;
        }
        return first;
    }

    private int add(long value, int mop) {
        code[versions] = value;
        write[versions] = mop;
        intermediate[versions] = false;
        index.put(value, versions);
        return versions++;
    }

    private void accesses() {
        accesses = 0;
        int last = NONE;
        for (int i = from(); i < to(); i++) {
            int mop = mop(i);
            int owner = transactions.owner()[mop];
            if (owner != last) {
                last = owner;
                transaction[accesses] = owner;
                readVersion[accesses] = NONE;
                writtenVersion[accesses] = NONE;
                accesses++;
            }
            int access = accesses - 1;
            byte kind = transactions.kind()[mop];
            if (kind == TransactionTable.WRITE) {
                if (writtenVersion[access] != NONE) {
                    intermediate[writtenVersion[access]] = true;
                }
                writtenVersion[access] = index.getOrDefault(transactions.value()[mop], ABSENT);
            } else if (kind == TransactionTable.READ) {
                int version = read(mop);
                if (writtenVersion[access] == NONE && readVersion[access] == NONE) {
                    readVersion[access] = version;
                }
            }
        }
    }

    /** Returns the version that a micro-operation read or wrote. */
    int read(int mop) {
        int version = index.getOrDefault(transactions.value()[mop], ABSENT);
        return version == ABSENT ? add(transactions.value()[mop], NONE) : version;
    }

    /** Returns the transaction that wrote a version, or {@link #NONE}. */
    int writer(int version) {
        return write[version] == NONE ? NONE : transactions.owner()[write[version]];
    }

    /** Returns the writer of a version, or {@link #NONE} if the version is unwritten, intermediate or aborted. */
    int finalWriter(int version) {
        int writer = writer(version);
        return writer == NONE || intermediate[version] || !transactions.mayHaveCommitted(writer) ? NONE : writer;
    }

    /**
     * Returns whether an access provides information about the version order: its transaction committed, or is
     * indeterminate and wrote the key.
     */
    boolean ordersVersions(int access) {
        return transactions.ok(transaction[access])
                || (transactions.mayHaveCommitted(transaction[access]) && writtenVersion[access] != NONE);
    }

    /** Returns the version of a transaction's external read or, if it has none, of its final write. */
    int first(int access) {
        return readVersion[access] != NONE ? readVersion[access] : writtenVersion[access];
    }

    /** Returns the version of a transaction's final write or, if it has none, of its external read. */
    int last(int access) {
        return writtenVersion[access] != NONE ? writtenVersion[access] : readVersion[access];
    }

    /** Returns the accesses in invocation order. */
    int[] byInvocation() {
        long[] order = new long[accesses];
        for (int i = 0; i < accesses; i++) {
            order[i] = ((long) transaction[i] << 32) | i;
        }
        Arrays.sort(order);
        return Arrays.stream(order).mapToInt(pair -> (int) pair).toArray();
    }
}
