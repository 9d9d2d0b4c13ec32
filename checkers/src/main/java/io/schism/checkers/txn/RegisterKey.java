package io.schism.checkers.txn;

import io.schism.checkers.txn.AnomalyEvidence.Transcript;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The versions of one register key and the transactions that accessed it. A version is a distinct value; version 0 is
 * the initial value. One instance is reused for all keys, and {@link #load} always numbers a key's versions the same
 * way.
 */
final class RegisterKey {
    /** Marks a missing version or transaction. */
    static final int NONE = -1;

    private final TransactionTable transactions;
    private final Transcript transcript;
    private final TransactionTable.ByKey byKey;
    /** The code of every key's initial value, or null to infer it from the reads. */
    private final @Nullable Long initial;

    private final LongIndex index = new LongIndex();

    /** The number of versions. */
    int versions;
    /** The micro-operation that wrote each version, or {@link #NONE}. */
    int[] write = new int[64];
    /** Whether the transaction that wrote the version overwrote it itself. */
    boolean[] intermediate = new boolean[64];
    /** The value code of each version. */
    long[] code = new long[64];

    /** The number of transactions that accessed the key. The arrays below list them in completion order. */
    int touches;
    /** The transaction of each access. */
    int[] who = new int[64];
    /** The version that each transaction read before its first write, or {@link #NONE}. */
    int[] seen = new int[64];
    /** The last version that each transaction wrote, or {@link #NONE}. */
    int[] left = new int[64];

    private int key;

    RegisterKey(TransactionTable transactions, Transcript transcript, @Nullable Long initial) {
        this.initial = initial;
        this.transactions = transactions;
        this.transcript = transcript;
        this.byKey = transactions.byKey();
    }

    int from() {
        return byKey.start()[key];
    }

    int to() {
        return byKey.start()[key + 1];
    }

    int mop(int place) {
        return byKey.mops()[place];
    }

    /** Replaces the contents with those of the given key. */
    void load(int newKey) {
        key = newKey;
        int most = to() - from() + 1;
        if (write.length < most) {
            int room = Math.max(most, write.length * 2);
            write = new int[room];
            intermediate = new boolean[room];
            code = new long[room];
            who = new int[room];
            seen = new int[room];
            left = new int[room];
        }
        index.begin(most);
        versions = 0;
        add(initial == null ? Codes.NIL : initial, NONE);
        for (int i = from(); i < to(); i++) {
            int mop = mop(i);
            if (transactions.kind()[mop] == TransactionTable.WRITE) {
                int before = index.get(transactions.value()[mop]);
                if (before != LongIndex.ABSENT) {
                    throw new UnusableHistoryException("value " + Transcript.text(transcript.valueOf(mop))
                            + " was written to key "
                            + Transcript.text(transactions.codes().keyOf(key))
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
        touches();
    }

    /** Infers the initial value: the only unwritten value that was read, or null if there is not exactly one. */
    private long firstValue() {
        long first = Codes.NIL;
        for (int i = from(); i < to(); i++) {
            int mop = mop(i);
            if (transactions.kind()[mop] != TransactionTable.READ) {
                continue;
            }
            long value = transactions.value()[mop];
            int version = index.get(value);
            if (version == 0 || (version == LongIndex.ABSENT && first != Codes.NIL && first != value)) {
                return Codes.NIL;
            }
            first = version == LongIndex.ABSENT ? value : first;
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

    private void touches() {
        touches = 0;
        int last = NONE;
        for (int i = from(); i < to(); i++) {
            int mop = mop(i);
            int owner = transactions.owner()[mop];
            if (owner != last) {
                last = owner;
                who[touches] = owner;
                seen[touches] = NONE;
                left[touches] = NONE;
                touches++;
            }
            int touch = touches - 1;
            byte kind = transactions.kind()[mop];
            if (kind == TransactionTable.WRITE) {
                if (left[touch] != NONE) {
                    intermediate[left[touch]] = true;
                }
                left[touch] = index.get(transactions.value()[mop]);
            } else if (kind == TransactionTable.READ) {
                int version = read(mop);
                if (left[touch] == NONE && seen[touch] == NONE) {
                    seen[touch] = version;
                }
            }
        }
    }

    /** Returns the version that a micro-operation read. */
    int read(int mop) {
        int version = index.get(transactions.value()[mop]);
        return version == LongIndex.ABSENT ? add(transactions.value()[mop], NONE) : version;
    }

    /** Returns the transaction that wrote a version, or {@link #NONE}. */
    int writer(int version) {
        return write[version] == NONE ? NONE : transactions.owner()[write[version]];
    }

    /** Returns the writer of a version, or {@link #NONE} if the version is unwritten, intermediate or aborted. */
    int finalWriter(int version) {
        int writer = writer(version);
        return writer == NONE || intermediate[version] || !transactions.possible(writer) ? NONE : writer;
    }

    /**
     * Returns whether an access can order versions: its transaction committed, or is indeterminate and wrote the key.
     */
    boolean counts(int touch) {
        return transactions.ok(who[touch]) || (transactions.possible(who[touch]) && left[touch] != NONE);
    }

    /** Returns the version of a transaction's external read or, if it has none, of its final write. */
    int first(int touch) {
        return seen[touch] != NONE ? seen[touch] : left[touch];
    }

    /** Returns the version of a transaction's final write or, if it has none, of its external read. */
    int last(int touch) {
        return left[touch] != NONE ? left[touch] : seen[touch];
    }

    /** Returns the accesses in invocation order. */
    int[] byInvocation() {
        long[] order = new long[touches];
        for (int i = 0; i < touches; i++) {
            order[i] = ((long) who[i] << 32) | i;
        }
        Arrays.sort(order);
        return Arrays.stream(order).mapToInt(pair -> (int) pair).toArray();
    }
}
