package io.schism.explore.internal.search;

import io.schism.explore.internal.engine.HeldMessages.Held;
import io.schism.explore.internal.engine.SteppedNode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Chooses the steps of one episode at random. Each episode draws its own weights, and leaves some kinds of step out
 * altogether, as in swarm testing (Groce et al., ISSTA 2012). No policy describes a particular bug. Not thread-safe.
 */
abstract sealed class Policy permits SingleSteps, Rounds {
    private static final int MAX_LARGE_WRITES = 3;
    private static final int RECENT = 12;
    private static final int MAX_ADDITIONS = 2;
    private static final List<Node> NODES = ClusterShape.nodes(ScheduleStep.MAX_NODES);

    final Stepper cluster;
    final RandomGenerator random;

    /** The messages that are passed over, although they can still arrive late. */
    private final Set<Long> delayed = new HashSet<>();

    /** The links that deliver nothing for now. Appends count apart, because they often have their own connection. */
    private final Set<Channel> blocked = new HashSet<>();

    private final Map<StepKind, Double> weights = new EnumMap<>(StepKind.class);
    private final double crashesOnChange;
    private final double staleResponses;
    private final double requestLoss;
    private final double responseLoss;

    private record Channel(Node from, Node to, boolean appends) {
        static Channel of(Held held) {
            return new Channel(
                    held.message().from(),
                    held.message().to(),
                    held.message().kind().equals("append"));
        }
    }

    Policy(Stepper cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
        double crashes = oneOf(0, 0.1, 0.5);
        double changes = oneOf(0, 0, 0, 0.3, 1);
        boolean disks = cluster.shape().disks();
        weights.put(StepKind.TIMEOUT, cluster.shape().voters() == 1 ? 0.2 : oneOf(0.2, 2, 4, 6));
        weights.put(StepKind.WAIT, oneOf(0, 0.2));
        weights.put(StepKind.TICK, oneOf(0.2, 0.6));
        weights.put(StepKind.PAUSE, oneOf(0, 0.5, 2));
        weights.put(StepKind.WRITE, oneOf(0.2, 1, 2.5));
        weights.put(StepKind.WRITE_LARGE, oneOf(0, 0, 0, 1.5));
        weights.put(StepKind.READ, oneOf(0, 1, 4));
        weights.put(StepKind.READ_LOCAL, 0.1);
        weights.put(StepKind.TRANSFER, oneOf(0, 0, 0.4));
        weights.put(StepKind.CRASH, disks ? crashes / 2 : crashes);
        weights.put(StepKind.POWER, disks ? crashes + 0.1 : 0);
        weights.put(StepKind.HOLD_SYNC, disks ? oneOf(0, 0.5) : 0);
        weights.put(StepKind.ADD_VOTER, changes);
        weights.put(StepKind.ADD_LEARNER, changes / 2);
        weights.put(StepKind.PROMOTE, changes);
        weights.put(StepKind.REMOVE, changes);
        weights.put(StepKind.REPLACE, changes);
        weights.put(StepKind.COMPACT, oneOf(0, 0, 1));
        staleResponses = oneOf(0.05, 0.3, 0.6);
        requestLoss = oneOf(0, 0.03, 0.12);
        responseLoss = oneOf(0.02, 0.15, 0.35);
        crashesOnChange = crashes / 4;
    }

    /** Applies random steps until the episode has the given length, and then heals the cluster. */
    static void play(Stepper cluster, RandomGenerator random, int length) throws IOException {
        Policy policy = random.nextInt(5) < 2 ? new SingleSteps(cluster, random) : new Rounds(cluster, random);
        // Steps that do not apply are not counted, so bound the attempts too.
        for (int i = 0; i < 2 * length && cluster.length() < length && !cluster.ended(); i++) {
            policy.next();
        }
        cluster.apply(ScheduleStep.of(StepKind.HEAL));
    }

    /** Applies the next step, or the next few. */
    abstract void next() throws IOException;

    final double oneOf(double... values) {
        return values[random.nextInt(values.length)];
    }

    final <T> T anyOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    final boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** Returns a running node, which is a leader with at least the given probability if there is one. */
    final SteppedNode anyNode(double leader) {
        List<SteppedNode> running = cluster.runningOrAll();
        List<SteppedNode> leaders = running.stream().filter(SteppedNode::leads).toList();
        return anyOf(!leaders.isEmpty() && chance(leader) ? leaders : running);
    }

