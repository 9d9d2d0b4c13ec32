package io.schism.checkers.txn;

import io.schism.checkers.Evidence;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.AnomalyEvidence.TransactionFormatter;
import io.schism.checkers.txn.TransactionTable.Codes;
import io.schism.checkers.txn.VersionSource.VersionEdges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * Infers version orders and dependencies for registers. Without assumptions, all that is known is that the initial
 * value precedes every write. Each {@link VersionSource} (an assumption such as linearizable keys) orders more
 * versions, provided that the combined version order stays acyclic. Otherwise the assumption is dropped and
 * {@code cyclic-versions} is reported (K. Kingsbury, P. Alvaro, "Elle", VLDB 2020, section 4.3). Indeterminate writes
 * are included.
 */
final class RegisterAnalysis {
    private final TransactionTable transactions;
    private final RwRegister.RegisterSemantics semantics;
    private final RegisterEvidence evidence;
    private final Anomalies anomalies;
    private final DependencyGraph.Builder edges;
    private final IsolationOptions options;
    private final BudgetMeter meter;
    private final @Nullable Long initial;
    private final RegisterKey key;
    private final int keys;
    private final VersionEdges[] known;
    private final List<VersionSource> sources = new ArrayList<>();
    /**
     * The keys that appear to have held a non-null value before the history began, with no evidence to the contrary.
     */
    private final BitSet preloaded = new BitSet();

    private final IntArrayList initialReaders = new IntArrayList(16);
    private final IntArrayList writers = new IntArrayList(16);

    RegisterAnalysis(
            TransactionTable transactions,
            RwRegister.RegisterSemantics semantics,
            TransactionFormatter formatter,
            Anomalies anomalies,
            DependencyGraph.Builder edges,
            IsolationOptions options,
            BudgetMeter meter) {
        this.transactions = transactions;
        this.semantics = semantics;
        this.evidence = new RegisterEvidence(formatter);
        this.anomalies = anomalies;
        this.edges = edges;
        this.options = options;
        this.meter = meter;
        this.initial = options.initialCode(transactions.codes());
        this.key = new RegisterKey(transactions, formatter, initial);
        this.keys = transactions.codes().keyCount();
        this.known = new VersionEdges[keys];
        Arrays.fill(known, VersionEdges.NONE);
    }

    /** Adds the dependency edges and reports the non-cycle anomalies. */
    void run() {
        for (RwRegister.RegisterSemantics.InternalAnomaly anomaly : semantics.internalAnomalies()) {
            anomalies.add("internal", () -> evidence.internalAnomaly(anomaly));
        }
        List<VersionSource> requestedSources = requestedSources();
        for (int k = 0; k < keys; k++) {
            key.load(k);
            meter.work(key.to() - key.from());
            reads(k);
            readDependencies();
            boolean lost = lostUpdates(k);
            if (key.code[0] == Codes.NIL || initial != null) {
                fromInitial();
            } else if (!lost) {
                preloaded.set(k);
            }
        }
        for (VersionSource source : requestedSources) {
            order(source);
        }
        if (!requestedSources.isEmpty()) {
            writeCycles();
        }
        preloaded.stream().forEach(k -> {
            key.load(k);
            fromInitial();
        });
        if (!sources.isEmpty()) {
            for (int k = 0; k < keys; k++) {
                if (known[k].pairs().length > 0) {
                    key.load(k);
                    versionDependencies(known[k]);
                }
            }
        }
    }

    private void writeCycles() {
        for (int k = 0; k < keys; k++) {
            key.load(k);
            for (var cycle : InterleavedWrites.find(key, transactions, known[k], options.writesFollowReads(), meter)) {
                anomalies.add("G0", () -> evidence.writeCycle(cycle, requestedSources()));
            }
        }
    }

