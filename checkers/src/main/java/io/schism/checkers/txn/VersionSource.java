package io.schism.checkers.txn;

import io.schism.checkers.BudgetMeter;
import io.schism.checkers.history.History;
import io.schism.checkers.txn.Components.Digraph;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An assumption from which the version order of a register can be inferred. */
enum VersionSource {
    /** The database reports the commit order of its transactions. */
    TRANSACTION_ORDER("transaction-order") {
        @Override
        VersionEdges edges(RegisterKey key, TransactionTable transactions, Map<Long, Long> order) {
            record Placed(int touch, long place) {}
            List<Placed> placed = new ArrayList<>();
            for (int touch = 0; touch < key.touches; touch++) {
                if (key.left[touch] != RegisterKey.NONE && transactions.possible(key.who[touch])) {
                    Long place = place(key.who[touch], transactions, order);
                    if (place != null) {
                        placed.add(new Placed(touch, place));
                    }
                }
            }
            placed.sort(Comparator.comparingLong(Placed::place));
            VersionEdges.Collector edges = new VersionEdges.Collector();
            for (int i = 1; i < placed.size(); i++) {
                int before = placed.get(i - 1).touch();
                int after = placed.get(i).touch();
                edges.add(key.left[before], key.left[after], key.who[before], key.who[after]);
            }
            return edges.edges();
        }

        private @Nullable Long place(int transaction, TransactionTable transactions, Map<Long, Long> order) {
            History history = transactions.history();
            int completion = transactions.completion()[transaction];
            Long place = completion == History.NONE
                    ? null
                    : order.get(history.get(completion).index());
            return place != null
                    ? place
                    : order.get(
                            history.get(transactions.invocation()[transaction]).index());
        }
    },

    /** A transaction's write of a key follows the version of that key that it read. */
    WRITES_FOLLOW_READS("wfr-keys") {
        @Override
        VersionEdges edges(RegisterKey key, TransactionTable transactions, Map<Long, Long> order) {
            VersionEdges.Collector edges = new VersionEdges.Collector();
            for (int touch = 0; touch < key.touches; touch++) {
                if (key.seen[touch] > 0 && key.left[touch] != RegisterKey.NONE) {
                    edges.add(key.seen[touch], key.left[touch], key.who[touch], key.who[touch]);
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
            for (int touch : key.byInvocation()) {
                if (!key.counts(touch)) {
                    continue;
                }
                Integer before = lastOfProcess.put(transactions.process()[key.who[touch]], touch);
                if (before != null && transactions.ok(key.who[before])) {
                    edges.add(key.last(before), key.first(touch), key.who[before], key.who[touch]);
                }
            }
            return edges.edges();
        }
    },

    /**
     * A transaction invoked after another has completed observes that transaction's version of a key, or a later one.
     */
    LINEARIZABLE("linearizable-keys") {
        @Override
        VersionEdges edges(RegisterKey key, TransactionTable transactions, Map<Long, Long> order) {
            VersionEdges.Collector edges = new VersionEdges.Collector();
            int[] invoked = key.byInvocation();
            int[] recent = new int[key.touches];
            int head = 0;
            int tail = 0;
            int completing = 0;
            for (int touch : invoked) {
                int start = transactions.invocation()[key.who[touch]];
                for (; completing < key.touches && completed(key, transactions, completing) < start; completing++) {
                    if (!transactions.ok(key.who[completing])) {
                        continue;
                    }
                    int itsStart = transactions.invocation()[key.who[completing]];
                    while (head < tail && completed(key, transactions, recent[head]) < itsStart) {
                        head++;
                    }
                    recent[tail++] = completing;
                }
                for (int i = head; i < tail && key.counts(touch); i++) {
                    edges.add(key.last(recent[i]), key.first(touch), key.who[recent[i]], key.who[touch]);
                }
            }
            return edges.edges();
        }

        /** Returns the history index of an access's completion. Accesses are sorted by it, with pending ones last. */
        private int completed(RegisterKey key, TransactionTable transactions, int touch) {
            int completion = transactions.completion()[key.who[touch]];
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
        VersionEdges and(VersionEdges more) {
            Collector collector = new Collector();
            collector.addAll(this);
            collector.addAll(more);
            return collector.edges();
        }

        /** Collects pairs, keeping the first witnesses of each. */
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
                LongIndex seen = new LongIndex();
                seen.begin(size);
                int kept = 0;
                for (int i = 0; i < size; i++) {
                    if (seen.get(pairs[i]) == LongIndex.ABSENT) {
                        seen.put(pairs[i], kept);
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
                IntList queue = new IntList(16);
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
                IntList reversed = new IntList(8);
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
