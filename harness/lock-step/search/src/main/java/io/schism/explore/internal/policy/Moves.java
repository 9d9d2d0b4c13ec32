package io.schism.explore.internal.policy;

import io.schism.checkers.store.StoreRequest;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.WriteState;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.RequestText;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The choices that all policies and scenarios are made of: a step, with the requests, crashes and late messages that
 * are likeliest to matter right after it. Each episode draws its own {@link StepWeights} and rates. Not thread-safe.
 */
final class Moves {
    static final List<StepKind> RESTARTS = List.of(StepKind.CRASH, StepKind.POWER, StepKind.RESTART);

    private static final int MAX_LARGE_WRITES = 3;
    private static final int MAX_REDRAWS = 2;
    private static final int MAX_PROMPT_DELIVERIES = 30;
    private static final int QUERIES_BESIDE_PARKED = 5;

    private static final List<StepKind> PROVOCATIONS =
            List.of(StepKind.TIMEOUT, StepKind.TIMEOUT, StepKind.WRITE, StepKind.READ, StepKind.TICK);

    final PolicyView cluster;
    final Dice dice;
    final RandomNetwork network;
    final RandomOutages outages;
    final StepWeights weights;

    private final RandomPreemption preemption;
    private final RandomMembership membership;
    private final double crashesOnChange;
    private final double requestsOnElection;
    private final double readsOnCommit;
    private final double requestsOnApply;
    private final double staleResponses;
    private final double impatience;

    /** How often a change gets a ready leader and a newcomer that catches up, and so reaches the log. */
    private final double smoothChanges;

    /** Whether writes have call IDs, where the system supports them. */
    private final boolean retriable;

    private int largeWrites;
    private String maintenance = "";
    private boolean provoking;

    Moves(Dice dice, Set<ExtraSteps> extras) {
        this.dice = dice;
        cluster = dice.cluster();
        network = new RandomNetwork(dice);
        weights = new StepWeights(dice.random(), cluster.shape().kind());
        crashesOnChange = weights.includes(StepKind.CRASH) ? dice.oneOf(0.01, 0.03, 0.1) : 0;
        requestsOnElection = dice.oneOf(0.1, 0.5);
        readsOnCommit = dice.oneOf(0, 0, 0.5);
        requestsOnApply = cluster.runsApplication() ? dice.oneOf(0.05, 0.2, 0.4) : 0;
        smoothChanges = dice.oneOf(0.3, 0.7, 0.9);
        impatience = dice.oneOf(0.1, 0.4, 0.7);
        staleResponses = dice.oneOf(0.1, 0.5, 0.9);
        outages = new RandomOutages(dice, network, extras);
        preemption = new RandomPreemption(dice, extras);
        retriable = dice.chance(0.6);
        membership = new RandomMembership(dice);
    }

    /** Sets up where the extra steps crash nodes and park threads. */
    Choice setTraps() {
        return outages.traps.then(() -> preemption.traps);
    }

    /** Draws a kind of step. Few requests achieve anything without a leader, and few timeouts without a candidate. */
    StepKind drawKind() {
        if (!network.hasLeader() && dice.chance(impatience)) {
            return StepKind.TIMEOUT;
        }
        StepKind kind = weights.draw(dice.random());
        for (int i = 0; i < MAX_REDRAWS && kind == StepKind.TIMEOUT && !network.hasCandidate(); i++) {
            kind = weights.draw(dice.random());
        }
        return kind;
    }

    /** Draws the node for a kind of step. Pauses mostly go to nodes that wait for something, so that they retry. */
    SteppedNode drawNode(StepKind kind) {
        return switch (kind) {
            case TIMEOUT -> dice.anyNode(0.8, network::mayWin);
            case PAUSE -> dice.anyNode(0.85, cluster::hasOpenRequest);
            case TICK, WAIT, TRANSFER, PROMOTE, PREFER, STEP_DOWN -> dice.anyNode(0.9, SteppedNode::leads);
            case WRITE, WRITE_LARGE, ADD_VOTER, ADD_LEARNER, REMOVE, REPLACE, COMPACT ->
                dice.anyNode(0.75, SteppedNode::leads);
            default -> dice.anyNode(0.25, SteppedNode::leads);
        };
    }

    /** Chooses a step at a node, and draws its other nodes. */
    Choice act(StepKind kind, Node node) {
        return switch (kind) {
            case POWER -> step(cluster.shape().disks() ? kind : StepKind.CRASH, node);
            case WRITE -> step(newWrite(node), node);
            case WRITE_LARGE -> step(largeWrites++ < MAX_LARGE_WRITES ? kind : StepKind.WRITE, node);
            case TRANSFER ->
                step(
                        kind,
                        node,
                        dice.anyNode(1, peer -> !peer.name().equals(node)).name());
            case ADD_VOTER, ADD_LEARNER, REPLACE, REMOVE, PROMOTE, PREFER -> reconfigure(kind, node);
            case MAINTAIN -> maintain(node);
            default -> step(kind, node);
        };
    }

