package io.schism.nemesis.internal.network;

import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Intensity;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The partition topologies. Each is a pure function from a list of nodes, arranged according to {@link #order()}, to
 * the directed links to cut. If a shape treats one node specially, for example by isolating it, that node comes first
 * in the list.
 */
enum Shape {
    HALVES("partitions the first half of the nodes, by name, from the rest", Intensity.MEDIUM, Order.BY_NAME, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, nodes.size() / 2);
        }
    },
    RANDOM_HALVES("partitions a random half from the rest", Intensity.MEDIUM, Order.RANDOM, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, nodes.size() / 2);
        }
    },
    ONE("isolates one node", Intensity.LOW, Order.RANDOM, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, 1);
        }
    },
    LEADER("isolates the leader", Intensity.MEDIUM, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, 1);
        }
    },
    LEADER_IN_MINORITY(
            "partitions a minority that includes the leader from the rest", Intensity.MEDIUM, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, Math.max(1, nodes.size() - majority(nodes)));
        }
    },
    MINORITY_THIRD(
            "partitions fewer than a third of the nodes (at least one) from the rest", Intensity.LOW, Order.RANDOM, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return split(nodes, Math.max(1, (nodes.size() - 1) / 3));
        }
    },
    BRIDGE(
            "partitions the cluster into two halves, with one follower connected to both",
            Intensity.MEDIUM,
            Order.FOLLOWER_FIRST,
            3) {
        @Override
        Cut cut(List<Node> nodes) {
            int half = 1 + (nodes.size() - 1) / 2;
            Cut halves = Cut.between(nodes.subList(1, half), nodes.subList(half, nodes.size()));
            return new Cut(halves.description() + ", " + nodes.get(0) + " sees both", halves.targets(), halves.links());
        }
    },
    MAJORITIES_RING("cuts links so that every node sees a different majority", Intensity.MEDIUM, Order.RANDOM, 3) {
        @Override
        Cut cut(List<Node> nodes) {
            int size = nodes.size();
            // Each node receives traffic from just enough ring neighbors on both sides to form a majority. With three
            // nodes that would cut no link, so each receives only from its predecessor. TCP needs both directions, so
            // no node then has a quorum.
            int behind = majority(nodes) / 2;
            int ahead = size == 3 ? 0 : behind;
            Set<Link> links = new LinkedHashSet<>();
            for (int receiver = 0; receiver < size; receiver++) {
                for (int step = ahead + 1; step < size - behind; step++) {
                    links.add(new Link(nodes.get((receiver + step) % size), nodes.get(receiver)));
                }
            }
            return new Cut(
                    "ring of majorities "
                            + String.join("-", nodes.stream().map(Node::name).toList()),
                    nodes,
                    links);
        }
    },
    STAR("cuts all peer links except those of one follower", Intensity.HIGH, Order.FOLLOWER_FIRST, 3) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> tips = nodes.subList(1, nodes.size());
            Set<Link> links = new LinkedHashSet<>();
            tips.forEach(tip -> links.addAll(Cut.oneWay(List.of(tip), Cut.without(tips, List.of(tip)))));
            return new Cut("star around " + nodes.get(0), tips, links);
        }
    },
    ONE_LINK("cuts the link between the leader and one follower", Intensity.LOW, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.between(nodes.subList(1, 2), nodes.subList(0, 1));
        }
    },
    ONE_LINK_DROP_INBOUND("drops the traffic from one follower to the leader", Intensity.HIGH, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.oneWay(nodes.subList(1, 2), nodes.subList(0, 1), nodes.subList(1, 2));
        }
    },
    ONE_LINK_DROP_OUTBOUND("drops the traffic from the leader to one follower", Intensity.HIGH, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.oneWay(nodes.subList(0, 1), nodes.subList(1, 2), nodes.subList(1, 2));
        }
    },
    ONE_WAY_OUT("drops outbound traffic from a random half to the rest", Intensity.MEDIUM, Order.RANDOM, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> half = nodes.subList(0, nodes.size() / 2);
            return Cut.oneWay(half, Cut.without(nodes, half), half);
        }
    },
    ONE_WAY_IN("drops inbound traffic to a random half from the rest", Intensity.MEDIUM, Order.RANDOM, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> half = nodes.subList(0, nodes.size() / 2);
            return Cut.oneWay(Cut.without(nodes, half), half, half);
        }
    },
    LEADER_DROP_INBOUND("drops the leader's inbound peer traffic", Intensity.MEDIUM, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> leader = nodes.subList(0, 1);
            return Cut.oneWay(nodes.subList(1, nodes.size()), leader, leader);
        }
    },
    LEADER_DROP_OUTBOUND("drops the leader's outbound peer traffic", Intensity.MEDIUM, Order.LEADER_FIRST, 2) {
        @Override
        Cut cut(List<Node> nodes) {
            List<Node> leader = nodes.subList(0, 1);
            return Cut.oneWay(leader, nodes.subList(1, nodes.size()), leader);
        }
    },
    CLIENT_NODE("partitions one node from the clients", Intensity.LOW, Order.RANDOM, 1) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.between(nodes.subList(0, 1), List.of(Node.CLIENTS));
        }
    },
    LEADER_CLIENTS("partitions the leader from the clients", Intensity.MEDIUM, Order.LEADER_FIRST, 1) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.between(nodes.subList(0, 1), List.of(Node.CLIENTS));
        }
    },
    CLIENT_NODE_DROP_INBOUND("drops the traffic from the clients to one node", Intensity.HIGH, Order.RANDOM, 1) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.oneWay(List.of(Node.CLIENTS), nodes.subList(0, 1), nodes.subList(0, 1));
        }
    },
    CLIENT_NODE_DROP_OUTBOUND("drops the traffic from one node to the clients", Intensity.HIGH, Order.RANDOM, 1) {
        @Override
        Cut cut(List<Node> nodes) {
            return Cut.oneWay(nodes.subList(0, 1), List.of(Node.CLIENTS), nodes.subList(0, 1));
        }
    };

    /** The node order that a shape requires. */
    enum Order {
        BY_NAME,
        RANDOM,
        LEADER_FIRST,
        /**
         * Puts a follower first, so that the leader is among the nodes whose links are cut. Raft followers do not talk
         * to each other, so cutting only links between followers would have no verifiable effect.
         */
        FOLLOWER_FIRST
    }

    private final String summary;
    private final Intensity intensity;
    private final Order order;
    private final int minNodes;

    Shape(String summary, Intensity intensity, Order order, int minNodes) {
        this.summary = summary;
        this.intensity = intensity;
        this.order = order;
        this.minNodes = minNodes;
    }

    /**
     * Returns the links to cut. {@code nodes} has at least {@link #minNodes()} elements, arranged by
     * {@link #order()}.
     */
    abstract Cut cut(List<Node> nodes);

    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the one-sentence description, starting with the given prefix. */
    String describe(String prefix) {
        String all = prefix + summary;
        return Character.toUpperCase(all.charAt(0)) + all.substring(1) + ".";
    }

    Intensity intensity() {
        return intensity;
    }

    boolean aimsAtRole() {
        return order == Order.LEADER_FIRST || order == Order.FOLLOWER_FIRST;
    }

    Order order() {
        return order;
    }

    int minNodes() {
        return minNodes;
    }

    /** Returns whether this partition separates the leader from its quorum and so forces an election. */
    boolean forcesElection() {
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
