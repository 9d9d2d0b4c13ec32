package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Decides which of an episode's messages are on time, and so who can lead. The others are blocked by a partition
 * or delayed, and arrive late or never. Not thread-safe.
 */
final class RandomNetwork {
    private static final List<Node> NODES = ClusterShape.nodes(ScheduleStep.MAX_NODES);
    private static final int RECENT = 12;

    /** Each kind of message draws its rate of delays. All progress depends on votes and appends, so theirs are low. */
    private static final double[] LOW_DELAY_RATES = {0, 0, 0, 0.03, 0.1, 0.3};

    private static final double[] DELAY_RATES = {0.05, 0.4, 0.6};

    private final PolicyView cluster;
    private final Dice dice;
    private final Map<String, Double> delayRates = new HashMap<>();
    private final BitSet delayed = new BitSet();
    private final BitSet blocked = new BitSet();

    RandomNetwork(Dice dice) {
        this.dice = dice;
        cluster = dice.cluster();
    }

    /** Numbers the directed links. Appends count apart, because they often have their own connection. */
    private static int channel(Node from, Node to, boolean appends) {
        return 2 * (index(from) * NODES.size() + index(to)) + (appends ? 1 : 0);
    }

    private static int channel(Held held) {
        return channel(
                held.message().from(),
                held.message().to(),
                held.message().kind().equals("append"));
    }

    private static int index(Node node) {
        return node.name().charAt(1) - '1';
    }

    /** Replaces the partition. The predicate is asked once for each channel of a link. */
    void block(BiPredicate<Node, Node> link) {
        blocked.clear();
        for (Node from : NODES) {
            for (Node to : NODES) {
                for (boolean appends : List.of(true, false)) {
                    if (link.test(from, to)) {
                        blocked.set(channel(from, to, appends));
                    }
                }
            }
        }
    }

    /** Replaces the partition with one in which a node gets no entries, but all other messages. */
    void blockAppendsTo(Node node) {
        blocked.clear();
        NODES.forEach(from -> blocked.set(channel(from, node, true)));
    }

    /** Replaces the partition with one that separates some nodes from the others. Most blocked messages are lost. */
    void isolate(Set<Node> group) {
        resetBlockedLinks();
        block((from, to) -> group.contains(from) != group.contains(to));
    }

    /** Replaces the partition: with none, with random links, with a follower that lags, or with a minority. */
    void repartition() {
        switch (dice.random().nextInt(7)) {
            case 0 -> block((from, to) -> false);
            case 1 -> block((from, to) -> dice.chance(0.33));
            case 2 -> blockAppendsTo(dice.anyNode(1, node -> !node.leads()).name());
            default -> isolateWithAllies(dice.anyNode(0.6, SteppedNode::leads).name());
        }
    }

    /**
     * Separates a node from the others: alone, with one more, or with the nodes that join the cluster. The last lets it
     * form a majority of a new configuration while the others form one of the old.
     */
    void isolateWithAllies(Node node) {
        Set<Node> group = new HashSet<>(Set.of(node));
        int initial = cluster.shape().size();
        if (cluster.nodeCount() > initial && dice.chance(0.5)) {
            group.addAll(ClusterShape.nodes(ScheduleStep.MAX_NODES).subList(initial, ScheduleStep.MAX_NODES));
        }
        if (cluster.running().size() > 3 && dice.chance(0.3)) {
            group.add(dice.anyOf(cluster.running()).name());
        }
        block((from, to) -> group.contains(from) != group.contains(to));
    }

    /** Returns whether a node reaches a majority whose logs seem not to be ahead of its own. */
    boolean mayWin(SteppedNode node) {
        return !node.leads() && !node.passive() && reachesMajority(node, peer -> !peer.seemsAheadOf(node));
    }

    /** Returns whether some leader reaches a majority that has not left its term. */
    boolean hasLeader() {
        return cluster.running().stream()
                .filter(node -> node.leads()
                        || cluster.running().size() == 1
                        || cluster.membership().isAlone(node))
                .anyMatch(leader -> cluster.membership().isAlone(leader)
                        || reachesMajority(
                                leader,
                                peer -> peer.state().term() <= leader.state().term()));
    }

    /** Returns whether some node could win an election in the current partition. */
    boolean hasCandidate() {
        return cluster.running().stream().anyMatch(this::mayWin);
    }

    private boolean reachesMajority(SteppedNode node, Predicate<SteppedNode> supports) {
        long supporters = cluster.running().stream()
                .filter(peer -> peer.equals(node) || (connects(node.name(), peer.name()) && supports.test(peer)))
                .count();
        return 2 * supporters > cluster.running().size() + cluster.stopped().size();
    }

    boolean connects(Node one, Node other) {
        return !blocked.get(channel(one, other, false)) && !blocked.get(channel(other, one, false));
    }

    /** Delays most of what waits on blocked links, as when their connections are reset. */
    void resetBlockedLinks() {
        Map<Integer, Boolean> reset = new HashMap<>();
        for (Held held : cluster.messages().all()) {
            int channel = channel(held);
            if (blocked.get(channel) && reset.computeIfAbsent(channel, first -> dice.chance(0.7))) {
                delayed.set(held.id());
            }
        }
    }

    void delayAll() {
        cluster.messages().all().forEach(held -> delayed.set(held.id()));
    }

    /** Delays a message at the rate of its kind, and returns whether it did. */
    boolean delays(Held held) {
        double rate = delayRates.computeIfAbsent(held.message().kind(), kind -> {
            double[] rates = kind.contains("vote") || kind.startsWith("append") ? LOW_DELAY_RATES : DELAY_RATES;
            return dice.oneOf(rates);
        });
        boolean delays = dice.chance(rate) && !delayed.get(held.id());
        if (delays) {
            delayed.set(held.id());
        }
        return delays;
    }

    /** Returns the oldest message of each open channel that is on time. */
    List<Held> deliverable() {
        BitSet seen = (BitSet) blocked.clone();
        List<Held> heads = new ArrayList<>();
        for (Held held : cluster.messages().all()) {
            if (!delayed.get(held.id()) && !seen.get(channel(held))) {
                seen.set(channel(held));
                heads.add(held);
            }
        }
        return heads;
    }

    /** Returns the latest messages on open channels that are on time, whatever precedes them. */
    List<Held> recent() {
        List<Held> open =
                cluster.messages().all().stream().filter(held -> !isLate(held)).toList();
        return open.subList(Math.max(0, open.size() - RECENT), open.size());
    }

    boolean isLate(Held held) {
        return delayed.get(held.id()) || blocked.get(channel(held));
    }

    /** Draws a waiting message. All kinds are equally likely, and within a kind the newer messages are preferred. */
    Optional<Held> draw(Predicate<Held> eligible) {
        List<Held> all = cluster.messages().all().stream().filter(eligible).toList();
        List<String> kinds =
                all.stream().map(held -> held.message().kind()).distinct().toList();
        if (kinds.isEmpty()) {
            return Optional.empty();
        }
        String kind = dice.anyOf(kinds);
        List<Held> ofKind =
                all.stream().filter(held -> held.message().kind().equals(kind)).toList();
        return Optional.of(dice.anyRecent(ofKind));
    }
}
