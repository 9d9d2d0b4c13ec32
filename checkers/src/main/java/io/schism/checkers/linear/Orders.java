package io.schism.checkers.linear;

import io.schism.checkers.BudgetMeter;
import io.schism.checkers.model.Action;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A variant of {@link PlainSearch} that records its paths. Lists the possible linearization orders of a few calls and
 * the states they lead to, for use as evidence.
 */
final class Orders {
    /** A search node: a configuration, its parent node, and the call that was applied to the parent. */
    record Node(
            PlainSearch.Configuration configuration,
            @Nullable Node before,
            int call) {}

    private Orders() {}

    /** Returns the states that the target call could have observed while it was pending, ignoring its response. */
    static Set<Object> found(Calls calls, int target, Object initial, BudgetMeter meter) {
        Map<Integer, Action> watched = new HashMap<>();
        for (int call = 0; call < calls.size(); call++) {
            Action action = calls.actionOf(call);
            watched.put(
                    call,
                    call == target
                            ? state -> List.of(new Watched(((Watched) state).state, ((Watched) state).state))
                            : new Beside(action));
        }
        Set<Object> states = new LinkedHashSet<>();
        for (Node node : until(calls.with(watched), target, new Watched(initial, null), meter)) {
            Object found = ((Watched) node.configuration().state()).found;
            if (found != null) {
                states.add(found);
            }
        }
        return states;
    }

    /** A model state paired with the state that the target call observed, or null if it has not taken effect yet. */
    private record Watched(Object state, @Nullable Object found) {}

    /** Applies the action of a call other than the target to a {@link Watched} state. */
    private record Beside(Action action) implements Action {
        @Override
        public List<Object> after(Object state) {
            Watched before = (Watched) state;
            return action.after(before.state).stream()
                    .map(next -> (Object) new Watched(next, before.found))
                    .toList();
        }
    }

    /** Returns the nodes that are reachable when the {@code failing} call returns. */
    static List<Node> until(Calls calls, int failing, Object initial, BudgetMeter meter) {
        List<Node> nodes = List.of(new Node(new PlainSearch.Configuration(initial, new BitSet()), null, -1));
        BitSet open = new BitSet();
        for (int event : calls.events()) {
            int call = event >> 1;
            if ((event & 1) == 0) {
                open.set(call);
                continue;
            }
            List<Node> reached = closure(calls, call, open, nodes, meter);
            if (call == failing) {
                return reached;
            }
            nodes = withEffect(reached, call);
            open.clear(call);
        }
        return nodes;
    }

    private static List<Node> closure(Calls calls, int returning, BitSet open, List<Node> before, BudgetMeter meter) {
        Set<PlainSearch.Configuration> seen = new HashSet<>();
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
            for (int call = open.nextSetBit(0); call >= 0; call = open.nextSetBit(call + 1)) {
                if (node.configuration.done().get(call)) {
                    continue;
                }
                for (Object state : calls.actionOf(call).after(node.configuration.state())) {
                    BitSet done = (BitSet) node.configuration.done().clone();
                    done.set(call);
                    PlainSearch.Configuration follower = new PlainSearch.Configuration(state, done);
                    if (seen.add(follower)) {
                        work.add(new Node(follower, node, call));
                    }
                }
            }
        }
        return reached;
    }

    private static List<Node> withEffect(List<Node> nodes, int call) {
        List<Node> kept = new ArrayList<>();
        Set<PlainSearch.Configuration> seen = new HashSet<>();
        for (Node node : nodes) {
            if (!node.configuration.done().get(call)) {
                continue;
            }
            BitSet done = (BitSet) node.configuration.done().clone();
            done.clear(call);
            PlainSearch.Configuration configuration = new PlainSearch.Configuration(node.configuration.state(), done);
            if (seen.add(configuration)) {
                // Clear the bit of the completed call, but keep the node's path and state.
                kept.add(new Node(configuration, node.before, node.call));
            }
        }
        return kept;
    }
}
