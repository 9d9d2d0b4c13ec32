package io.schism.checkers.internal.sequential;

import static io.schism.checkers.internal.sequential.Access.NONE;

import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A depth-first search for a legal interleaving of the processes. Single use, not thread-safe.
 *
 * <p>The problem is NP-complete (Gibbons and Korach, "Testing Shared Memories", 1997). The search tries operations in
 * completion order first, and prunes only branches that cannot contain a new solution:
 *
 * <ul>
 *   <li>A legal read is applied immediately.
 *   <li>A value is not overwritten while an operation still expects it and no remaining write can restore it.
 *   <li>An indeterminate operation is applied only when another operation is waiting for its value.
 *   <li>Each search state is visited once. States are compared by a 128-bit Zobrist hash.
 * </ul>
 */
final class Interleavings {
    private record Hash(long high, long low) {}

    /** A stack frame: the applied operation, the register's previous value, and the untried next operations. */
    private record Frame(int applied, int previousValue, Iterator<Integer> next) {}

    private final List<Access> accesses;
    private final BudgetMeter meter;
    private final int[] registers;
    /** For each value, the number of unapplied {@code ok} reads and compare-and-sets that must observe it. */
    private final int[] expected;
    /** The number of remaining operations that can write each value. */
    private final int[] writable;

    private final int[] predecessor;
    private final int[] successor;
    private final boolean[] applied;
    private final long[] codes;
    private final Map<Integer, List<Integer>> indeterminateByValue = new HashMap<>();
    /** The next {@code ok} operation of each process, in completion order. */
    private final Set<Integer> heads;

    private long high;
    private long low;

    /** Creates a search over accesses in invocation order, given the numbers of distinct keys and values. */
    Interleavings(List<Access> accesses, int keys, int values, BudgetMeter meter) {
        int size = accesses.size();
        meter.allocate(size * 200L + values * 24L);
        this.accesses = accesses;
        this.meter = meter;
        registers = new int[keys];
        Arrays.setAll(registers, key -> key);
        expected = new int[values];
        writable = new int[values];
        predecessor = new int[size];
        successor = new int[size];
        Arrays.fill(successor, NONE);
        applied = new boolean[size];
        codes = new SplittableRandom(0).longs(2L * (size + values)).toArray();
        heads = new TreeSet<>(Comparator.comparingInt(i -> accesses.get(i).completion()));
        Map<Integer, Integer> lastOk = new HashMap<>();
        for (int i = 0; i < size; i++) {
            Access access = accesses.get(i);
            predecessor[i] = lastOk.getOrDefault(access.process(), NONE);
            count(access, 1);
            if (!access.ok()) {
                indeterminateByValue
                        .computeIfAbsent(access.writes(), value -> new ArrayList<>())
                        .add(i);
                continue;
            }
            lastOk.put(access.process(), i);
            if (predecessor[i] == NONE) {
                heads.add(i);
            } else {
                successor[predecessor[i]] = i;
            }
        }
    }

    /** Returns whether a legal interleaving exists. */
    boolean exists() {
        meter.checkTime();
        for (int value = registers.length; value < expected.length; value++) {
            if (isUnreachable(value)) {
                return false;
            }
        }
        Set<Hash> visited = new HashSet<>();
        Deque<Frame> path = new ArrayDeque<>(List.of(new Frame(NONE, NONE, candidates())));
        while (!heads.isEmpty()) {
            Frame frame = path.element();
            if (frame.next().hasNext()) {
                int next = frame.next().next();
                int key = accesses.get(next).key();
                int previousValue = registers[key];
                apply(next);
                if ((registers[key] == previousValue || !isUnreachable(previousValue))
                        && visited.add(new Hash(high, low))) {
                    meter.allocate(80);
                    path.push(new Frame(next, previousValue, candidates()));
                } else {
                    undo(next, previousValue);
                }
            } else if (frame.applied() == NONE) {
                return false;
            } else {
                undo(frame.applied(), path.pop().previousValue());
            }
        }
        return true;
    }

    private boolean isUnreachable(int value) {
        return expected[value] > 0 && writable[value] == 0;
    }

    private Iterator<Integer> candidates() {
        meter.work(16 + 4 * heads.size());
        List<Integer> candidates = new ArrayList<>();
        Set<Integer> awaited = new HashSet<>();
        List<Integer> indeterminate = new ArrayList<>();
        for (int head : heads) {
            Access access = accesses.get(head);
            if (!legal(access)) {
                addWriters(access.expects(), awaited, indeterminate);
            } else if (access.writes() == NONE) {
                return List.of(head).iterator();
            } else {
                candidates.add(head);
            }
        }
        candidates.addAll(indeterminate);
        return candidates.iterator();
    }

    /**
     * Adds to {@code candidates} the indeterminate operations that can write {@code value} now, or that start a chain
     * of indeterminate compare-and-sets that ends in it.
     */
    private void addWriters(int value, Set<Integer> awaited, List<Integer> candidates) {
        Deque<Integer> queue = new ArrayDeque<>(List.of(value));
        while (!queue.isEmpty()) {
            int awaitedValue = queue.remove();
            if (!awaited.add(awaitedValue)) {
                continue;
            }
            // An operation is enabled once its predecessor in its process has been applied. Enabled operations with the
            // same effect are interchangeable, so try only one of them.
            Set<Integer> effects = new HashSet<>();
            for (int i : indeterminateByValue.getOrDefault(awaitedValue, List.of())) {
                meter.work(1);
                Access access = accesses.get(i);
                boolean enabled = !applied[i] && (predecessor[i] == NONE || applied[predecessor[i]]);
                if (enabled && effects.add(access.expects())) {
                    if (legal(access)) {
                        candidates.add(i);
                    } else {
                        queue.add(access.expects());
                    }
                }
            }
        }
    }

    private boolean legal(Access access) {
        return access.expects() == NONE || registers[access.key()] == access.expects();
    }

    private void apply(int i) {
        Access access = accesses.get(i);
        applied[i] = true;
        toggle(i);
        count(access, -1);
        if (access.writes() != NONE) {
            set(access.key(), access.writes());
        }
        if (access.ok()) {
            heads.remove(i);
        }
        if (successor[i] != NONE) {
            heads.add(successor[i]);
        }
    }

    private void undo(int i, int previousValue) {
        Access access = accesses.get(i);
        applied[i] = false;
        toggle(i);
        count(access, 1);
        set(access.key(), previousValue);
        if (successor[i] != NONE) {
            heads.remove(successor[i]);
        }
        if (access.ok()) {
            heads.add(i);
        }
    }

    private void count(Access access, int change) {
        if (access.ok() && access.expects() != NONE) {
            expected[access.expects()] += change;
        }
        if (access.writes() != NONE) {
            writable[access.writes()] += change;
        }
    }

    private void set(int key, int value) {
        toggle(applied.length + registers[key]);
        toggle(applied.length + value);
        registers[key] = value;
    }

    private void toggle(int feature) {
        high ^= codes[2 * feature];
        low ^= codes[2 * feature + 1];
    }
}
