package io.schism.checkers.txn;

import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * A directed acyclic graph that keeps a topological order while edges are added and removed. Adding an edge that points
 * backward in the order moves only the vertices between its two ends (Marchetti-Spaccamela, Nanni and Rohnert,
 * "Maintaining a Topological Order under Edge Insertions", 1996). Edges are numbered from 0 as they are added. Not
 * thread-safe.
 */
final class TopologicalOrder {
    private static final int NONE = -1;

    private final BudgetMeter meter;
    private final int[] vertexAt;
    private final int[] position;
    private final int[] lastIncoming;
    private final IntArrayList from = new IntArrayList(64);
    private final IntArrayList to = new IntArrayList(64);
    private final IntArrayList previousIncoming = new IntArrayList(64);
    private final int[] visited;
    private final int[] via;
    private int search;
    private int mostEdges;

    /** Starts without edges, with the vertices in the given order. */
    TopologicalOrder(int[] order, BudgetMeter meter) {
        meter.allocate(order.length * 20L);
        this.meter = meter;
        vertexAt = order;
        position = new int[order.length];
        lastIncoming = new int[order.length];
        visited = new int[order.length];
        via = new int[order.length];
        Arrays.fill(lastIncoming, NONE);
        for (int i = 0; i < order.length; i++) {
            position[order[i]] = i;
        }
    }

    /**
     * Returns a topological order that sorts the vertices by ascending deadline as far as the edges allow. A vertex
     * inherits the earliest deadline of its descendants. Vertices on a cycle or reachable from one come last.
     *
     * @param deadline a non-negative sort key for each vertex; this method modifies the array
     * @param eager the vertices that come as early as their predecessors allow
     */
    static int[] guess(DependencyGraph graph, int[] deadline, IntPredicate eager, BudgetMeter meter) {
        int[] sorted = sort(graph, deadline, eager, meter);
        for (int i = sorted.length - 1; i >= 0; i--) {
            int v = sorted[i];
            for (int edge = graph.start()[v]; edge < graph.start()[v + 1]; edge++) {
                deadline[v] = Math.min(deadline[v], deadline[graph.target()[edge]]);
            }
        }
        return sort(graph, deadline, eager, meter);
    }

    private static int[] sort(DependencyGraph graph, int[] deadline, IntPredicate eager, BudgetMeter meter) {
        int[] waiting = new int[graph.vertices()];
        for (int target : graph.target()) {
            waiting[target]++;
        }
        PriorityQueue<Long> ready = new PriorityQueue<>();
        for (int v = 0; v < waiting.length; v++) {
            if (waiting[v] == 0) {
                ready.add(priority(v, deadline, eager));
            }
        }
        IntArrayList order = new IntArrayList(waiting.length);
        while (!ready.isEmpty()) {
            int v = ready.remove().intValue();
            order.add(v);
            meter.work(8);
            for (int edge = graph.start()[v]; edge < graph.start()[v + 1]; edge++) {
                int target = graph.target()[edge];
                if (--waiting[target] == 0) {
                    ready.add(priority(target, deadline, eager));
                }
            }
        }
        for (int v = 0; v < waiting.length; v++) {
            if (waiting[v] > 0) {
                order.add(v);
            }
        }
        return order.toArray();
    }

    private static long priority(int vertex, int[] deadline, IntPredicate eager) {
        return ((eager.test(vertex) ? -1L : deadline[vertex]) << 32) | vertex;
    }

    /**
     * Adds an edge between two different vertices unless it closes a cycle.
     *
     * @param certain matches the edges that hold unconditionally; the returned path uses as few other edges as possible
     * @return null if the edge was added, otherwise the edges of a path from {@code target} to {@code source}
     */
    int @Nullable [] add(int source, int target, IntPredicate certain) {
        meter.work(1);
        if (position[source] > position[target]) {
            if (reachesBack(source, target, certain)) {
                IntArrayList path = new IntArrayList(8);
                for (int v = target; v != source; v = to.get(via[v])) {
                    path.add(via[v]);
                }
                return path.toArray();
            }
            moveVisitedToFront(position[target], position[source]);
        }
        previousIncoming.add(lastIncoming[target]);
        lastIncoming[target] = from.size();
        from.add(source);
        to.add(target);
        if (from.size() > mostEdges) {
            mostEdges++;
            meter.allocate(32);
        }
        return null;
    }

    /**
     * Returns whether a path leads from {@code target} to {@code source}. Searches backward from {@code source}, marks
     * the vertices it visits, and uses as few edges as possible that do not match {@code certain}.
     */
    private boolean reachesBack(int source, int target, IntPredicate certain) {
        search++;
        Deque<Integer> open = new ArrayDeque<>();
        Deque<Integer> deferred = new ArrayDeque<>();
        int v = source;
        while (v != target) {
            if (visited[v] != search) {
                visited[v] = search;
                for (int edge = lastIncoming[v]; edge != NONE; edge = previousIncoming.get(edge)) {
                    meter.work(1);
                    if (position[from.get(edge)] >= position[target]) {
                        (certain.test(edge) ? open : deferred).add(edge);
                    }
                }
            }
            if (open.isEmpty()) {
                open.addAll(deferred);
                deferred.clear();
            }
            if (open.isEmpty()) {
                return false;
            }
            int edge = open.remove();
            v = from.get(edge);
            if (visited[v] != search) {
                via[v] = edge;
            }
        }
        return true;
    }

    private void moveVisitedToFront(int first, int last) {
        meter.work(last - first);
        IntArrayList others = new IntArrayList(last - first);
        int next = first;
        for (int i = first; i <= last; i++) {
            if (visited[vertexAt[i]] == search) {
                place(vertexAt[i], next++);
            } else {
                others.add(vertexAt[i]);
            }
        }
        for (int i = 0; i < others.size(); i++) {
            place(others.get(i), next++);
        }
    }

    private void place(int vertex, int at) {
        vertexAt[at] = vertex;
        position[vertex] = at;
    }

    /** Removes the newest edges until this many are left. The order stays as it is. */
    void truncate(int edges) {
        while (from.size() > edges) {
            from.removeLast();
            lastIncoming[to.removeLast()] = previousIncoming.removeLast();
        }
    }

    int vertices() {
        return vertexAt.length;
    }

    int vertexAt(int at) {
        return vertexAt[at];
    }

    int position(int vertex) {
        return position[vertex];
    }
}
