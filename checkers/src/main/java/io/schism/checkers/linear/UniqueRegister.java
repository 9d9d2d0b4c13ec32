package io.schism.checkers.linear;

import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.model.Action;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a register with unique written values in O(n log n) time. Follows Gibbons and Korach, <i>Testing shared
 * memories</i>, SIAM J. Comput. 26(4), 1997, section 4 (known read mapping, chains of read-modify-writes), extended to
 * indeterminate calls.
 *
 * <p><b>Indeterminate calls.</b> Unobserved calls are dropped first ({@link UnobservedCalls}). Each value has one
 * writer, so every remaining indeterminate call wrote an observed value and therefore took effect. It is treated as
 * never returning.
 *
 * <p><b>Blocks.</b> The register holds a value from its write, through its reads, until the next write. If a
 * compare-and-set replaces the value, that call and its new value follow immediately. The calls thus form blocks, each
 * starting with a write (or the initial value) and continuing through compare-and-sets. A linearization is an order of
 * whole blocks, and the order within a block is fixed except among reads of the same value. Three cases are immediate
 * violations: a read of a value that was never written, two compare-and-sets from the same value, and a cycle of
 * compare-and-sets.
 *
 * <p><b>Order of blocks.</b> Let f(A) be the earliest completion in block A, and s(A) the latest invocation. A must
 * precede B if and only if some call of A returned before some call of B was invoked, that is, f(A) &lt; s(B). Claim:
 * an order exists if and only if no two blocks must each precede the other.
 *
 * <p>Proof: call A <em>forward</em> if f(A) &lt; s(A), and <em>backward</em> otherwise. If no two blocks must each
 * precede the other, the open intervals (f, s) of forward blocks are disjoint, and the interval [s, f] of a backward
 * block lies inside none of them, so it has a point outside all of them. Sort forward blocks by their interval and
 * backward blocks by such a point. If X sorts before Y, then s(X) &lt;= f(Y): X's interval ends, or its point lies, at
 * or after s(X), and Y's interval starts, or its point lies, at or before f(Y). So Y need not precede X.
 */
final class UniqueRegister {
    private static final int NONE = -1;

    private final Calls calls;
    private final int[] read;
    private final int[] written;
    private final int initial;

    /** The calls of each violation that has been found. */
    private final List<int[]> cores = new ArrayList<>();

    // Per value: the call that wrote it, the compare-and-set that replaced it, and a linked list of its reads.
    private final int[] writer;
    private final int[] replacer;
    private final int[] firstRead;
    private final int[] nextRead;

    // Per block: the earliest completion, the latest invocation, and the calls that they belong to.
    private int blocks;
    private final int[] earliest;
    private final int[] latest;
    private final int[] earliestCall;
    private final int[] latestCall;

    private UniqueRegister(Calls calls, int[] read, int[] written, int values, int initial) {
        this.calls = calls;
        this.read = read;
        this.written = written;
        this.initial = initial;
        writer = filled(values);
        replacer = filled(values);
        firstRead = filled(values);
        nextRead = filled(calls.size());
        earliest = new int[values];
        latest = new int[values];
        earliestCall = new int[values];
        latestCall = new int[values];
    }

    private static int[] filled(int length) {
        int[] array = new int[length];
        Arrays.fill(array, NONE);
        return array;
    }

    /**
     * Returns the result, or null if a value may have been written twice or a call is not a read, a write or a
     * successful cas.
     */
    static @Nullable SearchResult check(Calls all, Object initial) {
        UniqueRegister register = initial instanceof Optional<?> start ? of(all, start) : null;
        return register == null
                ? null
                : register.violations(1).stream().findFirst().orElse(SearchResult.valid(register.blocks));
    }

    /** Returns whether it can check an action. */
    static boolean supports(Action action) {
        return action instanceof RegisterAction.Read
                || action instanceof RegisterAction.Write
                || action instanceof RegisterAction.CompareAndSet;
    }

    /** Returns some violations of supported calls whose values are unique; empty only if there is none. */
    static List<SearchResult> violations(Calls calls, Optional<?> initial, int limit) {
        return Objects.requireNonNull(of(calls, initial)).violations(limit);
    }

    private static @Nullable UniqueRegister of(Calls all, Optional<?> start) {
        List<Action> actions = all.actions();
        Map<@Nullable Object, Integer> numbers = new HashMap<>(actions.size() * 2);
        int first = number(numbers, start.orElse(null));
        int[] read = filled(actions.size());
        int[] written = filled(actions.size());
        for (int action = 0; action < actions.size(); action++) {
            Action step = actions.get(action);
            switch (step) {
                case RegisterAction.Read one -> read[action] = number(numbers, one.value());
                case RegisterAction.Write one -> written[action] = number(numbers, one.value());
                case RegisterAction.CompareAndSet one -> {
                    read[action] = number(numbers, one.from());
                    written[action] = number(numbers, one.to());
                }
                default -> {
                    return null;
                }
            }
        }
        if (!unique(all, written, numbers.size(), first, true)) {
            return null;
        }
        Calls calls = UnobservedCalls.drop(all);
        if (!unique(calls, written, numbers.size(), first, false)) {
            return null;
        }
        return new UniqueRegister(calls, read, written, numbers.size(), first);
    }

    private static int number(Map<@Nullable Object, Integer> numbers, @Nullable Object value) {
        Integer known = numbers.putIfAbsent(value, numbers.size());
        return known == null ? numbers.size() - 1 : known;
    }

