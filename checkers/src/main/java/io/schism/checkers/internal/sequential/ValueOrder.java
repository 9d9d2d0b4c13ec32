package io.schism.checkers.internal.sequential;

import static io.schism.checkers.internal.sequential.Access.NONE;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Decides one key with unique written values in linear time (Gibbons and Korach, "Testing Shared Memories", 1997, on a
 * single location with a known read mapping). Single use, not thread-safe.
 *
 * <p>A value is held from its write, through its reads, to the compare-and-set that replaces it. So the accesses form
 * <em>blocks</em> that start with a write or the initial value, and a legal order is an order of whole blocks. One
 * exists if and only if no process goes backwards within a block, and the processes order the blocks without a cycle.
 */
final class ValueOrder {
    /** Two successive accesses of a process, the first of which is in the block {@code from}. */
    private record Edge(Block from, Access first, Block to, Access second) {}

    private static final class Block {
        final List<Edge> incoming = new ArrayList<>(1);
        final List<Block> successors = new ArrayList<>(1);
        int waiting;
    }

    /** A value's block, and the number of compare-and-sets that lead to it. */
    private record Place(Block block, int depth) {}

    private final List<Access> accesses;
    private final Map<Integer, Access> replacers = new HashMap<>();
    private final Map<Integer, Place> places = new HashMap<>();
    private final List<Block> blocks = new ArrayList<>();

    /**
     * Creates a check.
     *
     * @param accesses the accesses of one key in invocation order, without unobserved indeterminate ones; at least one
     */
    ValueOrder(List<Access> accesses) {
        this.accesses = accesses;
    }

    /** Returns whether no value is written twice, and the initial one never. */
    boolean applies() {
        Set<Integer> written = new HashSet<>(List.of(accesses.get(0).key()));
        return accesses.stream().allMatch(access -> access.writes() == NONE || written.add(access.writes()));
    }

    /** Returns a few accesses that have no legal order together with the writers of what they observed, if any. */
    Optional<List<Access>> violation() {
        return buildBlocks().or(this::orderBlocks).or(this::cycle).map(this::withObservers);
    }

    private Optional<List<Access>> buildBlocks() {
        for (Access access : accesses) {
            Access rival = access.writes() == NONE || access.expects() == NONE
                    ? null
                    : replacers.putIfAbsent(access.expects(), access);
            if (rival != null) {
                return Optional.of(List.of(rival, access));
            }
        }
        addBlock(accesses.get(0).key());
        accesses.stream().filter(access -> access.expects() == NONE).forEach(write -> addBlock(write.writes()));
        // What is in no block was never written, or stems from a cycle of compare-and-sets.
        return accesses.stream()
                .filter(access -> access.ok() && !places.containsKey(valueAfter(access)))
                .findFirst()
                .map(List::of);
    }

    private void addBlock(int first) {
        Block block = new Block();
        blocks.add(block);
        int depth = 0;
        for (int value = first; value != NONE; depth++) {
            places.put(value, new Place(block, depth));
            Access replacer = replacers.get(value);
            value = replacer == null ? NONE : replacer.writes();
        }
    }

    private static int valueAfter(Access access) {
        return access.writes() == NONE ? access.expects() : access.writes();
    }

    private Place place(Access access) {
        return Objects.requireNonNull(places.get(valueAfter(access)));
    }

    private int rank(Access access) {
        return 2 * place(access).depth + (access.writes() == NONE ? 1 : 0);
    }

    /** Adds the edges between blocks. Returns two accesses of a process that goes backwards, if there is one. */
    private Optional<List<Access>> orderBlocks() {
        Map<Integer, Access> lastOk = new HashMap<>();
        for (Access access : accesses) {
            Access previous = access.ok() ? lastOk.put(access.process(), access) : lastOk.get(access.process());
            if (previous == null) {
                continue;
            }
            Block from = place(previous).block;
            Block to = place(access).block;
            if (from.equals(to) ? rank(previous) > rank(access) : to.equals(blocks.get(0))) {
                return Optional.of(List.of(previous, access));
            }
            if (!from.equals(to)) {
                to.incoming.add(new Edge(from, previous, to, access));
                to.waiting++;
                from.successors.add(to);
            }
        }
        return Optional.empty();
    }

    /** Sorts the blocks topologically, and returns the accesses of a cycle among those that remain. */
    private Optional<List<Access>> cycle() {
        Deque<Block> ready = new ArrayDeque<>(
                blocks.stream().filter(block -> block.waiting == 0).toList());
        while (!ready.isEmpty()) {
            for (Block next : ready.remove().successors) {
                if (--next.waiting == 0) {
                    ready.add(next);
                }
            }
        }
        return blocks.stream().filter(block -> block.waiting > 0).findFirst().map(remaining -> {
            Set<Block> seen = new HashSet<>();
            Block block = remaining;
            while (seen.add(block)) {
                block = block.incoming.stream()
                        .map(Edge::from)
                        .filter(from -> from.waiting > 0)
                        .findFirst()
                        .orElseThrow();
            }
            return shortestCycle(block);
        });
    }

    private static List<Access> shortestCycle(Block start) {
        Map<Block, Edge> towardsStart = new HashMap<>();
        Deque<Block> queue = new ArrayDeque<>(List.of(start));
        while (!towardsStart.containsKey(start)) {
            for (Edge edge : queue.remove().incoming) {
                if (edge.from.waiting > 0 && towardsStart.putIfAbsent(edge.from, edge) == null) {
                    queue.add(edge.from);
                }
            }
        }
        List<Access> cycle = new ArrayList<>();
        Block block = start;
        do {
            Edge edge = Objects.requireNonNull(towardsStart.get(block));
            cycle.add(edge.first);
            cycle.add(edge.second);
            block = edge.to;
        } while (!block.equals(start));
        return cycle;
    }

    /** Adds the accesses which prove that the indeterminate ones took effect. */
    private List<Access> withObservers(List<Access> core) {
        if (core.stream().allMatch(Access::ok)) {
            return core;
        }
        Set<Access> all = new HashSet<>(core);
        Map<Integer, List<Access>> expecting = new HashMap<>();
        accesses.forEach(access -> expecting
                .computeIfAbsent(access.expects(), any -> new ArrayList<>(1))
                .add(access));
        Deque<Access> work = new ArrayDeque<>(core);
        while (!work.isEmpty()) {
            Access access = work.remove();
            List<Access> observers = access.ok() ? List.of() : expecting.getOrDefault(access.writes(), List.of());
            observers.stream().filter(Access::ok).findFirst().map(List::of).orElse(observers).stream()
                    .filter(all::add)
                    .forEach(work::add);
        }
        return List.copyOf(all);
    }
}
