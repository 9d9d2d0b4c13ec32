package io.schism.checkers.txn;

import io.schism.checkers.history.History;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.Components.Digraph;
import io.schism.checkers.txn.DependencyCycle.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Finds cycles in the dependency graph of a history, one strongly connected component at a time. */
final class CycleFinder {
    private final DependencyGraph graph;
    private final TransactionTable transactions;
    private final Order order;
    private final BudgetMeter meter;
    private final OrderedGraph orderedGraph;
    private final List<DependencyCycle> cycles = new ArrayList<>();
    private int components;
    private int largest;
    private boolean timedOut;

    CycleFinder(DependencyGraph graph, TransactionTable transactions, Order order, BudgetMeter meter) {
        this.graph = graph;
        this.transactions = transactions;
        this.order = order;
        this.meter = meter;
        int[] next = order == Order.PROCESS ? transactions.nextOfProcess() : new int[0];
        this.orderedGraph = OrderedGraph.of(graph, transactions, order, next);
    }

    void run(long maxSteps) {
        meter.allocate(Components.bytes(orderedGraph.vertices()));
        Components found = Components.of(orderedGraph, meter);
        int[] sizes = found.sizes();
        int[] start = new int[sizes.length + 1];
        for (int v = 0; v < graph.vertices(); v++) {
            int component = found.of(v);
            if (sizes[component] > 1) {
                start[component + 1]++;
            }
        }
        for (int c = 0; c < sizes.length; c++) {
            start[c + 1] += start[c];
        }
        int[] members = new int[start[sizes.length]];
        int[] next = start.clone();
        for (int v = 0; v < graph.vertices(); v++) {
            int component = found.of(v);
            if (sizes[component] > 1) {
                members[next[component]++] = v;
            }
        }
        if (members.length > 0) {
            searchAll(start, members, maxSteps);
        }
    }

    private void searchAll(int[] start, int[] members, long maxSteps) {
        int[] local = new int[graph.vertices()];
        Arrays.fill(local, History.NONE);
        for (int c = 0; c + 1 < start.length; c++) {
            if (start[c + 1] == start[c]) {
                continue;
            }
            components++;
            int[] part = Arrays.copyOfRange(members, start[c], start[c + 1]);
            largest = Math.max(largest, part.length);
            Subgraph subgraph = Subgraph.of(graph, transactions, order, part, local);
            CycleSearch.Result result = CycleSearch.search(subgraph, maxSteps, meter);
            cycles.addAll(result.cycles());
            timedOut |= result.timedOut();
        }
    }

    boolean anyEdge() {
        return orderedGraph.anyEdge();
    }

    List<DependencyCycle> cycles() {
        return cycles;
    }

    /** Returns the number of strongly connected components that contain a cycle. */
    int components() {
        return components;
    }

    /** Returns the size of the largest component that contains a cycle. */
    int largest() {
        return largest;
    }

    /** Returns whether the search for some class of cycles reached its step limit without a result. */
    boolean timedOut() {
        return timedOut;
    }

    /**
     * The dependency graph combined with the process or real-time order.
     *
     * <p>Transactions are numbered by invocation, so the real-time successors of a transaction form a suffix of the
     * numbers. An auxiliary chain represents these suffixes: chain vertex {@code j} has edges to transaction {@code j}
     * and to chain vertex {@code j + 1}. The graph therefore stays linear in size at any concurrency, whereas a
     * transitive reduction needs up to one edge per session for each completion.
     */
    static final class OrderedGraph implements Digraph {
        private final DependencyGraph graph;
        private final Order order;
        private final int[] successors;
        private final int transactions;
        private final int chain;

        private OrderedGraph(DependencyGraph graph, Order order, int[] successors) {
            this.graph = graph;
            this.order = order;
            this.successors = successors;
            this.transactions = graph.transactions();
            this.chain = graph.vertices();
        }

        static OrderedGraph of(DependencyGraph graph, TransactionTable transactions, Order order, int[] nextOfProcess) {
            return new OrderedGraph(graph, order, order == Order.REALTIME ? transactions.after() : nextOfProcess);
        }

        @Override
        public int vertices() {
            return order == Order.REALTIME ? chain + transactions : chain;
        }

        @Override
        public int degree(int vertex) {
            if (vertex >= chain) {
                return 2;
            }
            int degree = graph.start()[vertex + 1] - graph.start()[vertex];
            return order != Order.NONE && vertex < transactions ? degree + 1 : degree;
        }

        @Override
        public int successor(int vertex, int edge) {
            if (vertex >= chain) {
                int index = vertex - chain;
                if (edge == 0) {
                    return index;
                }
                return index + 1 < transactions ? vertex + 1 : HIDDEN;
            }
            int slot = graph.start()[vertex] + edge;
            if (slot < graph.start()[vertex + 1]) {
                return graph.target()[slot];
            }
            int follows = successors[vertex];
            if (order == Order.PROCESS) {
                return follows == History.NONE ? HIDDEN : follows;
            }
            return follows < transactions ? chain + follows : HIDDEN;
        }

        /** Returns whether the graph has any edge, including process and real-time edges. */
        boolean anyEdge() {
            if (graph.target().length > 0) {
                return true;
            }
            if (order == Order.NONE) {
                return false;
            }
            for (int t = 0; t < transactions; t++) {
                if (order == Order.REALTIME ? successors[t] < transactions : successors[t] != History.NONE) {
                    return true;
                }
            }
            return false;
        }
    }
}
