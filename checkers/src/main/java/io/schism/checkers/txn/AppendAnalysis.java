package io.schism.checkers.txn;

import static io.schism.checkers.txn.TransactionTable.ABSENT;

import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.TransactionTable.UnusableHistoryException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;
import shaded.schism.com.carrotsearch.hppc.LongIntHashMap;

/**
 * Infers version orders and dependencies from list reads. A list contains all earlier appends in order, so the longest
 * read of a key gives its version order, and an append that is missing from that read follows all appends in it (K.
 * Kingsbury, P. Alvaro, "Elle", VLDB 2020, section 4.2). An indeterminate append took effect if a read observed it;
 * otherwise it implies nothing.
 */
final class AppendAnalysis {
    private static final int UNSEEN = -1;
    private final TransactionTable transactions;
    private final AppendSemantics semantics;
    private final AppendEvidence evidence;
    private final AppendElementChecker elementChecker;
    private final TransactionFormatter formatter;
    private final Anomalies anomalies;
    private final DependencyGraph.Builder edges;
    private final BudgetMeter meter;
    private final IsolationOptions options;

    /** Per key, the micro-operation that appended each version; negative if no transaction appended it. */
    private final int[][] orders;

    private LongIntHashMap appends = new LongIntHashMap();
    private final IntArrayList tailReaders = new IntArrayList(16);
    private final IntArrayList unseen = new IntArrayList(16);
    private final IntArrayList updaters = new IntArrayList(16);
    private int[] versionIndex = new int[64];
    private boolean[] intermediate = new boolean[64];

    AppendAnalysis(
            TransactionTable transactions,
            AppendSemantics semantics,
            TransactionFormatter formatter,
            Anomalies anomalies,
            DependencyGraph.Builder edges,
            IsolationOptions options,
            Predicate<@Nullable Object> hasAllAppends,
            BudgetMeter meter) {
        this.transactions = transactions;
        this.semantics = semantics;
        this.formatter = formatter;
        this.evidence = new AppendEvidence(formatter, semantics);
        this.elementChecker = new AppendElementChecker(
                transactions, semantics, evidence, anomalies, options.emptyAtStart(), hasAllAppends);
        this.anomalies = anomalies;
        this.edges = edges;
        this.options = options;
        this.meter = meter;
        this.orders = new int[transactions.codes().keyCount()][];
    }

    /** Adds the dependency edges and reports the non-cycle anomalies. */
    void run() {
        for (AppendSemantics.InternalAnomaly misread : semantics.internalAnomalies()) {
            String anomaly = misread.future() ? "future-read" : "internal";
            anomalies.add(anomaly, () -> evidence.internalAnomaly(anomaly, misread));
        }
        Set<Integer> suspect = new HashSet<>();
        for (AppendSemantics.IncompatibleReads clash : semantics.incompatibleReads()) {
            suspect.add(clash.key());
            anomalies.add("incompatible-order", () -> evidence.incompatible(clash));
        }
        TransactionTable.ByKey byKey = transactions.byKey();
        for (int key = 0; key < orders.length; key++) {
            int from = byKey.start()[key];
            int to = byKey.start()[key + 1];
            meter.work(to - from);
            key(key, byKey.mops(), from, to, suspect.contains(key));
        }
    }

    /**
     * Returns a key's version order: for each version, the micro-operation that appended it, or a negative number if no
     * transaction appended it.
     */
    int[] order(int key) {
        return orders[key];
    }

    /**
     * Returns the known write orders: for each key, the order of the appends that a read observed, and for each
     * unobserved append, that it follows the last observed one.
     */
    List<CommittedTransactions.Chain> chains() {
        List<CommittedTransactions.Chain> chains = new ArrayList<>();
        TransactionTable.ByKey byKey = transactions.byKey();
        for (int key = 0; key < orders.length; key++) {
            int[] writers = Arrays.stream(orders[key])
                    .filter(mop -> mop >= 0)
                    .map(mop -> transactions.owner()[mop])
                    .toArray();
            if (writers.length == 0) {
                continue;
            }
            int witness = semantics.longestReader(key);
            chains.add(new CommittedTransactions.Chain(key, writers, "as the longest list shows", witness));
            Set<Integer> placed = new HashSet<>();
            Arrays.stream(writers).forEach(placed::add);
            for (int i = byKey.start()[key]; i < byKey.start()[key + 1]; i++) {
                int mop = byKey.mops()[i];
                int owner = transactions.owner()[mop];
                if (transactions.kind()[mop] == TransactionTable.WRITE && placed.add(owner)) {
                    int[] pair = {writers[writers.length - 1], owner};
                    chains.add(new CommittedTransactions.Chain(
                            key, pair, "because only the first append is in the longest list", witness));
                }
            }
        }
        return chains;
    }

