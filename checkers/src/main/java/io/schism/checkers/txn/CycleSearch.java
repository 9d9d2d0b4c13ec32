package io.schism.checkers.txn;

import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.Components.Digraph;
import io.schism.checkers.txn.DependencyCycle.Edge;
import io.schism.checkers.txn.DependencyCycle.Order;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * Searches a strongly connected component for one short cycle of each anomaly class (G0, G1c, G-single, G-nonadjacent,
 * G2), most severe class first. Skips classes that a cycle already found implies.
 *
 * <p>For every class except G-single, the strongly connected components of a {@link Subgraph.View} show in linear time
 * whether a cycle exists, and the search for a short cycle runs only if one does. G-single (exactly one
 * anti-dependency) needs a separate search per anti-dependency, so it is the only class that can reach the step limit
 * without a result.
 *
 * <p>It suffices to search for closed walks, because a shortest closed walk without adjacent anti-dependencies is a
 * simple cycle. If the walk visited a transaction twice, it could be split there into two shorter walks, and the split
 * can make anti-dependencies adjacent in at most one of them.
 */
final class CycleSearch {
    private static final int DATA = DependencyGraph.WW | DependencyGraph.WR;
    private static final long STEPS_TO_IMPROVE = 2_000_000;

    private final Subgraph subgraph;
    private final BudgetMeter meter;
    private final long maxSteps;
    private final List<DependencyCycle> found = new ArrayList<>();
    private final Set<String> implied = new HashSet<>();
    private boolean timedOut;

    private final int[] seen;
    private final int[] parent;
    private final int[] depth;
    private final Edge.Type[] via;
    private final int[] covered;
    private final int[] coveredAt;
    private final IntArrayList queue = new IntArrayList(16);
    private final IntArrayList hubs = new IntArrayList(4);
    private int stamp;
    private long steps;

    private Subgraph.View view;
    private Components components;
    private Subgraph.RwRule rwRule = Subgraph.RwRule.NEVER;
    private int goal;

    private CycleSearch(Subgraph subgraph, long maxSteps, BudgetMeter meter) {
        this.subgraph = subgraph;
        this.maxSteps = maxSteps;
        this.meter = meter;
        int nodes = subgraph.vertices * 2;
        seen = new int[nodes];
        parent = new int[nodes];
        depth = new int[nodes];
        via = new Edge.Type[nodes];
        covered = new int[subgraph.transactions + 1];
        coveredAt = new int[subgraph.transactions + 1];
        view = new Subgraph.View(subgraph, DATA, Subgraph.RwRule.ANY, true);
        components = Components.of(view, meter);
    }

    /**
     * The result of a search.
     *
     * @param cycles one cycle per class found, using the vertex numbers of the whole graph
     * @param timedOut whether the search for some class reached the step limit without a result
     */
    record Result(List<DependencyCycle> cycles, boolean timedOut) {}

    /**
     * Searches one component.
     *
     * @param maxSteps the maximum number of edges to follow per class of cycles
     */
    static Result search(Subgraph subgraph, long maxSteps, BudgetMeter meter) {
        CycleSearch search = new CycleSearch(subgraph, maxSteps, meter);
        search.searchClasses(false);
        if (subgraph.order != Order.NONE) {
            search.searchClasses(true);
        }
        return new Result(search.found, search.timedOut);
    }

    private void searchClasses(boolean ordered) {
        String suffix = ordered ? subgraph.order.suffix() : "";
        if (!implied.contains("G0" + suffix)) {
            findCycle(
                    new Subgraph.View(subgraph, DependencyGraph.WW, Subgraph.RwRule.NEVER, ordered),
                    false,
                    Subgraph.RwRule.NEVER);
        }
        if (!implied.contains("G1c" + suffix)) {
            findCycle(new Subgraph.View(subgraph, DATA, Subgraph.RwRule.NEVER, ordered), false, Subgraph.RwRule.NEVER);
        }
        Subgraph.View nonadjacent = new Subgraph.View(subgraph, DATA, Subgraph.RwRule.NONADJACENT, ordered);
        if (!implied.contains("G-single-item" + suffix)) {
            findCycle(nonadjacent, true, Subgraph.RwRule.NEVER);
        }
        if (!implied.contains("G-nonadjacent-item" + suffix)) {
            findCycle(nonadjacent, true, Subgraph.RwRule.NONADJACENT);
        }
        if (!implied.contains("G2-item" + suffix)) {
            findCycle(new Subgraph.View(subgraph, DATA, Subgraph.RwRule.ANY, ordered), true, Subgraph.RwRule.ANY);
        }
    }

    /**
     * Finds a short cycle that uses only the edges that {@code searchView} allows.
     *
     * @param antiDependencyFirst whether the cycle must start with an anti-dependency
     * @param laterRule where the rest of the cycle may use anti-dependencies
     */
    private void findCycle(Subgraph.View searchView, boolean antiDependencyFirst, Subgraph.RwRule laterRule) {
        view = searchView;
        components = Components.of(searchView, meter);
        rwRule = laterRule;
        int[] sizes = components.sizes();
        List<Edge> best = null;
        steps = 0;
        for (int u = 0; u < subgraph.transactions && (best == null || best.size() > 2); u++) {
            if (sizes[components.of(2 * u)] < 2 || (antiDependencyFirst && !startsWithAntiDependency(u))) {
                continue;
            }
            if (steps > maxSteps || (best != null && steps > STEPS_TO_IMPROVE)) {
                timedOut |= best == null;
                break;
            }
            long before = steps;
            List<Edge> walk = walk(u, antiDependencyFirst, best == null ? Integer.MAX_VALUE : best.size() - 1);
            meter.work((int) Math.min(steps - before + 1, Integer.MAX_VALUE >> 1));
            if (walk != null && laterRule == Subgraph.RwRule.NONADJACENT) {
                walk = DependencyCycle.withoutRepeats(walk);
            }
            if (walk != null && (best == null || walk.size() < best.size())) {
                best = walk;
            }
        }
        if (best != null) {
            keep(best);
        }
    }

