package io.schism.explore.internal.search;

import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.engine.RetriedWrites.WriteState;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Chooses the steps of one episode at random. Each episode draws its own {@link StepWeights} and rates. No policy
 * describes a particular bug. Not thread-safe.
 */
abstract sealed class Policy permits ApiProgram, SingleSteps, Rounds, ScenarioPolicy, WholeOperations {
    static final List<StepKind> RESTARTS = List.of(StepKind.CRASH, StepKind.POWER, StepKind.RESTART);

    private static final int MAX_LARGE_WRITES = 3;
    private static final int MAX_REDRAWS = 2;
    private static final int MAX_PROMPT_DELIVERIES = 30;

    final Stepper cluster;
    final RandomGenerator random;
    final RandomNetwork network;
    final RandomOutages outages;

    private final StepWeights weights;
    private final RandomPreemption preemption;
    private final double crashesOnChange;
    private final double requestsOnElection;
    private final double readsOnCommit;
    private final double requestsOnApply;
    private final double staleResponses;
    private final double impatience;

    /** Whether writes have call IDs, where the system supports them. */
    private final boolean retriable;

    private final RandomMembership membership;
    private int largeWrites;
    private String maintenance = "";

    Policy(Stepper cluster, RandomGenerator random, Set<ExtraSteps> extras) {
        this.cluster = cluster;
        this.random = random;
        network = new RandomNetwork(cluster.messages(), random);
        weights = new StepWeights(random, cluster.shape().kind());
        crashesOnChange = weights.includes(StepKind.CRASH) ? oneOf(0.01, 0.03, 0.1) : 0;
        requestsOnElection = oneOf(0.1, 0.5);
        readsOnCommit = oneOf(0, 0, 0.5);
        requestsOnApply = cluster.application().isPresent() ? oneOf(0.05, 0.2, 0.4) : 0;
        double smoothChanges = oneOf(0.3, 0.7, 0.9);
        impatience = oneOf(0.1, 0.4, 0.7);
        staleResponses = oneOf(0.1, 0.5, 0.9);
        outages = new RandomOutages(this, cluster, extras);
        preemption = new RandomPreemption(this, cluster, extras);
        retriable = chance(0.6);
        membership = new RandomMembership(this, cluster, smoothChanges);
    }

    /** Applies random steps until the episode has the given length, and then heals the cluster. */
    static void play(Stepper cluster, RandomGenerator random, int length, Set<ExtraSteps> extras, SearchFocus focus)
            throws IOException {
        cluster.application().ifPresent(application -> application.seed(random.nextLong()));
        Policy policy = draw(cluster, random, extras);
        policy.weights.include(focus.steps());
        Optional<StoreTraffic> traffic =
                cluster.store().map(store -> new StoreTraffic(policy, cluster, store, focus.requests()));
        FirstRequests first = new FirstRequests(policy, traffic);
        cluster.transitions().listen(first);
        // Steps that do not apply are not counted, so bound the attempts too.
        for (int i = 0; i < 2 * length && cluster.length() < length && !cluster.ended(); i++) {
            if (traffic.isPresent() && (i == 0 || !(policy instanceof SingleSteps) || policy.chance(0.1))) {
                traffic.get().next(length);
            }
            policy.next();
        }
        cluster.transitions().listen((node, transition) -> {});
        policy.finish(first);
    }

    private static Policy draw(Stepper cluster, RandomGenerator random, Set<ExtraSteps> extras) {
        if (cluster.application().isPresent()) {
            return switch (random.nextInt(6)) {
                case 0 -> new SingleSteps(cluster, random, extras);
                case 1 -> new Rounds(cluster, random, extras);
                default -> new ApplicationOperations(cluster, random, extras);
            };
        }
        return switch (random.nextInt(4)) {
            case 0 -> new SingleSteps(cluster, random, extras);
            case 1 -> new WholeOperations(cluster, random, extras);
            default -> new Rounds(cluster, random, extras);
        };
    }