    /** Replaces the partition: with none, with random links, or with a minority. */
    final void repartition() {
        switch (random.nextInt(6)) {
            case 0 -> block((from, to) -> false);
            case 1 -> block((from, to) -> chance(0.33));
            default -> isolateWithAllies(anyNode(0.6).name());
        }
    }

    /**
     * Separates a node from the others: alone, with one more, or with the nodes that join the cluster. The last lets it
     * form a majority of a new configuration while the others form one of the old.
     */
    final void isolateWithAllies(Node node) {
        Set<Node> group = new HashSet<>(Set.of(node));
        int initial = cluster.shape().size();
        if (cluster.nodeCount() > initial && chance(0.5)) {
            group.addAll(NODES.subList(initial, NODES.size()));
        }
        if (cluster.running().size() > 3 && chance(0.3)) {
            group.add(anyNode(0).name());
        }
        block((from, to) -> group.contains(from) != group.contains(to));
    }

    private void block(BiPredicate<Node, Node> link) {
        blocked.clear();
        for (Node from : NODES) {
            for (Node to : NODES) {
                for (boolean appends : List.of(true, false)) {
                    if (link.test(from, to)) {
                        blocked.add(new Channel(from, to, appends));
                    }
                }
            }
        }
    }

    final boolean reaches(Node from, Node to) {
        return !blocked.contains(new Channel(from, to, false));
    }

    private boolean reachesMajority(SteppedNode node) {
        List<SteppedNode> running = cluster.running();
        long reached = running.stream()
                .filter(peer -> peer.equals(node) || reaches(node.name(), peer.name()))
                .count();
        return 2 * reached > running.size();
    }

    /** Loses most of what waits on blocked links, as when their connections are reset. */
    final void resetBlockedLinks() {
        Map<Channel, Boolean> reset = new HashMap<>();
        for (Held held : cluster.messages().all()) {
            Channel channel = Channel.of(held);
            if (blocked.contains(channel) && reset.computeIfAbsent(channel, first -> chance(0.7))) {
                delay(held);
            }
        }
    }

    final void delay(Held held) {
        delayed.add(held.id());
    }

    /** Returns the oldest message of each open link. */
    final List<Held> deliverable() {
        Set<Channel> seen = new HashSet<>(blocked);
        List<Held> heads = new ArrayList<>();
        for (Held held : cluster.messages().all()) {
            if (!delayed.contains(held.id()) && seen.add(Channel.of(held))) {
                heads.add(held);
            }
        }
        return heads;
    }

    /** Returns the latest messages on open links, whatever precedes them. */
    final List<Held> recent() {
        List<Held> open = cluster.messages().all().stream()
                .filter(held -> !blocked.contains(Channel.of(held)))
                .toList();
        return open.subList(Math.max(0, open.size() - RECENT), open.size());
    }

    /** Delivers one of the latest messages to a node that were passed over, if there is any. */
    final void deliverLate(Node receiver) throws IOException {
        List<Held> late = cluster.messages().all().stream()
                .filter(held -> held.message().to().equals(receiver)
                        && (delayed.contains(held.id()) || blocked.contains(Channel.of(held))))
                .toList();
        if (!late.isEmpty()) {
            var unused = deliver(anyOf(late.subList(Math.max(0, late.size() - RECENT), late.size())));
        }
    }

    /**
     * Delivers a message, and returns whether it changed the role, term or commit index of its receiver. Such a moment
     * is a likely one for the receiver to crash.
     */
    final boolean deliver(Held held) throws IOException {
        Optional<SteppedNode> receiver = cluster.running().stream()
                .filter(node -> node.name().equals(held.message().to()))
                .findFirst();
        Optional<SteppedNode.RaftState> before = receiver.map(SteppedNode::state);
        apply(cluster.messages().stepFor(held), held.message().to());
        boolean changed = !before.equals(receiver.map(SteppedNode::state));
        if (changed && chance(crashesOnChange)) {
            apply(
                    cluster.shape().disks() && chance(0.7) ? StepKind.POWER : StepKind.CRASH,
                    held.message().to());
        }
        return changed;
    }

    final void apply(StepKind kind, Node... nodes) throws IOException {
        apply(ScheduleStep.of(kind, nodes), nodes[0]);
    }