    ScheduleStep newWrite(Node node) {
        return retriable ? cluster.retries().newWrite(node) : ScheduleStep.of(StepKind.WRITE, node);
    }

    /** Mostly repeats the last operation, so that the log gets stretches with a single kind of entry. */
    private Choice maintain(Node node) {
        if (cluster.maintenance().isEmpty()) {
            return Choice.none();
        }
        maintenance = maintenance.isEmpty() || dice.chance(0.15) ? dice.anyOf(cluster.maintenance()) : maintenance;
        return step(ScheduleStep.of(StepKind.MAINTAIN, node).with(maintenance), node);
    }

    /** Asks a node, or else the leader, for a kind of change. */
    private Choice reconfigure(StepKind kind, Node node) {
        if (!dice.chance(smoothChanges)) {
            return askForChange(kind, node);
        }
        // A rejected addition uses up a node, and a rejected removal keeps one from crashing.
        return deliverPromptly().thenIf(network::hasLeader, () -> {
            Node newcomer = ClusterShape.node(cluster.nodeCount() + 1);
            return askForChange(kind, dice.anyNode(1, SteppedNode::leads).name())
                    .then(() -> deliverPromptly(held -> held.message().to().equals(newcomer)
                            || held.message().from().equals(newcomer)));
        });
    }

    private Choice askForChange(StepKind kind, Node node) {
        return membership.change(kind, node).map(change -> step(change, node)).orElse(Choice.none());
    }

    /** Chooses a step, and what follows it at the first of its nodes. */
    Choice step(StepKind kind, Node... nodes) {
        return step(kind == StepKind.POWER ? outages.powerFailure(nodes[0]) : ScheduleStep.of(kind, nodes), nodes[0]);
    }

    private Choice step(ScheduleStep step, Node actor) {
        List<Held> waiting = cluster.messages().all();
        long newest = waiting.isEmpty() ? -1 : waiting.getLast().id();
        return Choice.of(step)
                .then(() -> treatParked(actor))
                .thenIf(() -> dice.chance(staleResponses), () -> deliverStaleResponses(actor, newest));
    }

    /** If a node has sent a request after a given message, it gets late responses to earlier ones before any other. */
    private Choice deliverStaleResponses(Node actor, long newest) {
        Set<String> awaited = cluster.messages().all().stream()
                .filter(held -> held.id() > newest)
                .map(held -> held.message().kind())
                .filter(kind -> !kind.endsWith("-response"))
                .map(kind -> kind + "-response")
                .collect(Collectors.toSet());
        Predicate<Held> stale =
                held -> held.id() <= newest && awaited.contains(held.message().kind());
        return awaited.isEmpty()
                ? Choice.none()
                : Choice.repeat(() -> deliverLate(actor, stale), () -> dice.chance(0.7));
    }

    /** Attends to the parked threads of a node that has got an input. */
    private Choice treatParked(Node actor) {
        Optional<SteppedNode> running = preemption.enabled && !provoking ? running(actor) : Optional.empty();
        // Once the episode has ended, no thread resumes, so provocations might never stop.
        if (running.isEmpty() || cluster.ended()) {
            return Choice.none();
        }
        SteppedNode node = running.get();
        boolean changed = preemption.noteState(node);
        return Choice.forEach(
                node.parked(), site -> node.parked().contains(site) ? treat(node, site, changed) : Choice.none());
    }

    private Choice treat(SteppedNode node, String site, boolean stateChanged) {
        ScheduleStep unpark = ScheduleStep.of(StepKind.UNPARK, node.name()).with(site);
        return switch (preemption.decide(unpark, stateChanged)) {
            case KEEP -> Choice.none();
            // Only some queries touch what the parked thread of a state machine is changing.
            case QUERY ->
                Choice.times(QUERIES_BESIDE_PARKED, () -> Choice.of(StepKind.READ, node.name()))
                        .then(this::deliverPromptly);
            case PROVOKE -> provoke(node).then(() -> treatParked(node.name()));
            case RESUME -> Choice.of(unpark);
        };
    }

    /** Prompts a node or a peer a few times, and hands the node what that peer sent last. */
    private Choice provoke(SteppedNode node) {
        StepKind kind = dice.chance(0.4) ? drawKind() : dice.anyOf(PROVOCATIONS);
        SteppedNode source = preemption.drawSource(node, kind);
        provoking = true;
        return Choice.when(kind == StepKind.TIMEOUT, () -> expireLeaderFor(source))
                .then(() -> Choice.repeat(
                        () -> act(kind, source.name()).then(() -> deliverNewest(source, node)), () -> dice.chance(0.4)))
                .thenRun(() -> provoking = false);
    }

    private Choice deliverNewest(SteppedNode source, SteppedNode receiver) {
        return cluster.messages().all().stream()
                .filter(held -> held.message().to().equals(receiver.name())
                        && (source.equals(receiver) || held.message().from().equals(source.name())))
                .reduce((older, newer) -> newer)
                .map(this::deliver)
                .orElse(Choice.none());
    }

