package io.schism.checkers.txn;

import io.schism.checkers.history.History;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.Components.Digraph;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;
import shaded.schism.com.carrotsearch.hppc.LongHashSet;

/** An assumption from which the version order of a register can be inferred. */
enum VersionSource {
    /** The database reports the commit order of its transactions. */
    TRANSACTION_ORDER("transaction-order") {
        @Override
        VersionEdges edges(RegisterKey key, TransactionTable transactions, Map<Long, Long> order) {
            record Sequenced(int access, long sequenceNumber) {}
            List<Sequenced> sequenced = new ArrayList<>();
            for (int access = 0; access < key.accesses; access++) {
                if (key.writtenVersion[access] != RegisterKey.NONE
                        && transactions.mayHaveCommitted(key.transaction[access])) {
                    Long sequenceNumber = sequenceNumber(key.transaction[access], transactions, order);
                    if (sequenceNumber != null) {
                        sequenced.add(new Sequenced(access, sequenceNumber));
                    }
                }
            }
            sequenced.sort(Comparator.comparingLong(Sequenced::sequenceNumber));
            VersionEdges.Collector edges = new VersionEdges.Collector();
            for (int i = 1; i < sequenced.size(); i++) {
                int before = sequenced.get(i - 1).access();
                int after = sequenced.get(i).access();
                edges.add(
                        key.writtenVersion[before],
                        key.writtenVersion[after],
                        key.transaction[before],
                        key.transaction[after]);
            }
            return edges.edges();
        }

        private @Nullable Long sequenceNumber(int transaction, TransactionTable transactions, Map<Long, Long> order) {
            TransactionReader.Source history = transactions.history();
            int completion = transactions.completion()[transaction];
            Long sequenceNumber = completion == History.NONE
                    ? null
                    : order.get(history.get(completion).index());
            return sequenceNumber != null
                    ? sequenceNumber
                    : order.get(
                            history.get(transactions.invocation()[transaction]).index());
        }
    },

    /** A transaction's write of a key follows the version of that key that it read. */
    WRITES_FOLLOW_READS("wfr-keys") {
        @Override
        VersionEdges edges(RegisterKey key, TransactionTable transactions, Map<Long, Long> order) {
            VersionEdges.Collector edges = new VersionEdges.Collector();
            for (int access = 0; access < key.accesses; access++) {
                if (key.readVersion[access] > 0 && key.writtenVersion[access] != RegisterKey.NONE) {
                    edges.add(
                            key.readVersion[access],
                            key.writtenVersion[access],
                            key.transaction[access],
                            key.transaction[access]);
                }
            }
            return edges.edges();
        }
    },

    /** A process never goes back to an earlier version of a key. */
    SEQUENTIAL("sequential-keys") {
        @Override
        VersionEdges edges(RegisterKey key, TransactionTable transactions, Map<Long, Long> order) {
            VersionEdges.Collector edges = new VersionEdges.Collector();
            Map<Integer, Integer> lastOfProcess = new HashMap<>();
            for (int access : key.byInvocation()) {
                if (!key.ordersVersions(access)) {
                    continue;
                }
                Integer before = lastOfProcess.put(transactions.process()[key.transaction[access]], access);
                if (before != null && transactions.ok(key.transaction[before])) {
                    edges.add(key.last(before), key.first(access), key.transaction[before], key.transaction[access]);
                }
            }
            return edges.edges();
        }
    },

    /**
     * If transaction B is invoked after transaction A has completed, B observes A's version of a key or a later
     * version.
     */
    LINEARIZABLE("linearizable-keys") {
        @Override
        VersionEdges edges(RegisterKey key, TransactionTable transactions, Map<Long, Long> order) {
            VersionEdges.Collector edges = new VersionEdges.Collector();
            int[] invoked = key.byInvocation();
            int[] recent = new int[key.accesses];
            int head = 0;
            int tail = 0;
            int completing = 0;
            for (int access : invoked) {
                int start = transactions.invocation()[key.transaction[access]];
                for (; completing < key.accesses && completed(key, transactions, completing) < start; completing++) {
                    if (!transactions.ok(key.transaction[completing])) {
                        continue;
                    }
                    int completedStart = transactions.invocation()[key.transaction[completing]];
                    while (head < tail && completed(key, transactions, recent[head]) < completedStart) {
                        head++;
                    }
                    recent[tail++] = completing;
                }
                for (int i = head; i < tail && key.ordersVersions(access); i++) {
                    edges.add(
                            key.last(recent[i]),
                            key.first(access),
                            key.transaction[recent[i]],
                            key.transaction[access]);
                }
            }
            return edges.edges();
        }

        // Returns the history index of an access's completion. Accesses are sorted by it, with pending ones last.
        private int completed(RegisterKey key, TransactionTable transactions, int access) {
            int completion = transactions.completion()[key.transaction[access]];
            return completion == History.NONE ? Integer.MAX_VALUE : completion;
        }
    };

    private final String optionName;

    VersionSource(String optionName) {
        this.optionName = optionName;
    }

    /** Returns the name of the option that enables this assumption. */
    String optionName() {
        return optionName;
    }

    /**
     * Returns the version order that this assumption implies for a key.
     *
     * @param order maps history indices to sequence numbers; used only by {@link #TRANSACTION_ORDER}
     */
    abstract VersionEdges edges(RegisterKey key, TransactionTable transactions, Map<Long, Long> order);

