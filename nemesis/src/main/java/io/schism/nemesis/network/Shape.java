package io.schism.nemesis.network;

import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.Node;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The shapes of a partition. Each is a pure function from the nodes, in an order that {@link #order()} says how to draw, to the directed
 * links that are cut; the node the shape is about stands first.
 */
enum Shape {
    HALVES("the first half of the nodes, by name, is cut off from the rest", Profile.NIGHTLY, Order.BY_NAME, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, nodes.size() / 2);
        }
    },
    RANDOM_HALVES("a random half is cut off from the rest", Profile.NIGHTLY, Order.DRAWN, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, nodes.size() / 2);
        }
    },
    ONE("one node is cut off from the rest", Profile.CALM, Order.DRAWN, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, 1);
        }
    },
    LEADER("the leader is cut off from the rest", Profile.NIGHTLY, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, 1);
        }
    },
    LEADER_IN_MINORITY(
            "the leader and others, together a minority, are cut off from the rest",
            Profile.NIGHTLY,
            Order.LEADER_FIRST,
            2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, Math.max(1, nodes.size() - majority(nodes)));
        }
    },
    MINORITY_THIRD(
            "fewer than a third of the nodes, at least one, are cut off from the rest", Profile.CALM, Order.DRAWN, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, Math.max(1, (nodes.size() - 1) / 3));
        }
    },
    BRIDGE(
            "two halves are cut off from each other, but one follower reaches both",
            Profile.NIGHTLY,
            Order.FOLLOWER_FIRST,
            3) {
        @Override
        Cut cut(List<Node> nodes) {
            int half = 1 + (nodes.size() - 1) / 2;
            Cut halves = Cut.between(nodes.subList(1, half), nodes.subList(half, nodes.size()));
            return new Cut(halves.words() + ", " + nodes.get(0) + " sees both", halves.targets(), halves.links());
        }
    },
    MAJORITIES_RING(
            "every node reaches a majority, but no two nodes reach the same one", Profile.NIGHTLY, Order.DRAWN, 3) {
        @Override
        Cut cut(List<Node> nodes) {
            int size = nodes.size();
            // Each hears as many on either side as make a majority with itself. Of three nodes that would be all, so
            // there each hears only the one behind it: over TCP nobody has a quorum then.
            int behind = majority(nodes) / 2;
            int ahead = size == 3 ? 0 : behind;
            Set<Link> links = new LinkedHashSet<>();
            for (int hearer = 0; hearer < size; hearer++) {
                for (int step = ahead + 1; step < size - behind; step++) {
                    links.add(new Link(nodes.get((hearer + step) % size), nodes.get(hearer)));
                }
            }
            return new Cut(
                    "ring of majorities "
                            + String.join("-", nodes.stream().map(Node::name).toList()),
                    nodes,
                    links);
        }
    },
    STAR("the nodes reach one follower and no other node", Profile.STORM, Order.FOLLOWER_FIRST, 3) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> tips = nodes.subList(1, nodes.size());
            Set<Link> links = new LinkedHashSet<>();
            tips.forEach(tip -> links.addAll(Cut.oneWay(List.of(tip), Cut.without(tips, List.of(tip)))));
            return new Cut("star around " + nodes.get(0), tips, links);
        }
    },
    ONE_LINK("the leader and one follower do not reach each other", Profile.CALM, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.between(nodes.subList(1, 2), nodes.subList(0, 1));
        }
    },
    ONE_WAY_OUT("a random half loses its outgoing traffic to the rest", Profile.NIGHTLY, Order.DRAWN, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> half = nodes.subList(0, nodes.size() / 2);
            return Cut.oneWay(half, Cut.without(nodes, half), half);
        }
    },
    ONE_WAY_IN("a random half loses its incoming traffic from the rest", Profile.NIGHTLY, Order.DRAWN, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> half = nodes.subList(0, nodes.size() / 2);
            return Cut.oneWay(Cut.without(nodes, half), half, half);
        }
    },
    LEADER_DROP_INBOUND(
            "the leader loses incoming traffic from the other nodes", Profile.NIGHTLY, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> leader = nodes.subList(0, 1);
            return Cut.oneWay(nodes.subList(1, nodes.size()), leader, leader);
        }
    },
    LEADER_DROP_OUTBOUND(
            "the leader loses outgoing traffic to the other nodes", Profile.NIGHTLY, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> leader = nodes.subList(0, 1);
            return Cut.oneWay(leader, nodes.subList(1, nodes.size()), leader);
        }
    },
    CLIENT_NODE("clients do not reach one node", Profile.CALM, Order.DRAWN, 1) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.between(nodes.subList(0, 1), List.of(Node.CLIENTS));
        }
    },
    LEADER_CLIENTS("clients do not reach the leader", Profile.NIGHTLY, Order.LEADER_FIRST, 1) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.between(nodes.subList(0, 1), List.of(Node.CLIENTS));
        }
    };

    /** The order in which a shape wants the nodes. */
    enum Order {
        BY_NAME,
        DRAWN,
        LEADER_FIRST,
        /** Raft followers do not talk to each other: a cut between them alone would change nothing and could not be proved. */
        FOLLOWER_FIRST
    }

    private final String summary;
    private final Profile profile;
    private final Order order;
    private final int fewestNodes;

    Shape(String summary, Profile profile, Order order, int fewestNodes) {
        this.summary = summary;
        this.profile = profile;
        this.order = order;
        this.fewestNodes = fewestNodes;
    }

    /** The links this shape cuts; {@code nodes} has at least {@link #fewestNodes()}, in the {@link #order()} asked for. */
    abstract Cut cut(List<Node> nodes);

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Who cannot reach whom; {@code beginning} stands before it. */
    String sentence(String beginning) {
        String all = beginning + summary;
        return Character.toUpperCase(all.charAt(0)) + all.substring(1) + ".";
    }

    Profile profile() {
        return profile;
    }

    Order order() {
        return order;
    }

    int fewestNodes() {
        return fewestNodes;
    }

    /** Whether the leader is left without a quorum. */
    boolean deposing() {
        return this == LEADER
                || this == LEADER_IN_MINORITY
                || this == LEADER_DROP_INBOUND
                || this == LEADER_DROP_OUTBOUND;
    }

    private static int majority(List<Node> nodes) {
        return nodes.size() / 2 + 1;
    }

    private static Cut split(List<Node> nodes, int first) {
        return Cut.between(nodes.subList(0, first), nodes.subList(first, nodes.size()));
    }
}