    private List<VersionSource> requestedSources() {
        List<VersionSource> requestedSources = new ArrayList<>();
        if (!options.transactionOrder().isEmpty()) {
            requestedSources.add(VersionSource.TRANSACTION_ORDER);
        }
        if (options.writesFollowReads()) {
            requestedSources.add(VersionSource.WRITES_FOLLOW_READS);
        }
        if (options.sequentialKeys()) {
            requestedSources.add(VersionSource.SEQUENTIAL);
        }
        if (options.linearizableKeys()) {
            requestedSources.add(VersionSource.LINEARIZABLE);
        }
        return requestedSources;
    }

    /** Returns the known ordered pairs of a key's versions. That the initial version comes first is left implicit. */
    VersionEdges known(int keyNumber) {
        return known[keyNumber];
    }

    /**
     * Returns the pairs of writers whose order follows from the version-order assumptions, such as linearizable keys.
     */
    List<CommittedTransactions.Chain> chains() {
        List<CommittedTransactions.Chain> chains = new ArrayList<>();
        String basis = "assuming "
                + String.join(
                        ", ", sources.stream().map(VersionSource::optionName).toList());
        for (int k = 0; k < keys; k++) {
            long[] pairs = known[k].pairs();
            if (pairs.length > 0) {
                key.load(k);
                meter.allocate(pairs.length * 80L);
            }
            for (int i = 0; i < pairs.length; i++) {
                int[] pair = {
                    key.finalWriter(VersionEdges.earlier(pairs[i])), key.finalWriter(VersionEdges.later(pairs[i]))
                };
                long witnesses = known[k].witnesses()[i];
                if (pair[0] != RegisterKey.NONE && pair[1] != RegisterKey.NONE) {
                    chains.add(new CommittedTransactions.Chain(
                            k, pair, basis, VersionEdges.earlier(witnesses), VersionEdges.later(witnesses)));
                }
            }
        }
        return chains;
    }

    /** Loads a key's versions. The result is valid until the next call. */
    RegisterKey load(int keyNumber) {
        key.load(keyNumber);
        return key;
    }

    /** Returns the version-order assumptions that were applied: those requested, except any that caused a cycle. */
    List<VersionSource> sources() {
        return sources;
    }

    private void reads(int keyNumber) {
        boolean unwritten = false;
        for (int i = key.from(); i < key.to(); i++) {
            int mop = key.mop(i);
            if (transactions.kind()[mop] != TransactionTable.READ) {
                continue;
            }
            int version = key.read(mop);
            if (version == 0) {
                continue;
            }
            int writer = key.writer(version);
            int reader = transactions.owner()[mop];
            if (writer == RegisterKey.NONE) {
                unwritten = true;
            } else if (!transactions.mayHaveCommitted(writer)) {
                anomalies.add(
                        "G1a",
                        () -> evidence.badRead("G1a", mop, writer, "which was written by the failed transaction T1"));
            } else if (key.intermediate[version] && writer != reader) {
                anomalies.add(
                        "G1b",
                        () -> evidence.badRead(
                                "G1b", mop, writer, "an intermediate value that T1 wrote and then overwrote"));
            }
        }
        if (unwritten) {
            unwritten(keyNumber);
        }
    }

    private void unwritten(int keyNumber) {
        for (int i = key.from(); i < key.to(); i++) {
            int mop = key.mop(i);
            if (transactions.kind()[mop] == TransactionTable.READ) {
                int version = key.read(mop);
                if (version != 0 && key.writer(version) == RegisterKey.NONE) {
                    int witness = otherState(version);
                    anomalies.add("unwritten-read", () -> evidence.unwrittenRead(keyNumber, mop, witness));
                }
            }
        }
    }

    /**
     * Returns a transaction that read a second value of the key that no transaction wrote, besides {@code version}, or
     * {@link RegisterKey#NONE}. At most one of the two values can be the key's initial value.
     */
    private int otherState(int version) {
        for (int i = key.from(); i < key.to(); i++) {
            int mop = key.mop(i);
            if (transactions.kind()[mop] == TransactionTable.READ) {
                int other = key.read(mop);
                if (other != version && key.writer(other) == RegisterKey.NONE) {
                    return transactions.owner()[mop];
                }
            }
        }
        return RegisterKey.NONE;
    }

