package io.schism.checkers.txn;

import static io.schism.checkers.txn.TransactionTable.ABSENT;

import io.schism.checkers.spi.check.BudgetMeter;
import java.util.Arrays;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;
import shaded.schism.com.carrotsearch.hppc.LongIntHashMap;

/**
 * Indexes which version each committed transaction in {@link CommittedTransactions#members} read and wrote.
 * Transactions are numbered by their index in that array. Each key has an initial version, and one version for each of
 * these transactions that wrote the key. A transaction's reads of its own writes are omitted.
 */
final class Accesses {
    static final int NONE = -1;

    final int transactions;
    /** The number of keys. Version {@code k < keys} is the initial version of key {@code k}. */
    final int keys;
    /** Transaction {@code t} wrote the versions from {@code firstWrite[t]} to {@code firstWrite[t + 1] - 1}. */
    final int[] firstWrite;
    /**
     * Transaction {@code t} has the reads from {@code firstRead[t]} to {@code firstRead[t + 1] - 1}, in program order.
     */
    final int[] firstRead;

    private final IntArrayList key = new IntArrayList(64);
    private final IntArrayList writer = new IntArrayList(64);
    private final IntArrayList returned = new IntArrayList(64);
    private final IntArrayList reader = new IntArrayList(64);
    private final IntArrayList previousRead = new IntArrayList(64);
    private final int[] lastRead;
    private final LongIntHashMap versions;

    Accesses(CommittedTransactions observed, BudgetMeter meter) {
        TransactionTable table = observed.table();
        int[] members = observed.members();
        transactions = members.length;
        keys = table.codes().keyCount();
        firstWrite = new int[transactions + 1];
        firstRead = new int[transactions + 1];
        versions = new LongIntHashMap(transactions);
        for (int k = 0; k < keys; k++) {
            key.add(k);
            writer.add(NONE);
        }
        for (int t = 0; t < transactions; t++) {
            firstWrite[t] = key.size();
            for (int mop = table.first()[members[t]]; mop < table.end()[members[t]]; mop++) {
                int k = table.key()[mop];
                if (table.kind()[mop] == TransactionTable.WRITE && !versions.containsKey(id(members[t], k))) {
                    versions.put(id(members[t], k), key.size());
                    key.add(k);
                    writer.add(t);
                }
            }
            meter.work(4);
        }
        firstWrite[transactions] = key.size();
        lastRead = new int[key.size()];
        Arrays.fill(lastRead, NONE);
        for (int t = 0; t < transactions; t++) {
            for (int mop = table.first()[members[t]]; mop < table.end()[members[t]]; mop++) {
                int source = observed.source()[mop];
                int version =
                        source == CommittedTransactions.INITIAL ? table.key()[mop] : version(source, table.key()[mop]);
                if (version >= 0) {
                    previousRead.add(lastRead[version]);
                    lastRead[version] = returned.size();
                    returned.add(version);
                    reader.add(t);
                }
            }
            firstRead[t + 1] = returned.size();
            meter.work(4);
        }
        meter.allocate(transactions * 8L + key.size() * 64L + returned.size() * 16L);
    }

    private static long id(int tableNumber, int key) {
        return ((long) tableNumber << 32) | key;
    }

    /**
     * Returns the version of a key that a transaction wrote, or a negative number if the transaction is not in
     * {@link CommittedTransactions#members} or did not write the key. {@code tableNumber} is the transaction's number
     * in the {@link TransactionTable}.
     */
    int version(int tableNumber, int ofKey) {
        return versions.getOrDefault(id(tableNumber, ofKey), ABSENT);
    }

    int versions() {
        return key.size();
    }

    boolean initial(int version) {
        return version < keys;
    }

    int key(int version) {
        return key.get(version);
    }

    /** Returns the transaction that wrote a version, or {@link #NONE} for an initial one. */
    int writer(int version) {
        return writer.get(version);
    }

    /** Returns the version that a read returned. */
    int returned(int read) {
        return returned.get(read);
    }

    int[] readers(int version) {
        IntArrayList readers = new IntArrayList(4);
        for (int read = lastRead[version]; read != NONE; read = previousRead.get(read)) {
            readers.add(reader.get(read));
        }
        return readers.toArray();
    }

    boolean readOnly(int transaction) {
        return firstWrite[transaction] == firstWrite[transaction + 1];
    }
}
