package io.schism.checkers.txn;

import io.schism.checkers.spi.check.BudgetMeter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * The dependencies between transactions in compressed sparse row format: the edges of vertex {@code v} are
 * {@code start[v] … start[v + 1] - 1}. A <em>hub</em> is an auxiliary vertex that replaces the edges from many readers
 * to many writers.
 *
 * @param transactions the number of transactions; higher vertices are hubs
 * @param vertices the number of vertices, including hubs
 * @param start the first edge of each vertex
 * @param target the target of each edge
 * @param kind the type of each edge: {@link #WW}, {@link #WR}, {@link #RW} or {@link #FROM_HUB}
 */
@SuppressWarnings("ArrayRecordComponent")
record DependencyGraph(int transactions, int vertices, int[] start, int[] target, byte[] kind) {
    /** Write dependency: the target overwrote the source's version. */
    static final byte WW = 1;
    /** Read dependency: the target read the source's write. */
    static final byte WR = 2;
    /** Anti-dependency: the target overwrote a version that the source read. */
    static final byte RW = 4;
    /** An edge out of a hub. It continues the edge that entered the hub. */
    static final byte FROM_HUB = 8;

    /** Collects edges. Transactions have the lowest vertex numbers, followed by hubs. */
    static final class Builder {
        private final int transactions;
        private final BudgetMeter meter;
        private int vertices;
        private int size;
        private int[] from = new int[1024];
        private int[] to = new int[1024];
        private byte[] kind = new byte[1024];

        Builder(int transactions, BudgetMeter meter) {
            this.transactions = transactions;
            this.vertices = transactions;
            this.meter = meter;
        }

        /** Adds an edge, ignoring self-loops. */
        void add(int source, int target, byte edgeKind) {
            if (source == target) {
                return;
            }
            if (size == from.length) {
                int capacity = size + (size >> 1);
                meter.allocate((capacity - size) * 9L);
                from = Arrays.copyOf(from, capacity);
                to = Arrays.copyOf(to, capacity);
                kind = Arrays.copyOf(kind, capacity);
            }
            from[size] = source;
            to[size] = target;
            kind[size++] = edgeKind;
            meter.work(1);
        }

        /** Creates a hub, which connects the source of each incoming edge to the target of each outgoing edge. */
        int hub() {
            return vertices++;
        }

        /**
         * Adds an anti-dependency from each reader to each writer, except from a transaction to itself. Large sets are
         * connected through a hub (an auxiliary vertex). A reader that is also a writer must not reach itself, so it
         * uses two hubs: one for the writers before it in the list, and one for those after it.
         *
         * @param writers must not contain duplicates, or a reader could reach itself
         * @param maxDirectEdges the maximum number of pairs that get direct edges; above it, the number of edges is
         *     linear in the number of readers and writers
         */
        void addAntiDependencies(IntArrayList readers, IntArrayList writers, int maxDirectEdges) {
            if ((long) readers.size() * writers.size() <= maxDirectEdges) {
                for (int i = 0; i < readers.size(); i++) {
                    for (int j = 0; j < writers.size(); j++) {
                        add(readers.get(i), writers.get(j), RW);
                    }
                }
                return;
            }
            Map<Integer, Integer> indices = new HashMap<>();
            for (int i = 0; i < writers.size(); i++) {
                indices.put(writers.get(i), i);
            }
            int all = -1;
            int[] before = {};
            int[] after = {};
            for (int i = 0; i < readers.size(); i++) {
                int reader = readers.get(i);
                Integer index = indices.get(reader);
                if (index == null) {
                    all = all < 0 ? hubOfAll(writers) : all;
                    add(reader, all, RW);
                    continue;
                }
                if (before.length == 0) {
                    before = chain(writers, 1);
                    after = chain(writers, -1);
                }
                int first = index;
                if (first > 0) {
                    add(reader, before[first - 1], RW);
                }
                if (first + 1 < writers.size()) {
                    add(reader, after[first + 1], RW);
                }
            }
        }

        private int hubOfAll(IntArrayList writers) {
            int hub = hub();
            for (int i = 0; i < writers.size(); i++) {
                add(hub, writers.get(i), FROM_HUB);
            }
            return hub;
        }

        /**
         * Returns one new hub per writer. Hub {@code i} leads to writer {@code i} and to all writers before it in the
         * list, or to all writers after it if {@code direction} is -1.
         */
        private int[] chain(IntArrayList writers, int direction) {
            int size = writers.size();
            int[] hubs = new int[size];
            int start = direction > 0 ? 0 : size - 1;
            for (int i = start; i >= 0 && i < size; i += direction) {
                hubs[i] = hub();
                add(hubs[i], writers.get(i), FROM_HUB);
                if (i != start) {
                    add(hubs[i], hubs[i - direction], FROM_HUB);
                }
            }
            return hubs;
        }

        DependencyGraph graph() {
            meter.allocate(vertices * 4L + size * 5L);
            int[] start = new int[vertices + 1];
            for (int i = 0; i < size; i++) {
                start[from[i] + 1]++;
            }
            for (int v = 0; v < vertices; v++) {
                start[v + 1] += start[v];
            }
            int[] target = new int[size];
            byte[] kinds = new byte[size];
            int[] next = Arrays.copyOf(start, vertices);
            for (int i = 0; i < size; i++) {
                int slot = next[from[i]]++;
                target[slot] = to[i];
                kinds[slot] = kind[i];
            }
            return new DependencyGraph(transactions, vertices, start, target, kinds);
        }
    }
}
