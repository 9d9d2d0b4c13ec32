package io.schism.maelstrom.internal.checker;

import io.schism.checkers.history.History;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds cycles among transactions that polled each other's messages. Transactions are the indexes of completions. */
final class ReadCycles {
    private ReadCycles() {}

    /**
     * Returns a chain of transactions in which each polled a message of the next, and the last either is the first or
     * was invoked after the first had completed. Empty if there is none.
     *
     * @param writers maps each committed transaction to the other committed transactions whose messages it polled
     */
    static List<Integer> find(History history, Map<Integer, Set<Integer>> writers) {
        // Searching in completion order needs only one visit: what began before one reader ended did so for later ones.
        Set<Integer> visited = new HashSet<>();
        for (int reader : new TreeSet<>(writers.keySet())) {
            Set<Integer> path = new LinkedHashSet<>();
            Deque<Visit> stack = new ArrayDeque<>();
            stack.push(new Visit(History.NONE, List.of(reader).iterator()));
            while (!stack.isEmpty()) {
                if (!stack.element().writers().hasNext()) {
                    path.remove(stack.pop().transaction());
                    continue;
                }
                int next = stack.element().writers().next();
                if (path.contains(next) || history.pairOf(next) > reader) {
                    List<Integer> chain = new ArrayList<>(path);
                    chain.add(next);
                    return chain.subList(path.contains(next) ? chain.indexOf(next) : 0, chain.size());
                }
                if (visited.add(next)) {
                    path.add(next);
                    stack.push(
                            new Visit(next, writers.getOrDefault(next, Set.of()).iterator()));
                }
            }
        }
        return List.of();
    }

    private record Visit(int transaction, Iterator<Integer> writers) {}
}
