package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A variant of {@link ReferenceSearch} that records its paths. Lists the possible linearization orders of a few calls
 * and the states they lead to, for use as evidence.
 */
final class TracingSearch {
    /** A search node: a configuration, its parent node, and the call that was applied to the parent. */
    record Node(
            ReferenceSearch.Configuration configuration,
            @Nullable Node before,
            int call) {}

    private TracingSearch() {}

    /**
     * Returns the states that the call {@code target} could have observed while it was pending, ignoring its response.
     */
    static Set<Object> observed(Calls calls, int target, Object initial, BudgetMeter meter) {
        Map<Integer, Action> trackedActions = new HashMap<>();
        for (int call = 0; call < calls.size(); call++) {
            Action action = calls.actionOf(call);
            trackedActions.put(
                    call,
                    call == target
                            ? state -> List.of(
                                    new TrackedState(((TrackedState) state).state, ((TrackedState) state).state))
                            : new TrackedAction(action));
        }
        Set<Object> states = new LinkedHashSet<>();
        for (Node node : until(calls.with(trackedActions), target, new TrackedState(initial, null), meter)) {
            Object observed = ((TrackedState) node.configuration().state()).observed;
            if (observed != null) {
                states.add(observed);
            }
        }
        return states;
    }

    /**
     * A model state, paired with the state that the {@code target} call of {@link TracingSearch#observed} saw.
     * {@code observed} is null until that call takes effect.
     */
    private record TrackedState(Object state, @Nullable Object observed) {
        // Written out for the reason given in ReferenceSearch.Configuration.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof TrackedState tracked
                    && state.equals(tracked.state)
                    && Objects.equals(observed, tracked.observed);
        }

        @Override
        public int hashCode() {
            return 31 * state.hashCode() + Objects.hashCode(observed);
        }
    }

    /** Applies an action to the model state of a {@link TrackedState}, and leaves the observed state unchanged. */
    private record TrackedAction(Action action) implements Action {
        @Override
        public List<Object> after(Object state) {
            TrackedState before = (TrackedState) state;
            List<Object> states = action.after(before.state);
            List<Object> tracked = new ArrayList<>(states.size());
            for (Object next : states) {
                tracked.add(new TrackedState(next, before.observed));
            }
            return tracked;
        }
    }

    /** Returns the search nodes that are reachable at the completion of the {@code failing} call. */
    static List<Node> until(Calls calls, int failing, Object initial, BudgetMeter meter) {
        List<Node> nodes = List.of(new Node(new ReferenceSearch.Configuration(initial, new BitSet()), null, -1));
        BitSet pending = new BitSet();
        for (int event : calls.events()) {
            int call = event >> 1;
            if ((event & 1) == 0) {
                pending.set(call);
                continue;
            }
            List<Node> reached = closure(calls, call, pending, nodes, meter);
            if (call == failing) {
                return reached;
            }
            nodes = withEffect(reached, call);
            pending.clear(call);
        }
        return nodes;
    }

    private static List<Node> closure(
            Calls calls, int returning, BitSet pending, List<Node> before, BudgetMeter meter) {
        Set<ReferenceSearch.Configuration> seen = new HashSet<>();
        before.forEach(node -> seen.add(node.configuration));
        Deque<Node> work = new ArrayDeque<>(before);
        List<Node> reached = new ArrayList<>();
        while (!work.isEmpty()) {
            meter.checkTime();
            Node node = work.remove();
            reached.add(node);
            if (node.configuration.done().get(returning)) {
                continue;
            }
            for (int call = pending.nextSetBit(0); call >= 0; call = pending.nextSetBit(call + 1)) {
                if (node.configuration.done().get(call)) {
                    continue;
                }
                for (Object state : calls.actionOf(call).after(node.configuration.state())) {
                    BitSet done = (BitSet) node.configuration.done().clone();
                    done.set(call);
                    ReferenceSearch.Configuration successor = new ReferenceSearch.Configuration(state, done);
                    if (seen.add(successor)) {
                        work.add(new Node(successor, node, call));
                    }
                }
            }
        }
        return reached;
    }

    private static List<Node> withEffect(List<Node> nodes, int call) {
        List<Node> kept = new ArrayList<>();
        Set<ReferenceSearch.Configuration> seen = new HashSet<>();
        for (Node node : nodes) {
            if (!node.configuration.done().get(call)) {
                continue;
            }
            BitSet done = (BitSet) node.configuration.done().clone();
            done.clear(call);
            ReferenceSearch.Configuration configuration =
                    new ReferenceSearch.Configuration(node.configuration.state(), done);
            if (seen.add(configuration)) {
                // Clear the bit of the completed call, but keep the node's path and state.
                kept.add(new Node(configuration, node.before, node.call));
            }
        }
        return kept;
    }
}
