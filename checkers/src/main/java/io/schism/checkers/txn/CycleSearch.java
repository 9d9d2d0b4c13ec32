package io.schism.checkers.txn;

import io.schism.checkers.BudgetMeter;
import io.schism.checkers.txn.Components.Digraph;
import io.schism.checkers.txn.DependencyCycle.Edge;
import io.schism.checkers.txn.DependencyCycle.Order;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches a strongly connected component for one short cycle of each class, most severe class first. Skips classes
 * that an earlier cycle implies.
 *
 * <p>For all classes but one, the components of a {@link Subgraph.View} decide in linear time whether a cycle exists,
 * and only then is a short one searched for. The exception is G-single (exactly one anti-dependency), which needs a
 * separate search per anti-dependency. Only that search can reach the step limit without a result.
 *
 * <p>It suffices to search for closed walks, because a shortest walk without adjacent anti-dependencies is a simple
 * cycle. If it visited a transaction twice, it could be split there into two shorter walks, and the split can make
 * anti-dependencies adjacent in at most one of them.
 */
final class CycleSearch {
    private static final int DATA = DependencyGraph.WW | DependencyGraph.WR;
    private static final long STEPS_TO_IMPROVE = 2_000_000;

    private final Subgraph part;
    private final BudgetMeter meter;
    private final long patience;
    private final List<DependencyCycle> found = new ArrayList<>();
    private final Set<String> implied = new HashSet<>();
    private boolean timedOut;

    private final int[] seen;
    private final int[] parent;
    private final int[] depth;
    private final Edge.Why[] via;
    private final int[] covered;
    private final int[] coveredAt;
    private final IntList queue = new IntList(16);
    private final IntList hubs = new IntList(4);
    private int stamp;
    private long steps;

    private Subgraph.View view;
    private Components components;
    private Subgraph.RwRule ruleOnTheWay = Subgraph.RwRule.NEVER;
    private int goal;

