package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks linearizability directly from its definition, by trying every subset of the indeterminate calls in every order
 * that respects real time. Shares no code with the checker, not even the models (see {@link Toy}).
 */
final class BruteForce {
    private record Tried(
            Operation invocation, int from, @Nullable Operation ok, int to) {}

    private final List<Tried> calls = new ArrayList<>();

    private BruteForce(History history) {
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (operation.type() != Operation.Type.INVOKE) {
                continue;
            }
            int pair = history.pairOf(i);
            Operation completion = pair < 0 ? null : history.get(pair);
            if (completion != null && completion.type() == Operation.Type.FAIL) {
                continue;
            }
            boolean ok = completion != null && completion.type() == Operation.Type.OK;
            calls.add(new Tried(operation, i, ok ? completion : null, ok ? pair : Integer.MAX_VALUE));
        }
    }

    static boolean linearizable(History history, Toy start) {
        BruteForce force = new BruteForce(history);
        return force.search(start, new boolean[force.calls.size()]);
    }

    /** Returns the states that the last call to complete could have observed, ignoring its response. */
    static Set<Toy> found(History history, Toy start) {
        BruteForce force = new BruteForce(history);
        Set<Toy> found = new HashSet<>();
        force.look(start, null, new BitSet(), new HashSet<>(), found);
        return found;
    }

    private void look(Toy state, @Nullable Toy seen, BitSet used, Set<List<@Nullable Object>> been, Set<Toy> found) {
        if (!been.add(Arrays.asList(state, seen, used.clone()))) {
            return;
        }
        int last = calls.stream()
                .filter(call -> call.ok != null)
                .mapToInt(Tried::to)
                .max()
                .orElseThrow();
        int bound = Integer.MAX_VALUE;
        for (int i = 0; i < calls.size(); i++) {
            if (!used.get(i) && calls.get(i).ok != null) {
                bound = Math.min(bound, calls.get(i).to);
            }
        }
        if (bound == Integer.MAX_VALUE) {
            found.add(Objects.requireNonNull(seen));
            return;
        }
        for (int i = 0; i < calls.size(); i++) {
            Tried call = calls.get(i);
            if (used.get(i) || call.from > bound) {
                continue;
            }
            used.set(i);
            if (call.to == last) {
                look(state, state, used, been, found);
            } else {
                for (Toy next : state.after(call.invocation, call.ok)) {
                    look(next, seen, used, been, found);
                }
            }
            used.clear(i);
        }
    }

    private boolean search(Toy state, boolean[] used) {
        boolean finished = true;
        int bound = Integer.MAX_VALUE;
        for (int i = 0; i < used.length; i++) {
            if (!used[i] && calls.get(i).ok != null) {
                finished = false;
                bound = Math.min(bound, calls.get(i).to);
            }
        }
        if (finished) {
            return true;
        }
        for (int i = 0; i < used.length; i++) {
            Tried call = calls.get(i);
            if (used[i] || call.from > bound) {
                continue;
            }
            used[i] = true;
            for (Toy next : state.after(call.invocation, call.ok)) {
                if (search(next, used)) {
                    return true;
                }
            }
            used[i] = false;
        }
        return false;
    }
}
