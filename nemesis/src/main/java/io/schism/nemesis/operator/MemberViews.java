package io.schism.nemesis.operator;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.Proof;
import io.schism.nemesis.target.Node;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Proves a change of members by what the members themselves see. */
final class MemberViews {
    private MemberViews() {}

    /**
     * Proves that the members are others than before. One node that sees the change is enough: a majority agreed to it, and only the
     * healing takes it back. So it can be measured while other faults leave no majority. A node that does not see itself as a member does
     * not count: it is empty and has not joined.
     *
     * @param seen the members as each node that answers sees them
     * @throws FaultException when no member answers
     */
    static Proof proof(List<Node> before, Map<Node, List<Node>> seen, Predicate<List<Node>> changed) {
        Map<Node, List<Node>> views = new LinkedHashMap<>(seen);
        views.entrySet().removeIf(view -> !view.getValue().contains(view.getKey()));
        if (views.isEmpty()) {
            throw new FaultException("no member returned the list of members");
        }
        Map<Node, List<Node>> showing = new LinkedHashMap<>(views);
        showing.values().removeIf(changed.negate());
        Map<Node, List<Node>> told = showing.isEmpty() ? views : showing;
        List<Node> now = told.values().iterator().next();
        return new Proof(
                !showing.isEmpty(),
                "members were " + before + " and are " + now + " as known to " + told.keySet(),
                Map.of("before", names(before), "now", names(now), "knownBy", names(told.keySet())));
    }

    private static List<String> names(Collection<Node> nodes) {
        return nodes.stream().map(Node::name).toList();
    }
}