    private void readDependencies() {
        for (int access = 0; access < key.accesses; access++) {
            if (key.readVersion[access] > 0) {
                int writer = key.finalWriter(key.readVersion[access]);
                if (writer != RegisterKey.NONE) {
                    edges.add(writer, key.transaction[access], DependencyGraph.WR);
                }
            }
        }
    }

    /** Adds anti-dependencies from the readers of the initial version to all writers of the key. */
    private void fromInitial() {
        initialReaders.clear();
        writers.clear();
        for (int access = 0; access < key.accesses; access++) {
            if (key.readVersion[access] == 0) {
                initialReaders.add(key.transaction[access]);
            }
            if (key.writtenVersion[access] != RegisterKey.NONE
                    && transactions.mayHaveCommitted(key.transaction[access])) {
                writers.add(key.transaction[access]);
            }
        }
        edges.addAntiDependencies(initialReaders, writers, options.directEdges());
    }

    /** Reports a key's lost updates, and returns whether any of them was an update of the key's initial version. */
    private boolean lostUpdates(int keyNumber) {
        int[] firstUpdater = new int[0];
        for (int access = 0; access < key.accesses; access++) {
            int version = key.readVersion[access];
            if (version == RegisterKey.NONE
                    || key.writtenVersion[access] == RegisterKey.NONE
                    || !transactions.ok(key.transaction[access])) {
                continue;
            }
            if (firstUpdater.length == 0) {
                firstUpdater = new int[key.versions];
            }
            int first = firstUpdater[version];
            if (first > 0) {
                int one = first - 1;
                int other = key.transaction[access];
                long value = key.code[version];
                firstUpdater[version] = -1;
                anomalies.add("lost-update", () -> evidence.lostUpdate(keyNumber, value, one, other));
            } else if (first == 0) {
                firstUpdater[version] = key.transaction[access] + 1;
            }
        }
        return firstUpdater.length > 0 && firstUpdater[0] < 0;
    }

    private void order(VersionSource source) {
        VersionEdges[] extended = new VersionEdges[keys];
        boolean cyclic = false;
        for (int k = 0; k < keys; k++) {
            key.load(k);
            VersionEdges inferred = source.edges(key, transactions, options.transactionOrder());
            meter.work(key.accesses + inferred.pairs().length);
            if (inferred.pairs().length == 0) {
                extended[k] = known[k];
                continue;
            }
            VersionEdges all = known[k].union(inferred);
            extended[k] = all;
            meter.allocate(inferred.pairs().length * 16L);
            for (int[] cycle : new VersionEdges.VersionGraph(key.versions, all).cycles(meter)) {
                cyclic = true;
                preloaded.clear(k);
                Evidence cycleEvidence = evidence.cyclicVersions(k, key, source, cycle, all);
                anomalies.add("cyclic-versions", () -> cycleEvidence);
            }
        }
        if (!cyclic) {
            System.arraycopy(extended, 0, known, 0, keys);
            sources.add(source);
        }
    }

    private void versionDependencies(VersionEdges order) {
        Map<Integer, IntArrayList> readers = new HashMap<>();
        for (int access = 0; access < key.accesses; access++) {
            if (key.readVersion[access] > 0) {
                readers.computeIfAbsent(key.readVersion[access], version -> new IntArrayList(4))
                        .add(key.transaction[access]);
            }
        }
        for (long pair : order.pairs()) {
            int earlier = VersionEdges.earlier(pair);
            int writer = key.finalWriter(VersionEdges.later(pair));
            if (earlier == 0 || writer == RegisterKey.NONE) {
                continue;
            }
            int before = key.finalWriter(earlier);
            if (before != RegisterKey.NONE) {
                edges.add(before, writer, DependencyGraph.WW);
            }
            IntArrayList earlierReaders = readers.get(earlier);
            for (int i = 0; earlierReaders != null && i < earlierReaders.size(); i++) {
                edges.add(earlierReaders.get(i), writer, DependencyGraph.RW);
            }
        }
    }
}
