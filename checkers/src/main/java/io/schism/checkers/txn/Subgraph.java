package io.schism.checkers.txn;

import io.schism.checkers.history.History;
import io.schism.checkers.txn.Components.Digraph;
import io.schism.checkers.txn.DependencyCycle.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * One strongly connected component of a {@link DependencyGraph}, renumbered from 0: first the transactions in
 * invocation order, then the hubs (auxiliary vertices). Parallel dependencies are merged into one edge with a bit set
 * of kinds.
 *
 * <p>The process or real-time order is stored as rows of transactions: one row per process, or a single row for real
 * time. The successors of a transaction are the rest of its row, starting at {@link #firstSuccessor}.
 */
final class Subgraph {
    final int transactions;
    final int vertices;
    /** The number of each vertex in the whole graph. */
    final int[] member;

    final int[] start;
    final int[] target;
    final byte[] kinds;

    final Order order;
    /** All transactions, row by row. */
    final int[] row;
    /** Per transaction, the index in {@link #row} of its first successor, or the end of its row if it has none. */
    final int[] firstSuccessor;
    /** Per transaction, the exclusive end of its row. */
    final int[] rowEnd;

    private Subgraph(Builder builder) {
        this.transactions = builder.transactions;
        this.vertices = builder.member.length;
        this.member = builder.member;
        this.start = builder.start;
        this.target = builder.target;
        this.kinds = builder.kinds;
        this.order = builder.order;
        this.row = builder.row;
        this.firstSuccessor = builder.firstSuccessor;
        this.rowEnd = builder.rowEnd;
    }

    /**
     * Returns the subgraph induced by some vertices.
     *
     * @param members the vertices, ascending
     * @param local a scratch array with one {@link History#NONE} per vertex of the graph; restored before returning
     */
    static Subgraph of(DependencyGraph graph, TransactionTable all, Order order, int[] members, int[] local) {
        for (int i = 0; i < members.length; i++) {
            local[members[i]] = i;
        }
        Builder builder = new Builder(graph, all, order, members);
        builder.edges(local);
        builder.rows();
        for (int member : members) {
            local[member] = History.NONE;
        }
        return new Subgraph(builder);
    }

    boolean hub(int vertex) {
        return vertex >= transactions;
    }

    /** Returns the kinds of the edge between two transactions, or 0 if there is no edge. */
    byte kinds(int from, int to) {
        int slot = Arrays.binarySearch(target, start[from], start[from + 1], to);
        return slot < 0 ? 0 : kinds[slot];
    }

    private static final class Builder {
        private final DependencyGraph graph;
        private final TransactionTable all;
        private final Order order;
        private final int[] member;
        private final int transactions;
        private int[] start = {};
        private int[] target = {};
        private byte[] kinds = {};
        private int[] row = {};
        private final int[] firstSuccessor;
        private final int[] rowEnd;

        Builder(DependencyGraph graph, TransactionTable all, Order order, int[] member) {
            this.graph = graph;
            this.all = all;
            this.order = order;
            this.member = member;
            int real = Arrays.binarySearch(member, graph.transactions());
            this.transactions = real < 0 ? -real - 1 : real;
            this.firstSuccessor = new int[transactions];
            this.rowEnd = new int[transactions];
        }

        void edges(int[] local) {
            start = new int[member.length + 1];
            IntArrayList targets = new IntArrayList(member.length * 4);
            IntArrayList kindsOf = new IntArrayList(member.length * 4);
            long[] edges = new long[16];
            for (int v = 0; v < member.length; v++) {
                int from = graph.start()[member[v]];
                int to = graph.start()[member[v] + 1];
                if (to - from > edges.length) {
                    edges = new long[Math.max(to - from, edges.length * 2)];
                }
                int size = 0;
                for (int slot = from; slot < to; slot++) {
                    int inside = local[graph.target()[slot]];
                    if (inside != History.NONE) {
                        edges[size++] = ((long) inside << 8) | graph.kind()[slot];
                    }
                }
                Arrays.sort(edges, 0, size);
                for (int i = 0; i < size; i++) {
                    int inside = (int) (edges[i] >> 8);
                    int kind = (int) (edges[i] & 0xFF);
                    int last = targets.size() - 1;
                    if (last >= start[v] && targets.get(last) == inside) {
                        kindsOf.set(last, kindsOf.get(last) | kind);
                    } else {
                        targets.add(inside);
                        kindsOf.add(kind);
                    }
                }
                start[v + 1] = targets.size();
            }
            target = targets.toArray();
            kinds = new byte[target.length];
            for (int i = 0; i < kinds.length; i++) {
                kinds[i] = (byte) kindsOf.get(i);
            }
        }

        void rows() {
            switch (order) {
                case NONE -> {}
                case REALTIME -> realTime();
                case PROCESS -> processes();
            }
        }

        private void realTime() {
            row = new int[transactions];
            Arrays.setAll(row, i -> i);
            for (int v = 0; v < transactions; v++) {
                int after = Arrays.binarySearch(member, 0, transactions, all.after()[member[v]]);
                firstSuccessor[v] = after < 0 ? -after - 1 : after;
                rowEnd[v] = transactions;
            }
        }

        private void processes() {
            Map<Integer, List<Integer>> byProcess = new HashMap<>();
            for (int v = 0; v < transactions; v++) {
                byProcess
                        .computeIfAbsent(all.process()[member[v]], process -> new ArrayList<>())
                        .add(v);
            }
            row = new int[transactions];
            int index = 0;
            for (List<Integer> ofProcess : byProcess.values()) {
                int rowsEnd = index + ofProcess.size();
                for (int v : ofProcess) {
                    row[index++] = v;
                    firstSuccessor[v] = all.ok(member[v]) ? index : rowsEnd;
                    rowEnd[v] = rowsEnd;
                }
            }
        }
    }

    /**
     * A filtered graph over a strongly connected component. The cycles of this graph are the component's closed walks
     * that obey an {@link RwRule}. Each vertex {@code v} of the component appears twice: as {@code 2v + 1} when reached
     * by an anti-dependency that the rule must track, and as {@code 2v} otherwise. The remaining vertices, one per
     * entry of {@link Subgraph#row}, represent the process or real-time order.
     *
     * @param subgraph the component
     * @param data the allowed data edges: a mask of {@link DependencyGraph#WW} and {@link DependencyGraph#WR}
     * @param rule where anti-dependencies are allowed
     * @param ordered whether process or real-time edges are allowed
     */
    record View(Subgraph subgraph, int data, RwRule rule, boolean ordered) implements Digraph {
        @Override
        public int vertices() {
            return 2 * subgraph.vertices + (ordered ? subgraph.row.length : 0);
        }

        @Override
        public int degree(int vertex) {
            int doubled = 2 * subgraph.vertices;
            if (vertex >= doubled) {
                return 2;
            }
            int v = vertex >> 1;
            return subgraph.start[v + 1] - subgraph.start[v] + (ordered && !subgraph.hub(v) ? 1 : 0);
        }

        @Override
        public int successor(int vertex, int edge) {
            int doubled = 2 * subgraph.vertices;
            if (vertex >= doubled) {
                int index = vertex - doubled;
                int transaction = subgraph.row[index];
                if (edge == 0) {
                    return 2 * transaction;
                }
                return index + 1 < subgraph.rowEnd[transaction] ? vertex + 1 : HIDDEN;
            }
            int v = vertex >> 1;
            int slot = subgraph.start[v] + edge;
            if (slot == subgraph.start[v + 1]) {
                return subgraph.firstSuccessor[v] < subgraph.rowEnd[v] ? doubled + subgraph.firstSuccessor[v] : HIDDEN;
            }
            return next(vertex, slot);
        }

        /**
         * Returns the vertex of this view to which edge {@code slot} leads, or {@link #HIDDEN} if the view excludes it.
         */
        int next(int vertex, int slot) {
            int kinds = subgraph.kinds[slot];
            int target = 2 * subgraph.target[slot];
            if ((kinds & DependencyGraph.FROM_HUB) != 0) {
                return target + (vertex & 1);
            }
            if ((kinds & data) != 0) {
                return target;
            }
            if (!antiDependency(kinds) || rule == RwRule.NEVER) {
                return HIDDEN;
            }
            if (rule == RwRule.ANY) {
                return target;
            }
            return (vertex & 1) == 0 ? target + 1 : HIDDEN;
        }

        /**
         * Returns whether an edge is only an anti-dependency. If the edge is also a ww or wr dependency, a cycle
         * through it belongs to a more severe anomaly class and is found by the search for that class.
         */
        static boolean antiDependency(int kinds) {
            return (kinds & DependencyGraph.RW) != 0 && (kinds & (DependencyGraph.WW | DependencyGraph.WR)) == 0;
        }
    }

    /** Restricts the anti-dependencies in a cycle. */
    enum RwRule {
        /** No anti-dependencies. */
        NEVER,
        /**
         * No two adjacent anti-dependencies. Snapshot isolation forbids such cycles (Cerone and Gotsman, PODC 2016,
         * theorem 4.1).
         */
        NONADJACENT,
        /** No restriction. */
        ANY
    }
}