    private CycleSearch(Subgraph part, long patience, BudgetMeter meter) {
        this.part = part;
        this.patience = patience;
        this.meter = meter;
        int nodes = part.vertices * 2;
        seen = new int[nodes];
        parent = new int[nodes];
        depth = new int[nodes];
        via = new Edge.Why[nodes];
        covered = new int[part.transactions + 1];
        coveredAt = new int[part.transactions + 1];
        view = new Subgraph.View(part, DATA, Subgraph.RwRule.ANY, true);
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
     * @param patience the maximum number of edges to follow per class of cycles
     */
    static Result search(Subgraph part, long patience, BudgetMeter meter) {
        CycleSearch search = new CycleSearch(part, patience, meter);
        search.level(false);
        if (part.order != Order.NONE) {
            search.level(true);
        }
        return new Result(search.found, search.timedOut);
    }

    private void level(boolean ordered) {
        String suffix = ordered ? part.order.suffix() : "";
        if (!implied.contains("G0" + suffix)) {
            lookFor(
                    new Subgraph.View(part, DependencyGraph.WW, Subgraph.RwRule.NEVER, ordered),
                    false,
                    Subgraph.RwRule.NEVER);
        }
        if (!implied.contains("G1c" + suffix)) {
            lookFor(new Subgraph.View(part, DATA, Subgraph.RwRule.NEVER, ordered), false, Subgraph.RwRule.NEVER);
        }
        Subgraph.View apart = new Subgraph.View(part, DATA, Subgraph.RwRule.APART, ordered);
        if (!implied.contains("G-single-item" + suffix)) {
            lookFor(apart, true, Subgraph.RwRule.NEVER);
        }
        if (!implied.contains("G-nonadjacent-item" + suffix)) {
            lookFor(apart, true, Subgraph.RwRule.APART);
        }
        if (!implied.contains("G2-item" + suffix)) {
            lookFor(new Subgraph.View(part, DATA, Subgraph.RwRule.ANY, ordered), true, Subgraph.RwRule.ANY);
        }
    }

    /**
     * Finds a short cycle in a view.
     *
     * @param antiDependencyFirst whether the cycle must start with an anti-dependency
     * @param thereafter where the rest of the cycle may use anti-dependencies
     */
    private void lookFor(Subgraph.View within, boolean antiDependencyFirst, Subgraph.RwRule thereafter) {
        view = within;
        components = Components.of(within, meter);
        ruleOnTheWay = thereafter;
        int[] sizes = components.sizes();
        List<Edge> best = null;
        steps = 0;
        for (int u = 0; u < part.transactions && (best == null || best.size() > 2); u++) {
            if (sizes[components.of(2 * u)] < 2 || (antiDependencyFirst && !startsWithAntiDependency(u))) {
                continue;
            }
            if (steps > patience || (best != null && steps > STEPS_TO_IMPROVE)) {
                timedOut |= best == null;
                break;
            }
            long before = steps;
            List<Edge> walk = walk(u, antiDependencyFirst, best == null ? Integer.MAX_VALUE : best.size() - 1);
            meter.work((int) Math.min(steps - before + 1, Integer.MAX_VALUE >> 1));
            if (walk != null && thereafter == Subgraph.RwRule.APART) {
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
            global.add(new Edge(part.member[step.from()], part.member[step.to()], step.why()));
        }
        DependencyCycle cycle = DependencyCycle.of(global);
        if (implied.contains(cycle.anomaly())) {
            return;
        }
        found.add(cycle);
        implied.addAll(Lattice.impliedBy(Set.of(cycle.anomaly())));
    }

    private boolean startsWithAntiDependency(int u) {
        for (int slot = part.start[u]; slot < part.start[u + 1]; slot++) {
            if (Subgraph.View.antiDependency(part.kinds[slot])) {
                int next = view.next(2 * u, slot);
                if (next != Digraph.HIDDEN && components.of(next) == components.of(2 * u)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Searches breadth-first for a closed walk from {@code u} of at most {@code longest} edges; null if none exists.
     */
    private @Nullable List<Edge> walk(int u, boolean antiDependencyFirst, int longest) {
        stamp++;
        queue.clear();
        goal = 2 * u;
        depth[goal] = 0;
        if (longest < 2) {
            return null;
        }
        boolean arrived = antiDependencyFirst ? antiDependencies(goal, view.rule()) : all(goal);
        for (int next = 0; !arrived && next < queue.size(); next++) {
            int node = queue.get(next);
            if (depth[node] + 1 > longest) {
                return null;
            }
            arrived = all(node);
        }
        return arrived ? trace() : null;
    }

    private boolean all(int node) {
        int v = node >> 1;
        for (int slot = part.start[v]; slot < part.start[v + 1]; slot++) {
            steps++;
            int data = part.kinds[slot] & view.data();
            if (data != 0) {
                Edge.Why why = (data & DependencyGraph.WW) != 0 ? Edge.Why.WW : Edge.Why.WR;
                if (reach(2 * part.target[slot], node, why)) {
                    return true;
                }
            }
        }
        if (ruleOnTheWay == Subgraph.RwRule.ANY || (ruleOnTheWay == Subgraph.RwRule.APART && (node & 1) == 0)) {
            if (antiDependencies(node, ruleOnTheWay)) {
                return true;
            }
        }
        return view.ordered() && ordered(node);
    }

    private boolean antiDependencies(int node, Subgraph.RwRule rule) {
        int v = node >> 1;
        int layer = rule == Subgraph.RwRule.ANY ? 0 : 1;
        for (int slot = part.start[v]; slot < part.start[v + 1]; slot++) {
            steps++;
            if (Subgraph.View.antiDependency(part.kinds[slot]) && reachThroughHubs(part.target[slot], layer, node)) {
                return true;
            }
        }
        return false;
    }

    private boolean reachThroughHubs(int target, int layer, int from) {
        if (!part.hub(target)) {
            return reach(2 * target + layer, from, Edge.Why.RW);
        }
        hubs.clear();
        hubs.add(target);
        while (hubs.size() > 0) {
            int hub = hubs.removeLast();
            if (seen[2 * hub + layer] == stamp) {
                continue;
            }
            seen[2 * hub + layer] = stamp;
            for (int slot = part.start[hub]; slot < part.start[hub + 1]; slot++) {
                steps++;
                int next = part.target[slot];
                if (part.hub(next)) {
                    hubs.add(next);
                } else if (directlyLater(from, next) && reach(2 * next + layer, from, Edge.Why.RW)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean directlyLater(int from, int next) {
        return (part.kinds(from >> 1, next) & DATA) == 0;
    }

    private boolean ordered(int node) {
        int v = node >> 1;
        int end = part.rowEnd[v];
        if (coveredAt[end] != stamp) {
            coveredAt[end] = stamp;
            covered[end] = end;
        }
        Edge.Why why = part.order == Order.PROCESS ? Edge.Why.PROCESS : Edge.Why.REALTIME;
        for (int place = part.follows[v]; place < covered[end]; place++) {
            steps++;
            if (reach(2 * part.row[place], node, why)) {
                return true;
            }
        }
        covered[end] = Math.min(covered[end], part.follows[v]);
        return false;
    }

    /** Enqueues a node if it is unvisited and in the goal's component. Returns whether it is the goal. */
    private boolean reach(int node, int from, Edge.Why why) {
        if (node == goal) {
            parent[node] = from;
            via[node] = why;
            return true;
        }
        if (seen[node] == stamp || components.of(node) != components.of(goal)) {
            return false;
        }
        seen[node] = stamp;
        parent[node] = from;
        via[node] = why;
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