    private void key(int key, int[] mops, int from, int to, boolean suspect) {
        if (versionIndex.length < to - from) {
            versionIndex = new int[Math.max(to - from, versionIndex.length * 2)];
            intermediate = new boolean[versionIndex.length];
        }
        indexAppends(key, mops, from, to);
        boolean anomalous = order(key, mops, from) || suspect;
        reads(key, mops, from, to);
        addWriteDependencies(key);
        // An append that no read observed follows every observed version, so it overwrote what the readers of the last
        // observed version saw.
        edges.addAntiDependencies(tailReaders, unseen, options.directEdges());
        if (anomalous) {
            elementChecker.check(orders[key], appends, mops, from, to);
        }
    }

    /**
     * Maps each appended value to its offset among the key's micro-operations, and marks intermediate appends: those
     * followed by another append of the same transaction.
     */
    private void indexAppends(int key, int[] mops, int from, int to) {
        appends = new LongIntHashMap(to - from);
        int before = UNSEEN;
        for (int i = from; i < to; i++) {
            int mop = mops[i];
            versionIndex[i - from] = UNSEEN;
            intermediate[i - from] = false;
            if (transactions.kind()[mop] != TransactionTable.WRITE) {
                continue;
            }
            if (!appends.putIfAbsent(transactions.value()[mop], i - from)) {
                throw new UnusableHistoryException("value " + TransactionFormatter.text(formatter.valueOf(mop))
                        + " was appended to key "
                        + TransactionFormatter.text(transactions.codes().keyOf(key))
                        + " more than once; appended values must be unique per key");
            }
            if (before != UNSEEN
                    && transactions.owner()[mops[before]] == transactions.owner()[mop]) {
                intermediate[before - from] = true;
            }
            before = i;
        }
    }

    /** Builds the key's version order. Returns true if it has an unwritten, duplicate or aborted element. */
    private boolean order(int key, int[] mops, int from) {
        int length = semantics.length(key);
        long[] longest = semantics.longest(key);
        int[] order = new int[length];
        int size = 0;
        boolean anomalous = false;
        for (int i = 0; i < length; i++) {
            int append = appends.getOrDefault(longest[i], ABSENT);
            if (append == ABSENT) {
                anomalous = true;
                order[size] = UNSEEN;
                appends.put(longest[i], -2 - size);
            } else if (append < 0 || versionIndex[append] != UNSEEN) {
                anomalous = true;
                continue;
            } else {
                order[size] = mops[from + append];
                versionIndex[append] = size;
            }
            size++;
        }
        orders[key] = size == length ? order : Arrays.copyOf(order, size);
        for (int mop : orders[key]) {
            anomalous |= mop >= 0 && !transactions.mayHaveCommitted(transactions.owner()[mop]);
        }
        return anomalous;
    }

    private void reads(int key, int[] mops, int from, int to) {
        int[] order = orders[key];
        tailReaders.clear();
        unseen.clear();
        updaters.clear();
        int external = UNSEEN;
        int lastOwner = UNSEEN;
        int appendBefore = UNSEEN;
        for (int i = from; i < to; i++) {
            int mop = mops[i];
            int owner = transactions.owner()[mop];
            if (owner != lastOwner) {
                lastOwner = owner;
                external = -2;
                appendBefore = UNSEEN;
            }
            byte kind = transactions.kind()[mop];
            if (kind == TransactionTable.READ) {
                int version = version(mop, mops, from);
                if (external == -2) {
                    external = version;
                }
                addAntiDependency(order, version, owner);
            } else if (kind == TransactionTable.WRITE) {
                if (versionIndex[i - from] == UNSEEN
                        && transactions.mayHaveCommitted(owner)
                        && !endsWith(unseen, owner)) {
                    unseen.add(owner);
                }
                if (external >= UNSEEN && transactions.ok(owner)) {
                    updaters.add(external);
                    updaters.add(owner);
                }
                if (appendBefore != UNSEEN
                        && transactions.mayHaveCommitted(owner)
                        && reordered(appendBefore - from, i - from)) {
                    int before = mops[appendBefore];
                    anomalies.add("cyclic-versions", () -> evidence.reorderedAppends(key, before, mop));
                }
                appendBefore = i;
                external = -3;
            }
        }
        lostUpdates(key);
    }