    /** A check can repair what the next would find, and takes time, so an episode has only some of them. */
    private void finish(FirstRequests first) throws IOException {
        if (cluster.store().isPresent() || chance(0.5)) {
            settle();
        }
        if (chance(0.25)) {
            if (chance(0.3)) {
                cluster.apply(ScheduleStep.of(StepKind.HEAL));
            }
            restartAll();
        }
        first.serve();
        if (cluster.membership().owesAdministration() && chance(0.4)) {
            StepKind operation = anyOf(List.of(StepKind.TRANSFER, StepKind.ADD_VOTER, StepKind.ADD_LEARNER));
            cluster.apply(ScheduleStep.of(StepKind.ADMINISTER).with(operation.id()));
        }
        heal();
        if (cluster.application().isPresent()) {
            queryAll();
        }
    }

    /** Heals the cluster, and also checks the election timers of a system that guarantees them. */
    final void heal() throws IOException {
        cluster.apply(ScheduleStep.of(StepKind.HEAL).with(cluster.membership().mayOweCampaigns() ? "campaign" : ""));
    }

    /** Sends every running node queries of the application, which show state that is not in its fields. */
    final void queryAll() throws IOException {
        for (SteppedNode node : cluster.running()) {
            do {
                cluster.apply(ScheduleStep.of(StepKind.READ_LOCAL, node.name()));
            } while (chance(0.5));
        }
    }

    /** Restarts every node before any can help another, and reads before the next write. */
    private void restartAll() throws IOException {
        StepKind kind = anyOf(RESTARTS);
        double snapshots = oneOf(0, 0.5, 1);
        for (SteppedNode node : cluster.running()) {
            if (chance(snapshots)) {
                cluster.apply(ScheduleStep.of(StepKind.COMPACT, node.name()));
            }
            if (cluster.apply(ScheduleStep.of(kind, node.name())).isEmpty()) {
                cluster.apply(ScheduleStep.of(StepKind.CRASH, node.name()));
            }
        }
        settle();
    }

