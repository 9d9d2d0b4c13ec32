package io.schism.nemesis.internal.network;

import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Parameter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Selects which links of the target nodes a fault impairs. */
enum LinkScope {
    /** Links to and from the other members. */
    PEERS,
    /** Inbound links from the other members. */
    PEERS_IN,
    /** Outbound links to the other members. */
    PEERS_OUT,
    /** Links from one target to another. */
    BETWEEN,
    /** Links from the first target to the other targets. */
    ONE_WAY,
    /** Links to and from the clients. */
    CLIENTS,
    /** All peer and client links. */
    ALL;

    /** The plan parameter that selects the scope. */
    static final Parameter<LinkScope> LINKS = Parameter.choice(
            "links",
            "peers",
            "the links to impair: peer links in both directions or one, links between the targets or from the first to"
                    + " the others, client links, or all",
            List.of(values()),
            LinkScope::id);

    /** Like {@link #LINKS}, for faults that do not apply to clients. */
    static final Parameter<LinkScope> PEER_LINKS = Parameter.choice(
            "links",
            "peers",
            "the links to impair: peer links in both directions or one, or links between the targets or from the first"
                    + " to the others",
            List.of(PEERS, PEERS_IN, PEERS_OUT, BETWEEN, ONE_WAY),
            LinkScope::id);

    /** Returns the links of the target nodes that are in this scope. */
    Set<Link> links(List<Node> targets, List<Node> all) {
        Set<Link> links = new LinkedHashSet<>();
        for (Node node : targets) {
            List<Node> others = Cut.without(all, List.of(node));
            if (this == PEERS || this == PEERS_OUT || this == ALL) {
                links.addAll(Cut.oneWay(List.of(node), others));
            }
            if (this == PEERS || this == PEERS_IN || this == ALL) {
                links.addAll(Cut.oneWay(others, List.of(node)));
            }
            if (this == BETWEEN || (this == ONE_WAY && node.equals(targets.get(0)))) {
                links.addAll(Cut.oneWay(List.of(node), Cut.without(targets, List.of(node))));
            }
            if (this == CLIENTS || this == ALL) {
                Link link = new Link(Node.CLIENTS, node);
                links.add(link);
                links.add(link.reversed());
            }
        }
        return links;
    }

    /** Describes the links of the target nodes, as in {@code from n1 to n2}. */
    String describe(List<Node> targets) {
        return switch (this) {
            case PEERS, CLIENTS, ALL -> "around " + Node.names(targets);
            case PEERS_IN -> "to " + Node.names(targets);
            case PEERS_OUT -> "from " + Node.names(targets);
            case BETWEEN -> "between " + Node.names(targets);
            case ONE_WAY -> "from " + targets.get(0) + " to " + Node.names(targets.subList(1, targets.size()));
        };
    }

    private String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