    private void keep(List<Edge> local) {
        List<Edge> global = new ArrayList<>();
        for (Edge step : local) {
            global.add(new Edge(subgraph.member[step.from()], subgraph.member[step.to()], step.type()));
        }
        DependencyCycle cycle = DependencyCycle.of(global);
        if (implied.contains(cycle.anomaly())) {
            return;
        }
        found.add(cycle);
        implied.addAll(Lattice.impliedBy(Set.of(cycle.anomaly())));
    }

    private boolean startsWithAntiDependency(int u) {
        for (int slot = subgraph.start[u]; slot < subgraph.start[u + 1]; slot++) {
            if (Subgraph.View.antiDependency(subgraph.kinds[slot])) {
                int next = view.next(2 * u, slot);
                if (next != Digraph.HIDDEN && components.of(next) == components.of(2 * u)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Searches breadth-first for a closed walk from {@code u} of at most {@code maxLength} edges; null if none exists.
     */
    private @Nullable List<Edge> walk(int u, boolean antiDependencyFirst, int maxLength) {
        stamp++;
        queue.clear();
        goal = 2 * u;
        depth[goal] = 0;
        if (maxLength < 2) {
            return null;
        }
        boolean arrived = antiDependencyFirst ? antiDependencies(goal, view.rule()) : expand(goal);
        for (int next = 0; !arrived && next < queue.size(); next++) {
            int node = queue.get(next);
            if (depth[node] + 1 > maxLength) {
                return null;
            }
            arrived = expand(node);
        }
        return arrived ? trace() : null;
    }

    private boolean expand(int node) {
        int v = node >> 1;
        for (int slot = subgraph.start[v]; slot < subgraph.start[v + 1]; slot++) {
            steps++;
            int data = subgraph.kinds[slot] & view.data();
            if (data != 0) {
                Edge.Type type = (data & DependencyGraph.WW) != 0 ? Edge.Type.WW : Edge.Type.WR;
                if (reach(2 * subgraph.target[slot], node, type)) {
                    return true;
                }
            }
        }
        if (rwRule == Subgraph.RwRule.ANY || (rwRule == Subgraph.RwRule.NONADJACENT && (node & 1) == 0)) {
            if (antiDependencies(node, rwRule)) {
                return true;
            }
        }
        return view.ordered() && ordered(node);
    }

    private boolean antiDependencies(int node, Subgraph.RwRule rule) {
        int v = node >> 1;
        int layer = rule == Subgraph.RwRule.ANY ? 0 : 1;
        for (int slot = subgraph.start[v]; slot < subgraph.start[v + 1]; slot++) {
            steps++;
            if (Subgraph.View.antiDependency(subgraph.kinds[slot])
                    && reachThroughHubs(subgraph.target[slot], layer, node)) {
                return true;
            }
        }
        return false;
    }

    private boolean reachThroughHubs(int target, int layer, int from) {
        if (!subgraph.hub(target)) {
            return reach(2 * target + layer, from, Edge.Type.RW);
        }
        hubs.clear();
        hubs.add(target);
        while (hubs.size() > 0) {
            int hub = hubs.removeLast();
            if (seen[2 * hub + layer] == stamp) {
                continue;
            }
            seen[2 * hub + layer] = stamp;
            for (int slot = subgraph.start[hub]; slot < subgraph.start[hub + 1]; slot++) {
                steps++;
                int next = subgraph.target[slot];
                if (subgraph.hub(next)) {
                    hubs.add(next);
                } else if (directlyLater(from, next) && reach(2 * next + layer, from, Edge.Type.RW)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean directlyLater(int from, int next) {
        return (subgraph.kinds(from >> 1, next) & DATA) == 0;
    }

    private boolean ordered(int node) {
        int v = node >> 1;
        int end = subgraph.rowEnd[v];
        if (coveredAt[end] != stamp) {
            coveredAt[end] = stamp;
            covered[end] = end;
        }
        Edge.Type type = subgraph.order == Order.PROCESS ? Edge.Type.PROCESS : Edge.Type.REALTIME;
        for (int index = subgraph.firstSuccessor[v]; index < covered[end]; index++) {
            steps++;
            if (reach(2 * subgraph.row[index], node, type)) {
                return true;
            }
        }
        covered[end] = Math.min(covered[end], subgraph.firstSuccessor[v]);
        return false;
    }

    /**
     * Enqueues a vertex of the view if it is unvisited and in the same strongly connected component as {@code goal},
     * the vertex at which the walk started. Returns whether the vertex is {@code goal}, which closes the cycle.
     */
    private boolean reach(int node, int from, Edge.Type type) {
        if (node == goal) {
            parent[node] = from;
            via[node] = type;
            return true;
        }
        if (seen[node] == stamp || components.of(node) != components.of(goal)) {
            return false;
        }
        seen[node] = stamp;
        parent[node] = from;
        via[node] = type;
        depth[node] = depth[from] + 1;
        queue.add(node);
        return false;
    }

    private List<Edge> trace() {
        List<Edge> steps = new ArrayList<>();
        int node = goal;
        do {
            steps.add(new Edge(parent[node] >> 1, node >> 1, via[node]));
            node = parent[node];
        } while (node != goal);
        Collections.reverse(steps);
        return steps;
    }
}