    final void settle() throws IOException {
        cluster.apply(ScheduleStep.of(StepKind.SETTLE));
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

    /** Returns a running node, which is a preferred one with at least the given probability if there is one. */
    final SteppedNode anyNode(double probability, Predicate<SteppedNode> preferred) {
        List<SteppedNode> running = cluster.runningOrAll();
        List<SteppedNode> matching = running.stream().filter(preferred).toList();
        return anyOf(!matching.isEmpty() && chance(probability) ? matching : running);
    }

    /** Replaces the partition: with none, with random links, with a follower that lags, or with a minority. */
    final void repartition() {
        switch (random.nextInt(7)) {
            case 0 -> network.block((from, to) -> false);
            case 1 -> network.block((from, to) -> chance(0.33));
            case 2 -> network.blockAppendsTo(anyNode(1, node -> !node.leads()).name());
            default -> isolateWithAllies(anyNode(0.6, SteppedNode::leads).name());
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
            group.addAll(ClusterShape.nodes(ScheduleStep.MAX_NODES).subList(initial, ScheduleStep.MAX_NODES));
        }
        if (cluster.running().size() > 3 && chance(0.3)) {
            group.add(anyOf(cluster.running()).name());
        }
        network.block((from, to) -> group.contains(from) != group.contains(to));
    }

    /** Returns whether a node reaches a majority whose logs seem not to be ahead of its own. */
    private boolean mayWin(SteppedNode node) {
        return !node.leads() && !node.passive() && reachesMajority(node, peer -> !peer.seemsAheadOf(node));
    }

    /** Returns whether some leader reaches a majority that has not left its term. */
    final boolean hasLeader() {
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
    final boolean hasCandidate() {
        return cluster.running().stream().anyMatch(this::mayWin);
    }

    private boolean reachesMajority(SteppedNode node, Predicate<SteppedNode> supports) {
        long supporters = cluster.running().stream()
                .filter(peer ->
                        peer.equals(node) || (network.connects(node.name(), peer.name()) && supports.test(peer)))
                .count();
        return 2 * supporters > cluster.running().size() + cluster.stopped().size();
    }

    /** Lets a candidate's peers lose their trust in the old leader, as they would in real time. */
    final void expireLeaderFor(SteppedNode candidate) throws IOException {
        for (SteppedNode peer : cluster.running()) {
            if (!peer.equals(candidate) && network.connects(candidate.name(), peer.name()) && peer.trustsLeader()) {
                if (!peer.leads()) {
                    apply(chance(0.1) ? StepKind.TIMEOUT : StepKind.WAIT, peer.name());
                } else if (chance(0.2)) {
                    apply(StepKind.TIMEOUT, peer.name());
                }
            }
        }
    }

    /** Delivers a message to a node that was passed over, if there is any. */
    final void deliverLate(Node receiver) throws IOException {
        deliverAny(held -> held.message().to().equals(receiver) && network.isLate(held));
    }

    private void deliverAny(Predicate<Held> eligible) throws IOException {
        Optional<Held> drawn = network.draw(eligible);
        if (drawn.isPresent()) {
            var _ = deliver(drawn.get());
        }
    }

    /**
     * Delivers a message, and returns whether it changed the role, term or commit index of its receiver. Such a moment
     * is a likely one for the receiver to crash, for a new leader to get a request before it has committed anything,
     * and for a follower to get a read before it has heard of a commit.
     */
    final boolean deliver(Held held) throws IOException {
        Node name = held.message().to();
        Optional<SteppedNode> receiver = cluster.running().stream()
                .filter(node -> node.name().equals(name))
                .findFirst();
        Optional<SteppedNode.RaftState> before = receiver.map(SteppedNode::state);
        boolean led = receiver.filter(SteppedNode::leads).isPresent();
        int commands = commandsAt(name);
        apply(outages.deliveryOf(held), name);
        if (commandsAt(name) > commands && chance(requestsOnApply)) {
            interruptApplying(name);
        }
        boolean changed = !before.equals(receiver.map(SteppedNode::state));
        if (changed && chance(crashesOnChange)) {
            act(chance(0.7) ? StepKind.POWER : StepKind.CRASH, name);
        } else if (!led && receiver.filter(SteppedNode::leads).isPresent() && chance(requestsOnElection)) {
            StepKind kind = weights.draw(random);
            if (kind.isRequest()) {
                act(kind, name);
            }
        } else if (changed && led && chance(readsOnCommit)) {
            act(StepKind.READ, anyNode(1, peer -> !peer.name().equals(name)).name());
        }
        return changed;
    }

    private int commandsAt(Node node) {
        return cluster.application()
                .map(application -> application.commandsAt(node))
                .orElse(0);
    }

    /**
     * Reads or snapshots a state machine right after a command, before a later entry can complete or repair its effect.
     */
    private void interruptApplying(Node node) throws IOException {
        if (chance(0.4)) {
            apply(StepKind.READ, node);
            return;
        }
        apply(StepKind.COMPACT, node);
        if (chance(0.5)) {
            apply(StepKind.CRASH, node);
        }
    }

    final void apply(StepKind kind, Node... nodes) throws IOException {
        apply(kind == StepKind.POWER ? outages.powerFailure(nodes[0]) : ScheduleStep.of(kind, nodes), nodes[0]);
    }

    /** If the step makes a node send a request, it may get late responses to earlier ones before any other. */
    private void apply(ScheduleStep step, Node actor) throws IOException {
        List<Held> all = cluster.messages().all();
        long newest = all.isEmpty() ? -1 : all.getLast().id();
        cluster.apply(step);
        preemption.after(actor);
        if (chance(staleResponses)) {
            Set<String> awaited = all.stream()
                    .filter(held -> held.id() > newest)
                    .map(held -> held.message().kind())
                    .filter(kind -> !kind.endsWith("-response"))
                    .map(kind -> kind + "-response")
                    .collect(Collectors.toSet());
            for (boolean more = !awaited.isEmpty(); more; more = chance(0.7)) {
                deliverAny(held -> held.id() <= newest
                        && awaited.contains(held.message().kind())
                        && held.message().to().equals(actor)
                        && network.isLate(held));
            }
        }
    }

    /** Draws a kind of step. Few requests achieve anything without a leader, and few timeouts without a candidate. */
    final StepKind drawKind() {
        if (!hasLeader() && chance(impatience)) {
            return StepKind.TIMEOUT;
        }
        StepKind kind = weights.draw(random);
        for (int i = 0; i < MAX_REDRAWS && kind == StepKind.TIMEOUT && !hasCandidate(); i++) {
            kind = weights.draw(random);
        }
        return kind;
    }

    /** Draws the node for a kind of step. Pauses mostly go to nodes that wait for something, so that they retry. */
    final SteppedNode drawNode(StepKind kind) {
        return switch (kind) {
            case TIMEOUT -> anyNode(0.8, this::mayWin);
            case PAUSE -> anyNode(0.85, cluster::hasOpenRequest);
            case TICK, WAIT, TRANSFER, PROMOTE, PREFER, STEP_DOWN -> anyNode(0.9, SteppedNode::leads);
            case WRITE, WRITE_LARGE, ADD_VOTER, ADD_LEARNER, REMOVE, REPLACE, COMPACT ->
                anyNode(0.75, SteppedNode::leads);
            default -> anyNode(0.25, SteppedNode::leads);
        };
    }

    /** Applies a step at a node, and draws its other nodes. */
    final void act(StepKind kind, Node node) throws IOException {
        switch (kind) {
            case POWER -> apply(cluster.shape().disks() ? kind : StepKind.CRASH, node);
            case WRITE -> apply(newWrite(node), node);
            case WRITE_LARGE -> apply(largeWrites++ < MAX_LARGE_WRITES ? kind : StepKind.WRITE, node);
            case TRANSFER ->
                apply(kind, node, anyNode(1, peer -> !peer.name().equals(node)).name());
            case ADD_VOTER, ADD_LEARNER, REPLACE, REMOVE, PROMOTE, PREFER -> membership.reconfigure(kind, node);
            case MAINTAIN -> maintain(node);
            default -> apply(kind, node);
        }
    }

    final ScheduleStep newWrite(Node node) {
        return retriable ? cluster.retries().newWrite(node) : ScheduleStep.of(StepKind.WRITE, node);
    }

    /** Sends a node one of the latest writes in a state again, if there is any. */
    final void retry(SteppedNode node, WriteState state) throws IOException {
        List<ScheduleStep> retries = cluster.retries().retriesAt(node, state);
        if (!retries.isEmpty()) {
            int age = (int) (2 * random.nextExponential()) % retries.size();
            cluster.apply(retries.get(retries.size() - 1 - age));
        }
    }

    /** Mostly repeats the last operation, so that the log gets stretches with a single kind of entry. */
    private void maintain(Node node) throws IOException {
        if (!cluster.maintenance().isEmpty()) {
            maintenance = maintenance.isEmpty() || chance(0.15) ? anyOf(cluster.maintenance()) : maintenance;
            apply(ScheduleStep.of(StepKind.MAINTAIN, node).with(maintenance), node);
        }
    }

    /** Delivers messages in order and without delays, as far as the partition allows. */
    final void deliverPromptly(Predicate<Held> eligible) throws IOException {
        for (int i = 0; i < MAX_PROMPT_DELIVERIES; i++) {
            Optional<Held> next =
                    network.deliverable().stream().filter(eligible).findFirst();
            if (next.isEmpty()) {
                return;
            }
            cluster.apply(outages.deliveryOf(next.get()));
        }
    }

    /** Sometimes starts a new member, or ends the hold of a sync with a crash or without. */
    final void followUp(double probability) throws IOException {
        outages.next(probability);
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
}
