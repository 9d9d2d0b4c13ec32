package io.schism.checkers.txn;

import io.schism.checkers.spi.check.BudgetMeter;
import java.util.Arrays;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * The strongly connected components of a graph, numbered from 0 in topological order: no edge leads to a smaller
 * number. Immutable.
 */
final class Components {
    private final int[] component;
    private final int lowest;

    Components(int[] component, int lowest) {
        this.component = component;
        this.lowest = lowest;
    }

    static Components of(Digraph graph, BudgetMeter meter) {
        return new Search(graph, meter).run();
    }

    /** Returns the memory in bytes that {@link #of} needs for this many vertices. */
    static long bytes(int vertices) {
        return vertices * 13L;
    }

    /** Returns the component of a vertex. */
    int of(int vertex) {
        return component[vertex] - lowest;
    }

    /** Returns the number of vertices in each component. */
    int[] sizes() {
        int highest = lowest - 1;
        for (int c : component) {
            highest = Math.max(highest, c);
        }
        int[] sizes = new int[highest - lowest + 1];
        for (int c : component) {
            sizes[c - lowest]++;
        }
        return sizes;
    }

    /** A directed graph whose edges may be computed on demand. */
    interface Digraph {
        /** Returned by {@link #successor} for an edge that this view of the graph excludes. */
        int HIDDEN = -1;

        int vertices();

        /** Returns the out-degree of a vertex, including hidden edges. */
        int degree(int vertex);

        /** Returns the target of an edge, or {@link #HIDDEN}. */
        int successor(int vertex, int edge);
    }

    /**
     * An iterative version of Pearce's variant of Tarjan's algorithm (D. J. Pearce, "A space-efficient algorithm for
     * finding strongly connected components", IPL 116, 2016, algorithm PEA_FIND_SCC2). Takes linear time and one int
     * per vertex in addition to the stacks.
     *
     * <p>Each step is a separate method call so that the JIT compiles it early. A history of a million transactions is
     * often a single depth-first descent, and a loop that is entered only once is compiled late.
     */
    static final class Search {
        private final Digraph graph;
        private final BudgetMeter meter;

        /**
         * For each vertex: 0 if unvisited, then its visit index, and finally its component number, which is greater
         * than any visit index.
         */
        private final int[] index;

        private final boolean[] notRoot;
        private final IntArrayList pending = new IntArrayList(64);
        private int[] path = new int[1024];
        private int[] edge = new int[1024];
        private int depth = -1;
        private int nextIndex = 1;
        private int nextComponent;

        Search(Digraph graph, BudgetMeter meter) {
            this.graph = graph;
            this.meter = meter;
            this.index = new int[graph.vertices()];
            this.notRoot = new boolean[graph.vertices()];
            this.nextComponent = graph.vertices() + 1;
        }

        Components run() {
            for (int start = 0; start < index.length; start++) {
                if (index[start] == 0) {
                    enter(start);
                    while (depth >= 0) {
                        step();
                    }
                }
            }
            return new Components(index, nextComponent + 1);
        }

        private void enter(int vertex) {
            if (++depth == path.length) {
                path = Arrays.copyOf(path, depth * 2);
                edge = Arrays.copyOf(edge, depth * 2);
            }
            path[depth] = vertex;
            edge[depth] = 0;
            index[vertex] = nextIndex++;
        }

        /** Scans the remaining edges of the current vertex. Descends to the first unvisited target, or backtracks. */
        private void step() {
            int v = path[depth];
            int degree = graph.degree(v);
            int e = edge[depth];
            int low = index[v];
            while (e < degree) {
                int w = graph.successor(v, e++);
                if (w == Digraph.HIDDEN) {
                    continue;
                }
                int targetIndex = index[w];
                if (targetIndex == 0) {
                    index[v] = low;
                    edge[depth] = e;
                    enter(w);
                    return;
                }
                if (targetIndex < low) {
                    low = targetIndex;
                    notRoot[v] = true;
                }
            }
            index[v] = low;
            meter.work(2 + degree);
            leave(v);
        }

        private void leave(int v) {
            depth--;
            if (notRoot[v]) {
                pending.add(v);
            } else {
                nextIndex--;
                while (pending.size() > 0 && index[v] <= index[pending.get(pending.size() - 1)]) {
                    index[pending.removeLast()] = nextComponent;
                    nextIndex--;
                }
                index[v] = nextComponent--;
            }
            if (depth >= 0 && index[v] < index[path[depth]]) {
                index[path[depth]] = index[v];
                notRoot[path[depth]] = true;
            }
        }
    }
}