    private static boolean unique(Calls calls, int[] written, int values, int initial, boolean okOnly) {
        boolean[] taken = new boolean[values];
        taken[initial] = true;
        for (int call = 0; call < calls.size(); call++) {
            int value = written[calls.action(call)];
            if (value == NONE || (okOnly && !calls.ok(call))) {
                continue;
            }
            if (taken[value]) {
                return false;
            }
            taken[value] = true;
        }
        return true;
    }

    /** Each stage relies on the earlier ones, and so runs only if they have found nothing. */
    private List<SearchResult> violations(int limit) {
        link();
        if (cores.isEmpty()) {
            buildBlocks();
        }
        if (cores.isEmpty()) {
            findBlockConflicts();
        }
        return cores.stream()
                .limit(limit)
                .map(core -> SearchResult.invalidBecauseOf(calls, core))
                .toList();
    }

    private void link() {
        for (int call = 0; call < calls.size(); call++) {
            int action = calls.action(call);
            if (written[action] != NONE) {
                writer[written[action]] = call;
            }
        }
        for (int call = 0; call < calls.size(); call++) {
            int value = read[calls.action(call)];
            if (value == NONE) {
                continue;
            }
            if (writer[value] == NONE && value != initial) {
                cores.add(new int[] {call});
                continue;
            }
            if (written[calls.action(call)] == NONE) {
                nextRead[call] = firstRead[value];
                firstRead[value] = call;
                continue;
            }
            if (replacer[value] != NONE) {
                cores.add(new int[] {replacer[value], call});
            }
            replacer[value] = call;
        }
    }

    /** Builds the blocks, and notes the violations within each. */
    private void buildBlocks() {
        int inBlocks = 0;
        for (int value = 0; value < writer.length; value++) {
            boolean startsBlock =
                    value == initial || (writer[value] != NONE && read[calls.action(writer[value])] == NONE);
            if (!startsBlock) {
                continue;
            }
            int block = blocks++;
            earliest[block] = value == initial ? -1 : Integer.MAX_VALUE;
            latest[block] = -1;
            earliestCall[block] = NONE;
            latestCall[block] = NONE;
            int current = value;
            while (true) {
                if (writer[current] != NONE) {
                    inBlocks++;
                    int before = latestCall[block];
                    if (calls.returned(writer[current]) < latest[block]) {
                        cores.add(new int[] {before, writer[current]});
                    }
                    extend(block, writer[current]);
                }
                int bound = latest[block];
                int boundCall = latestCall[block];
                for (int call = firstRead[current]; call != NONE; call = nextRead[call]) {
                    if (calls.returned(call) < bound) {
                        cores.add(new int[] {boundCall, call});
                    }
                    extend(block, call);
                }
                if (replacer[current] == NONE) {
                    break;
                }
                current = written[calls.action(replacer[current])];
            }
        }
        if (inBlocks != writers()) {
            cores.add(cycle());
        }
    }

    private int writers() {
        int count = 0;
        for (int call : writer) {
            count += call == NONE ? 0 : 1;
        }
        return count;
    }

    private void extend(int block, int call) {
        if (calls.returned(call) < earliest[block]) {
            earliest[block] = calls.returned(call);
            earliestCall[block] = call;
        }
        if (calls.invoked(call) > latest[block]) {
            latest[block] = calls.invoked(call);
            latestCall[block] = call;
        }
    }

    /**
     * Returns the calls in a cycle of compare-and-sets. Call only if some written value cannot be traced back through
     * compare-and-sets to a write or the initial value, which implies such a cycle.
     */
    private int[] cycle() {
        int[] mark = new int[writer.length];
        for (int value = 0; value < writer.length; value++) {
            int current = value;
            // Follow the chain of compare-and-sets backwards, from each value to the one it replaced, until a plain
            // write or a cycle is reached.
            while (current != initial && mark[current] == 0 && writer[current] != NONE) {
                mark[current] = value + 1;
                int before = read[calls.action(writer[current])];
                if (before == NONE) {
                    break;
                }
                if (mark[before] == value + 1) {
                    return cycleFrom(before);
                }
                current = before;
            }
        }
        throw new IllegalStateException("a compare-and-set belongs to neither a block nor a cycle");
    }

    private int[] cycleFrom(int value) {
        int[] cycle = new int[writer.length];
        int length = 0;
        int current = value;
        do {
            cycle[length++] = writer[current];
            current = read[calls.action(writer[current])];
        } while (current != value);
        return Arrays.copyOf(cycle, length);
    }

    /** Notes pairs of blocks that must each precede the other; at least one if there is any. */
    private void findBlockConflicts() {
        long[] forward = new long[blocks];
        int count = 0;
        for (int block = 0; block < blocks; block++) {
            if (earliest[block] < latest[block]) {
                forward[count++] = ((long) earliest[block] << 32) | block;
            }
        }
        forward = Arrays.copyOf(forward, count);
        Arrays.sort(forward);
        for (int i = 1; i < count; i++) {
            if (earliest[(int) forward[i]] < latest[(int) forward[i - 1]]) {
                cores.add(conflict((int) forward[i - 1], (int) forward[i]));
            }
        }
        for (int block = 0; block < blocks; block++) {
            if (earliest[block] < latest[block]) {
                continue;
            }
            int slot = Arrays.binarySearch(forward, (long) latest[block] << 32);
            int before = slot >= 0 ? slot - 1 : -slot - 2;
            if (before >= 0 && earliest[block] < latest[(int) forward[before]]) {
                cores.add(conflict((int) forward[before], block));
            }
        }
    }

    private int[] conflict(int one, int other) {
        return IntStream.of(earliestCall[one], latestCall[one], earliestCall[other], latestCall[other])
                .filter(call -> call != NONE)
                .distinct()
                .toArray();
    }
}
