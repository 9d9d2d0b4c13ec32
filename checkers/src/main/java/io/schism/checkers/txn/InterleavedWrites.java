package io.schism.checkers.txn;

import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.VersionSource.VersionEdges;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds write cycles (G0) within one register. The dependency graph orders only the final write of each transaction, so
 * it misses transactions whose writes of one key interleave. Merging the versions that each transaction wrote into one
 * turns such an interleaving into a cycle of the version order. Stateless.
 */
final class InterleavedWrites {
    private InterleavedWrites() {}

    /**
     * Two values of the key that different transactions wrote, in this order.
     *
     * @param earlier the micro-operation that wrote the earlier value
     * @param later the micro-operation that wrote the later value
     * @param witnesses the two transactions that establish the order, packed as in {@link VersionEdges}
     */
    record WriteOrder(int earlier, int later, long witnesses) {}

    /**
     * Returns the write cycles of the loaded key.
     *
     * @param known the known order of its versions
     * @param writesFollowReads whether a write follows every version that its transaction had read, not only the first
     */
    static List<List<WriteOrder>> find(
            RegisterKey key,
            TransactionTable transactions,
            VersionEdges known,
            boolean writesFollowReads,
            BudgetMeter meter) {
        VersionEdges order = writesFollowReads ? known.union(readThenWritten(key, transactions)) : known;
        meter.work(key.versions + order.pairs().length);
        // The versions that one transaction wrote have consecutive numbers, and the first stands for them all.
        int[] merged = new int[key.versions];
        for (int version = 1; version < key.versions; version++) {
            int writer = key.writer(version);
            if (writer != RegisterKey.NONE && transactions.mayHaveCommitted(writer)) {
                merged[version] = writer == key.writer(version - 1) ? merged[version - 1] : version;
            }
        }
        VersionEdges.Collector collector = new VersionEdges.Collector();
        for (long pair : order.pairs()) {
            int earlier = VersionEdges.earlier(pair);
            int later = VersionEdges.later(pair);
            if (merged[earlier] != 0 && merged[later] != 0) {
                collector.add(merged[earlier], merged[later], earlier, later);
            }
        }
        VersionEdges writers = collector.edges();
        List<List<WriteOrder>> cycles = new ArrayList<>();
        for (int[] cycle : new VersionEdges.VersionGraph(key.versions, writers).cycles(meter)) {
            List<WriteOrder> steps = new ArrayList<>();
            for (int i = 0; i < cycle.length; i++) {
                long pair = writers.witnesses()[writers.find(cycle[i], cycle[(i + 1) % cycle.length])];
                int earlier = VersionEdges.earlier(pair);
                int later = VersionEdges.later(pair);
                steps.add(new WriteOrder(
                        key.write[earlier], key.write[later], order.witnesses()[order.find(earlier, later)]));
            }
            cycles.add(steps);
        }
        return cycles;
    }

    /** Orders each version that a transaction read before that transaction's next write of the key. */
    private static VersionEdges readThenWritten(RegisterKey key, TransactionTable transactions) {
        VersionEdges.Collector edges = new VersionEdges.Collector();
        int nextWrite = RegisterKey.NONE;
        for (int i = key.to() - 1; i >= key.from(); i--) {
            int mop = key.mop(i);
            int owner = transactions.owner()[mop];
            if (transactions.kind()[mop] == TransactionTable.WRITE) {
                nextWrite = mop;
            } else if (transactions.kind()[mop] == TransactionTable.READ
                    && nextWrite != RegisterKey.NONE
                    && transactions.owner()[nextWrite] == owner) {
                edges.add(key.read(mop), key.read(nextWrite), owner, owner);
            }
        }
        return edges.edges();
    }
}
