package io.schism.checkers.txn;

import io.schism.checkers.txn.AnomalyEvidence.Transcript;
import io.schism.checkers.txn.TransactionReader.Dialect;
import io.schism.checkers.txn.TransactionReader.RepeatedKeys;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * List-append semantics. While the history is read, tracks the longest read of each key, compares every other read with
 * it, and checks each transaction for internal consistency.
 */
final class AppendDialect implements Dialect {
    private static final long[] NOTHING = {};

    private final Codes codes;
    private final RepeatedKeys repeated = new RepeatedKeys();
    private long[][] longest = new long[1024][];
    private int[] lengths = new int[1024];
    private int[] longestBy = new int[1024];
    private final List<Clash> clashes = new ArrayList<>();
    private final List<Misread> misreads = new ArrayList<>();

    AppendDialect(Codes codes) {
        this.codes = codes;
    }

    /** Two transactions whose reads of a key are incompatible: neither list is a prefix of the other. */
    record Clash(int key, int one, int other) {}

    /**
     * An internal inconsistency of one transaction.
     *
     * @param future whether it read an element before appending it
     * @param place the index of the offending micro-operation
     */
    record Misread(int transaction, boolean future, int place, String sentence) {}

    @Override
    public String writeWord() {
        return "append";
    }

    @Override
    public long read(int transaction, int key, @Nullable Object value) {
        List<?> list = list(value);
        int size = list.size();
        if (size == 0) {
            return Codes.NIL;
        }
        room(key);
        long[] known = longest[key];
        int length = lengths[key];
        int common = Math.min(size, length);
        long code = Codes.NIL;
        boolean same = true;
        for (int i = 0; i < common; i++) {
            code = codes.code(list.get(i));
            same &= known[i] == code;
        }
        if (!same) {
            clashes.add(new Clash(key, longestBy[key], transaction));
        }
        if (size > length) {
            code = lengthen(transaction, key, list, same ? length : 0);
        }
        return same || size > length ? code : codes.code(list.get(size - 1));
    }

    private long lengthen(int transaction, int key, List<?> list, int from) {
        int size = list.size();
        long[] known = longest[key];
        if (size > known.length) {
            known = Arrays.copyOf(known, Math.max(size, known.length * 2));
            longest[key] = known;
        }
        for (int i = from; i < size; i++) {
            known[i] = codes.code(list.get(i));
        }
        lengths[key] = size;
        longestBy[key] = transaction;
        return known[size - 1];
    }

    private void room(int key) {
        if (key >= longest.length) {
            int room = Math.max(key + 1, longest.length * 2);
            longest = Arrays.copyOf(longest, room);
            lengths = Arrays.copyOf(lengths, room);
            longestBy = Arrays.copyOf(longestBy, room);
        }
        if (longest[key] == null) {
            longest[key] = NOTHING;
        }
    }

    private static List<?> list(@Nullable Object value) {
        if (value == null) {
            return List.of();
        }
        if (value instanceof List<?> list) {
            return list;
        }
        throw new UnusableHistoryException(
                "a read returned " + value + ", which is not a list; use rw-register for reads of single values");
    }

    @Override
    public void committed(int transaction, List<?> microOperations, int[] keys) {
        for (int key : repeated.of(keys)) {
            judgeKey(transaction, microOperations, keys, key);
        }
    }

    private void judgeKey(int transaction, List<?> microOperations, int[] keys, int key) {
        List<?> base = null;
        List<@Nullable Object> appended = new ArrayList<>();
        List<List<?>> seen = new ArrayList<>();
        boolean internal = false;
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] != key) {
                continue;
            }
            List<?> mop = (List<?>) microOperations.get(i);
            Object value = mop.get(2);
            if (writeWord().equals(mop.get(0))) {
                if (seen.stream().anyMatch(list -> list.contains(value))) {
                    misreads.add(new Misread(
                            transaction,
                            true,
                            i,
                            "T1 read " + Transcript.text(value) + " in key " + Transcript.text(mop.get(1))
                                    + " before its own append of " + Transcript.text(value)));
                }
                appended.add(value);
                continue;
            }
            List<?> read = list(value);
            seen.add(read);
            if (!internal && !fits(base, appended, read)) {
                internal = true;
                misreads.add(new Misread(
                        transaction,
                        false,
                        i,
                        "T1 read key " + Transcript.text(mop.get(1)) + " as " + Transcript.text(value)
                                + ", but its own earlier reads and appends imply "
                                + expected(base, appended)));
            }
            base = read;
            appended.clear();
        }
    }

    private static boolean fits(@Nullable List<?> base, List<?> appended, List<?> read) {
        int before = read.size() - appended.size();
        if (before < 0 || !read.subList(before, read.size()).equals(appended)) {
            return false;
        }
        return base == null || read.subList(0, before).equals(base);
    }

    private static String expected(@Nullable List<?> base, List<?> appended) {
        List<@Nullable Object> all = new ArrayList<>();
        all.addAll(base == null ? List.of("…") : base);
        all.addAll(appended);
        return Transcript.text(all);
    }

    /** Returns the value codes of the longest read of a key. Only the first {@link #length} entries are valid. */
    long[] longest(int key) {
        return key < longest.length && longest[key] != null ? longest[key] : NOTHING;
    }

    int length(int key) {
        return key < lengths.length ? lengths[key] : 0;
    }

    /** Returns the transaction with the longest read of a key. The key must have a non-empty read. */
    int longestBy(int key) {
        return longestBy[key];
    }

    List<Clash> clashes() {
        return clashes;
    }

    List<Misread> misreads() {
        return misreads;
    }
}