    /**
     * Ordered pairs of versions of one key, each with the two transactions that establish the order. Immutable.
     *
     * @param pairs the earlier version in the high 32 bits and the later one in the low 32 bits; sorted and distinct
     * @param witnesses the two transactions for each pair, packed the same way
     */
    @SuppressWarnings("ArrayRecordComponent")
    record VersionEdges(long[] pairs, long[] witnesses) {
        static final VersionEdges NONE = new VersionEdges(new long[0], new long[0]);

        static int earlier(long pair) {
            return (int) (pair >>> 32);
        }

        static int later(long pair) {
            return (int) pair;
        }

        /** Returns the index of a pair, or a negative number if it is absent. */
        int find(int earlier, int later) {
            return Arrays.binarySearch(pairs, pack(earlier, later));
        }

        static long pack(int upper, int lower) {
            return ((long) upper << 32) | lower;
        }

        /** Returns the union of both sets of pairs. */
        VersionEdges union(VersionEdges other) {
            Collector collector = new Collector();
            collector.addAll(this);
            collector.addAll(other);
            return collector.edges();
        }

        /** Collects version pairs. If a pair is added twice, keeps the transactions that established it first. */
        static final class Collector {
            private long[] pairs = new long[16];
            private long[] witnesses = new long[16];
            private int size;

            void add(int earlier, int later, int before, int after) {
                if (earlier != later) {
                    add(pack(earlier, later), pack(before, after));
                }
            }

            private void add(long pair, long witness) {
                if (size == pairs.length) {
                    compact();
                    if (size * 2 > pairs.length) {
                        pairs = Arrays.copyOf(pairs, pairs.length * 2);
                        witnesses = Arrays.copyOf(witnesses, witnesses.length * 2);
                    }
                }
                pairs[size] = pair;
                witnesses[size++] = witness;
            }

            private void addAll(VersionEdges edges) {
                for (int i = 0; i < edges.pairs.length; i++) {
                    add(edges.pairs[i], edges.witnesses[i]);
                }
            }

            private void compact() {
                if (size < 2) {
                    return;
                }
                LongHashSet seen = new LongHashSet(size);
                int kept = 0;
                for (int i = 0; i < size; i++) {
                    if (seen.add(pairs[i])) {
                        pairs[kept] = pairs[i];
                        witnesses[kept++] = witnesses[i];
                    }
                }
                size = kept;
            }

            VersionEdges edges() {
                if (size == 0) {
                    return NONE;
                }
                compact();
                long[] sorted = Arrays.copyOf(pairs, size);
                Arrays.sort(sorted);
                long[] sortedWitnesses = new long[size];
                for (int i = 0; i < size; i++) {
                    sortedWitnesses[Arrays.binarySearch(sorted, pairs[i])] = witnesses[i];
                }
                return new VersionEdges(sorted, sortedWitnesses);
            }
        }

        /** The known version order of one key as a graph. The initial version precedes all others. */
        static final class VersionGraph implements Digraph {
            private final int versions;
            private final VersionEdges edges;
            private final int[] start;

            VersionGraph(int versions, VersionEdges edges) {
                this.versions = versions;
                this.edges = edges;
                this.start = new int[versions + 1];
                for (long pair : edges.pairs()) {
                    start[earlier(pair) + 1]++;
                }
                for (int v = 0; v < versions; v++) {
                    start[v + 1] += start[v];
                }
            }

            @Override
            public int vertices() {
                return versions;
            }

            @Override
            public int degree(int vertex) {
                return vertex == 0 ? versions - 1 : start[vertex + 1] - start[vertex];
            }

            @Override
            public int successor(int vertex, int edge) {
                return vertex == 0 ? edge + 1 : later(edges.pairs()[start[vertex] + edge]);
            }

            /**
             * Returns one cycle per cyclic component: a shortest one through its lowest version. Empty if the graph is
             * acyclic.
             */
            List<int[]> cycles(BudgetMeter meter) {
                Components components = Components.of(this, meter);
                int[] sizes = components.sizes();
                List<int[]> cycles = new ArrayList<>();
                boolean[] done = new boolean[sizes.length];
                for (int v = 0; v < versions; v++) {
                    int component = components.of(v);
                    if (sizes[component] > 1 && !done[component]) {
                        done[component] = true;
                        cycles.add(cycle(v, components));
                    }
                }
                return cycles;
            }

            private int[] cycle(int from, Components components) {
                int[] parent = new int[versions];
                Arrays.fill(parent, RegisterKey.NONE);
                IntArrayList queue = new IntArrayList(16);
                queue.add(from);
                for (int next = 0; next < queue.size(); next++) {
                    int v = queue.get(next);
                    for (int edge = 0; edge < degree(v); edge++) {
                        int w = successor(v, edge);
                        if (w == from) {
                            return path(from, v, parent);
                        }
                        if (parent[w] == RegisterKey.NONE && components.of(w) == components.of(from)) {
                            parent[w] = v;
                            queue.add(w);
                        }
                    }
                }
                throw new IllegalStateException(
                        "version " + from + " is in a cyclic component, but no cycle through it was found");
            }

            private static int[] path(int from, int end, int[] parent) {
                IntArrayList reversed = new IntArrayList(8);
                for (int v = end; v != from; v = parent[v]) {
                    reversed.add(v);
                }
                reversed.add(from);
                int[] path = new int[reversed.size()];
                for (int i = 0; i < path.length; i++) {
                    path[i] = reversed.get(path.length - 1 - i);
                }
                return path;
            }
        }
    }
}
