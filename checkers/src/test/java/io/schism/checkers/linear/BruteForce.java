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
 * that respects real time. Shares no code with the checker, not even the models (see {@link ReferenceModel}).
 */
final class BruteForce {
    private record Interval(
            Operation invocation, int from, @Nullable Operation ok, int to) {}

    private final List<Interval> calls = new ArrayList<>();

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
            calls.add(new Interval(operation, i, ok ? completion : null, ok ? pair : Integer.MAX_VALUE));
        }
    }

    static boolean linearizable(History history, ReferenceModel start) {
        BruteForce bruteForce = new BruteForce(history);
        return bruteForce.search(start, new boolean[bruteForce.calls.size()]);
    }

    /**
     * Returns the model states that the call that completes last could have observed, regardless of what it returned.
     */
    static Set<ReferenceModel> observableStates(History history, ReferenceModel start) {
        BruteForce bruteForce = new BruteForce(history);
        Set<ReferenceModel> observableStates = new HashSet<>();
        bruteForce.collectStates(start, null, new BitSet(), new HashSet<>(), observableStates);
        return observableStates;
    }

    private void collectStates(
            ReferenceModel state,
            @Nullable ReferenceModel observed,
            BitSet used,
            Set<List<@Nullable Object>> visited,
            Set<ReferenceModel> observableStates) {
        if (!visited.add(Arrays.asList(state, observed, used.clone()))) {
            return;
        }
        int last = calls.stream()
                .filter(call -> call.ok != null)
                .mapToInt(Interval::to)
                .max()
                .orElseThrow();
        int bound = Integer.MAX_VALUE;
        for (int i = 0; i < calls.size(); i++) {
            if (!used.get(i) && calls.get(i).ok != null) {
                bound = Math.min(bound, calls.get(i).to);
            }
        }
        if (bound == Integer.MAX_VALUE) {
            observableStates.add(Objects.requireNonNull(observed));
            return;
        }
        for (int i = 0; i < calls.size(); i++) {
            Interval call = calls.get(i);
            if (used.get(i) || call.from > bound) {
                continue;
            }
            used.set(i);
            if (call.to == last) {
                collectStates(state, state, used, visited, observableStates);
            } else {
                for (ReferenceModel next : state.after(call.invocation, call.ok)) {
                    collectStates(next, observed, used, visited, observableStates);
                }
            }
            used.clear(i);
        }
    }

    private boolean search(ReferenceModel state, boolean[] used) {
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
            Interval call = calls.get(i);
            if (used[i] || call.from > bound) {
                continue;
            }
            used[i] = true;
            for (ReferenceModel next : state.after(call.invocation, call.ok)) {
                if (search(next, used)) {
                    return true;
                }
            }
            used[i] = false;
        }
        return false;
    }
}