    /** If the step makes a node send a request, it may get the response to an earlier one before any other. */
    private void apply(ScheduleStep step, Node actor) throws IOException {
        List<Held> all = cluster.messages().all();
        long newest = all.isEmpty() ? -1 : all.get(all.size() - 1).id();
        cluster.apply(step);
        if (!chance(staleResponses)) {
            return;
        }
        Set<String> awaited = all.stream()
                .filter(held -> held.id() > newest)
                .map(held -> held.message().kind() + "-response")
                .collect(Collectors.toSet());
        List<Held> stale = all.stream()
                .filter(held -> held.message().to().equals(actor)
                        && awaited.contains(held.message().kind()))
                .toList();
        if (!stale.isEmpty()) {
            var unused = deliver(anyOf(stale.subList(Math.max(0, stale.size() - RECENT / 2), stale.size())));
        }
    }

    /** Delays the message instead of delivering it, at the episode's rate, and returns whether it did. */
    final boolean loses(Held held) {
        boolean lost = chance(held.message().kind().endsWith("-response") ? responseLoss : requestLoss);
        if (lost) {
            delay(held);
        }
        return lost;
    }

    /** Draws a kind of step by its weight. */
    final StepKind drawKind() {
        double rest = random.nextDouble(
                weights.values().stream().mapToDouble(Double::doubleValue).sum());
        for (Map.Entry<StepKind, Double> weight : weights.entrySet()) {
            rest -= weight.getValue();
            if (rest < 0) {
                return weight.getKey();
            }
        }
        return StepKind.TICK;
    }

    /** Draws the node for a kind of step. Leaders get most requests and ticks, and few timeouts. Pauses go to nodes that wait for something, so that they retry. */
    final SteppedNode drawNode(StepKind kind) {
        return switch (kind) {
            case TIMEOUT, WAIT -> {
                List<SteppedNode> promising = cluster.running().stream()
                        .filter(node -> !node.leads() && reachesMajority(node))
                        .toList();
                yield !promising.isEmpty() && chance(0.75) ? anyOf(promising) : anyNode(0);
            }
            case PAUSE -> {
                List<SteppedNode> waiting = cluster.running().stream()
                        .filter(cluster::hasOpenRequest)
                        .toList();
                yield !waiting.isEmpty() && chance(0.75) ? anyOf(waiting) : anyNode(0);
            }
            case TICK, TRANSFER, PROMOTE -> anyNode(0.9);
            case WRITE, WRITE_LARGE, ADD_VOTER, ADD_LEARNER, REMOVE, REPLACE, COMPACT -> anyNode(0.75);
            default -> anyNode(0.25);
        };
    }

    /** Applies a step at a node, and draws its second node if it has one. */
    final void act(StepKind kind, Node node) throws IOException {
        ClusterShape shape = cluster.shape();
        boolean mayGrow = cluster.nodeCount() < shape.size() + MAX_ADDITIONS;
        Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
        switch (kind) {
            case WRITE_LARGE -> apply(count(kind) < MAX_LARGE_WRITES ? kind : StepKind.WRITE, node);
            case ADD_VOTER, ADD_LEARNER -> {
                if (mayGrow) {
                    apply(kind, node, newcomer);
                }
            }
            case REPLACE -> {
                if (mayGrow) {
                    apply(kind, node, anyNode(0.1).name(), newcomer);
                }
            }
            // Raft cannot survive every removal from two voters: the one that stays may not learn of it.
            case REMOVE -> {
                if (shape.voters() - count(kind) > 2) {
                    apply(kind, node, anyNode(0.3).name());
                }
            }
            case PROMOTE -> {
                List<SteppedNode> running = cluster.runningOrAll();
                apply(kind, node, running.get(running.size() - 1).name());
            }
            case TRANSFER -> apply(kind, node, anyNode(0).name());
            default -> apply(kind, node);
        }
    }

    /** Sometimes starts a new member, or ends the hold of a sync with a crash or without. */
    final void followUp(double probability) throws IOException {
        for (Node node : cluster.joining()) {
            if (chance(probability)) {
                apply(StepKind.JOIN, node);
            }
        }
        for (SteppedNode node : cluster.running()) {
            if (node.holdsSyncs() && chance(probability)) {
                apply(anyOf(List.of(StepKind.SYNC, StepKind.SYNC, StepKind.POWER, StepKind.CRASH)), node.name());
            }
        }
    }

    private long count(StepKind kind) {
        return cluster.applied().stream().filter(step -> step.kind() == kind).count();
    }
}