    /**
     * Adds the wr edge for a read, and returns the index in the version order of the version that was read. Returns
     * {@link #UNSEEN} for the initial version, and a number below {@code UNSEEN} for a version outside the order.
     */
    private int version(int mop, int[] mops, int from) {
        long last = transactions.value()[mop];
        if (last == Codes.NIL) {
            return UNSEEN;
        }
        int append = appends.getOrDefault(last, ABSENT);
        if (append == ABSENT) {
            return -4;
        }
        if (append < 0) {
            return -2 - append;
        }
        int writer = transactions.owner()[mops[from + append]];
        int reader = transactions.owner()[mop];
        if (transactions.mayHaveCommitted(writer)) {
            edges.add(writer, reader, DependencyGraph.WR);
        }
        if (intermediate[append] && writer != reader) {
            anomalies.add("G1b", () -> evidence.intermediateRead(mop, writer));
        }
        return versionIndex[append] == UNSEEN ? -4 : versionIndex[append];
    }

    private void addAntiDependency(int[] order, int version, int reader) {
        if (version < UNSEEN) {
            return;
        }
        if (version + 1 == order.length) {
            tailReaders.add(reader);
            return;
        }
        int next = order[version + 1];
        if (next >= 0 && transactions.mayHaveCommitted(transactions.owner()[next])) {
            edges.add(reader, transactions.owner()[next], DependencyGraph.RW);
        }
    }

    private void addWriteDependencies(int key) {
        int[] order = orders[key];
        for (int i = 0; i + 1 < order.length; i++) {
            writeDependency(order[i], order[i + 1]);
        }
        if (order.length > 0 && unseen.size() > 0) {
            int last = order[order.length - 1];
            if (last >= 0 && transactions.mayHaveCommitted(transactions.owner()[last])) {
                for (int i = 0; i < unseen.size(); i++) {
                    edges.add(transactions.owner()[last], unseen.get(i), DependencyGraph.WW);
                }
            }
        }
    }

    private void writeDependency(int before, int next) {
        if (before < 0 || next < 0) {
            return;
        }
        int from = transactions.owner()[before];
        int to = transactions.owner()[next];
        if (transactions.mayHaveCommitted(from) && transactions.mayHaveCommitted(to)) {
            edges.add(from, to, DependencyGraph.WW);
        }
    }

    /**
     * Given two appends to a key by one transaction, returns whether a read observed the later append without the
     * earlier append before it.
     */
    private boolean reordered(int earlier, int later) {
        return versionIndex[later] != UNSEEN
                && (versionIndex[earlier] == UNSEEN || versionIndex[earlier] > versionIndex[later]);
    }

    private static boolean endsWith(IntArrayList ids, int transaction) {
        return ids.size() > 0 && ids.get(ids.size() - 1) == transaction;
    }

    private void lostUpdates(int key) {
        if (updaters.size() < 4) {
            return;
        }
        Map<Integer, List<Integer>> byVersion = new HashMap<>();
        for (int i = 0; i < updaters.size(); i += 2) {
            byVersion
                    .computeIfAbsent(updaters.get(i), version -> new ArrayList<>())
                    .add(updaters.get(i + 1));
        }
        for (Map.Entry<Integer, List<Integer>> entry : byVersion.entrySet()) {
            List<Integer> writers = entry.getValue();
            if (writers.size() > 1) {
                anomalies.add("lost-update", () -> evidence.lostUpdate(key, state(key, entry.getKey()), writers));
            }
        }
    }

    private String state(int key, int version) {
        if (version < 0) {
            return "empty";
        }
        int mop = orders[key][version];
        return mop < 0
                ? "ending in the same element"
                : "ending in " + TransactionFormatter.text(formatter.valueOf(mop));
    }
}