    /** Lets a candidate's peers lose their trust in the old leader, as they would in real time. */
    Choice expireLeaderFor(SteppedNode candidate) {
        return Choice.forEach(cluster.running(), peer -> {
            if (peer.equals(candidate) || !network.connects(candidate.name(), peer.name()) || !peer.trustsLeader()) {
                return Choice.none();
            } else if (!peer.leads()) {
                return step(dice.chance(0.1) ? StepKind.TIMEOUT : StepKind.WAIT, peer.name());
            }
            return dice.chance(0.2) ? step(StepKind.TIMEOUT, peer.name()) : Choice.none();
        });
    }

    /** Delivers a message to a node that was passed over, if there is any. */
    Choice deliverLate(Node receiver) {
        return deliverLate(receiver, held -> true);
    }

    private Choice deliverLate(Node receiver, Predicate<Held> eligible) {
        return network.draw(eligible.and(held -> held.message().to().equals(receiver) && network.isLate(held)))
                .map(this::deliver)
                .orElse(Choice.none());
    }

    /** Delivers a message. The outcome is whether it has changed the role, term or commit index of its receiver. */
    Choice deliver(Held held) {
        Node name = held.message().to();
        Optional<SteppedNode> receiver = running(name);
        Optional<SteppedNode.RaftState> before = receiver.map(SteppedNode::state);
        boolean led = receiver.filter(SteppedNode::leads).isPresent();
        int commands = cluster.commandsAt(name);
        return step(outages.deliveryOf(held), name)
                .thenIf(
                        () -> cluster.commandsAt(name) > commands && dice.chance(requestsOnApply),
                        () -> interruptApplying(name))
                .then(() -> {
                    boolean changed = !before.equals(receiver.map(SteppedNode::state));
                    return receiver.map(node -> afterDelivery(node, led, changed))
                            .orElse(Choice.none())
                            .then(() -> Choice.outcome(changed));
                });
    }

    /**
     * A change is a likely moment for a node to crash, for a new leader to get a request before it has committed
     * anything, and for a follower to get a read before it has heard of a commit.
     */
    private Choice afterDelivery(SteppedNode receiver, boolean led, boolean changed) {
        Node name = receiver.name();
        if (changed && dice.chance(crashesOnChange)) {
            return act(dice.chance(0.7) ? StepKind.POWER : StepKind.CRASH, name);
        } else if (!led && receiver.leads() && dice.chance(requestsOnElection)) {
            StepKind kind = weights.draw(dice.random());
            return kind.isRequest() ? act(kind, name) : Choice.none();
        } else if (changed && led && dice.chance(readsOnCommit)) {
            return act(
                    StepKind.READ,
                    dice.anyNode(1, peer -> !peer.name().equals(name)).name());
        }
        return Choice.none();
    }

    /**
     * Reads or snapshots a state machine right after a command, before a later entry can complete or repair its effect.
     */
    private Choice interruptApplying(Node node) {
        return dice.chance(0.4)
                ? step(StepKind.READ, node)
                : step(StepKind.COMPACT, node).thenIf(() -> dice.chance(0.5), () -> step(StepKind.CRASH, node));
    }

    /** Delivers messages in order and without delays, as far as the partition allows. */
    Choice deliverPromptly() {
        return deliverPromptly(held -> true);
    }

    Choice deliverPromptly(Predicate<Held> eligible) {
        return Choice.upTo(
                MAX_PROMPT_DELIVERIES,
                () -> network.deliverable().stream()
                        .filter(eligible)
                        .findFirst()
                        .map(outages::deliveryOf)
                        .map(Choice::of));
    }

    /** Sends a request to a store, and delivers the messages that follow. The outcome is whether it has applied. */
    Choice complete(Node node, StoreRequest request) {
        return Choice.of(ScheduleStep.of(StepKind.REQUEST, node).with(RequestText.format(request)))
                .branch(applied -> deliverPromptly().then(() -> Choice.outcome(applied)));
    }

    /** Sends a node one of the latest writes in a state again, if there is any. */
    Choice retry(SteppedNode node, WriteState state) {
        List<ScheduleStep> retries = cluster.retries().retriesAt(node, state);
        return retries.isEmpty() ? Choice.none() : Choice.of(dice.anyRecent(retries));
    }

    /** Heals the cluster, and also checks the election timers of a system that guarantees them. */
    Choice heal() {
        return Choice.of(
                ScheduleStep.of(StepKind.HEAL).with(cluster.membership().mayOweCampaigns() ? "campaign" : ""));
    }

    /** Sends every running node queries of the application, which show state that is not in its fields. */
    Choice queryAll() {
        return Choice.forEach(
                cluster.running(),
                node -> Choice.repeat(() -> Choice.of(StepKind.READ_LOCAL, node.name()), () -> dice.chance(0.5)));
    }

    private Optional<SteppedNode> running(Node name) {
        return cluster.running().stream()
                .filter(node -> node.name().equals(name))
                .findFirst();
    }
}
