package io.schism.checkers.txn;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A cycle in the dependency graph: each transaction must precede the next, and the last must precede the first.
 *
 * @param anomaly the class of the cycle according to A. Adya, "Weak Consistency" (MIT, 1999), chapter 3, with Elle's
 *     names for the subclasses (K. Kingsbury, P. Alvaro, "Elle", VLDB 2020, section 4)
 * @param steps the edges, in order
 */
record DependencyCycle(String anomaly, List<Edge> steps) {
    DependencyCycle {
        steps = List.copyOf(steps);
    }

    static DependencyCycle of(List<Edge> steps) {
        return new DependencyCycle(classify(steps), steps);
    }

    /** Returns the transactions in cycle order, each once. */
    int[] transactions() {
        return steps.stream().mapToInt(Edge::from).toArray();
    }

    private static String classify(List<Edge> steps) {
        return dataClass(steps) + orderOf(steps).suffix();
    }

    private static String dataClass(List<Edge> steps) {
        int antiDependencies = count(steps, Edge.Type.RW);
        if (antiDependencies == 1) {
            return "G-single-item";
        }
        if (antiDependencies > 1) {
            return hasAdjacentAntiDependencies(steps) ? "G2-item" : "G-nonadjacent-item";
        }
        return count(steps, Edge.Type.WR) > 0 ? "G1c" : "G0";
    }

    private static Order orderOf(List<Edge> steps) {
        if (count(steps, Edge.Type.REALTIME) > 0) {
            return Order.REALTIME;
        }
        return count(steps, Edge.Type.PROCESS) > 0 ? Order.PROCESS : Order.NONE;
    }

    private static int count(List<Edge> steps, Edge.Type type) {
        return (int) steps.stream().filter(step -> step.type() == type).count();
    }

    private static boolean hasAdjacentAntiDependencies(List<Edge> steps) {
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i).type() == Edge.Type.RW
                    && steps.get((i + 1) % steps.size()).type() == Edge.Type.RW) {
                return true;
            }
        }
        return false;
    }

    /**
     * Reduces a closed walk to a simple cycle without adjacent anti-dependencies, by splitting it wherever it visits a
     * transaction twice.
     *
     * @param walk a closed walk without adjacent anti-dependencies
     */
    static List<Edge> withoutRepeats(List<Edge> walk) {
        List<Edge> rest = new ArrayList<>(walk);
        while (true) {
            Map<Integer, Integer> indexOf = new HashMap<>();
            int first = -1;
            int second = -1;
            for (int i = 0; i < rest.size() && first < 0; i++) {
                Integer before = indexOf.put(rest.get(i).from(), i);
                if (before != null) {
                    first = before;
                    second = i;
                }
            }
            if (first < 0) {
                return rest;
            }
            List<Edge> inner = new ArrayList<>(rest.subList(first, second));
            List<Edge> outer = new ArrayList<>(rest.subList(second, rest.size()));
            outer.addAll(rest.subList(0, first));
            boolean innerNonadjacent = !hasAdjacentAntiDependencies(inner);
            boolean innerHasRw = count(inner, Edge.Type.RW) > 0;
            boolean outerQualifies = !hasAdjacentAntiDependencies(outer) && count(outer, Edge.Type.RW) > 0;
            rest = innerNonadjacent && (innerHasRw || !outerQualifies) ? inner : outer;
        }
    }

    /**
     * One edge of a cycle.
     *
     * @param from the earlier transaction
     * @param to the later transaction
     * @param type the type of dependency
     */
    record Edge(int from, int to, Type type) {
        Edge {
            Objects.requireNonNull(type, "type");
        }

        /** The type of a dependency. */
        enum Type {
            /** Write dependency. */
            WW,
            /** Read dependency. */
            WR,
            /** Anti-dependency. */
            RW,
            /** Process order: one process ran both transactions. */
            PROCESS,
            /** Real-time order: the first transaction completed before the second was invoked. */
            REALTIME
        }
    }

    /** An order on transactions that adds edges to the data dependencies. */
    enum Order {
        /** Data dependencies only. */
        NONE(""),
        /** The transactions of each process are ordered. */
        PROCESS("-process"),
        /** A transaction precedes every transaction that was invoked after it completed. */
        REALTIME("-realtime");

        private final String suffix;

        Order(String suffix) {
            this.suffix = suffix;
        }

        /** Returns the suffix of an anomaly's name when its cycle depends on this order. */
        String suffix() {
            return suffix;
        }
    }
}
