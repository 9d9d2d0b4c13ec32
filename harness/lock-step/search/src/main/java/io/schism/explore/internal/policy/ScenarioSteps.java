package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The steps that all scenarios share. Subclasses have one method per scenario. Single-use. */
abstract class ScenarioSteps extends SequentialScript {
    static final int BURST_OF_WRITES = 6;

    private static final int MAX_FLOW = 60;

    /** The read of each of two followers may need one. */
    private static final int MAX_NEW_HEARTBEATS = 2;

    private static final int MAX_CAMPAIGNS = 4;
    private static final int TICKS_TO_JOIN = 3;

    /** etcd rejects membership changes for 5 s after it connects, and its longest tick takes 1 s. */
    private static final int TICKS_TO_TRUST_PEERS = 6;

    private static final double DISRUPTION_RATE = 0.4;

    final RandomNetwork network = moves.network;

    private final List<Stage> stages = new ArrayList<>();
    private boolean disruptions;

    /** Applies some steps. */
    interface Stage {
        void run() throws IOException;
    }

    ScenarioSteps(ChoicePlayer player, RandomGenerator random) {
        super(player, random);
    }

    /** Takes a step, and what follows it at the first of its nodes. */
    final void apply(StepKind kind, Node... nodes) throws IOException {
        take(moves.step(kind, nodes));
    }

    /** Runs stages in a random order, each after some requests, and settles after each. */
    final void inAnyOrder(Stage... unordered) throws IOException {
        stages.addAll(List.of(unordered));
        while (!stages.isEmpty() && isHealthy()) {
            nextStage();
        }
    }

    /** Like {@link #inAnyOrder}, in the given order. */
    final void inOrder(Stage... ordered) throws IOException {
        for (Stage stage : ordered) {
            inAnyOrder(stage);
        }
    }

    private void nextStage() throws IOException {
        beforeStage();
        stages.remove(dice.random().nextInt(stages.size())).run();
        if (isHealthy()) {
            settle();
        }
        if (disruptions && isHealthy() && dice.chance(DISRUPTION_RATE)) {
            disruption();
        }
    }

    /**
     * Adds a random restart, snapshot or change of leader after some stages, because many bugs depend on how a node
     * acquired its state. In half of such episodes, power failures also undo unsynced changes to directories.
     */
    final void allowDisruptions() {
        disruptions = true;
        if (dice.chance(0.5)) {
            moves.outages.undoDirectoryChanges();
        }
    }

    private void disruption() throws IOException {
        List<Stage> choices = new ArrayList<>(List.of(
                () -> take(moves.act(
                        dice.anyOf(Moves.RESTARTS),
                        dice.anyOf(cluster.runningOrAll()).name())),
                () -> restartAll(StepKind.CRASH)));
        if (cluster.membership().stayingVoters().size() > 2) {
            choices.add(() -> leaveBehind(dice.anyNode(1, node -> !node.leads()).name()));
            choices.add(() -> transferTo(follower()));
        }
        dice.anyOf(choices).run();
        if (isHealthy()) {
            settle();
        }
    }

    void beforeStage() throws IOException {
        write();
    }

    void burst() throws IOException {
        for (int i = 0; i < BURST_OF_WRITES && isHealthy(); i++) {
            write();
        }
    }

    /** Lets a follower miss entries that the leader then compacts. Their link stays cut. */
    final void leaveBehind(Node follower) throws IOException {
        leaveBehind(follower, () -> {
            burst();
            burst();
        });
    }

    /** Like {@link #leaveBehind(Node)}, with the entries of the given steps. */
    final void leaveBehind(Node follower, Stage missed) throws IOException {
        take(ScheduleStep.of(StepKind.CUT, leader(), follower));
        missed.run();
        apply(StepKind.COMPACT, leader());
    }

    /** Has a follower install a snapshot, and restarts it from that. */
    final void catchUp() throws IOException {
        Node follower = follower();
        leaveBehind(follower);
        serve(follower);
        step(StepKind.SETTLE, "");
        take(moves.act(StepKind.POWER, follower));
    }

    /**
     * Leaves the leader with uncommitted entries in several files, which its successor is about to replace.
     *
     * @return the successor, if one was elected
     */
    final Optional<Node> strand(Node leader) throws IOException {
        Optional<Node> successor = depose(leader, BURST_OF_WRITES);
        network.isolate(Set.of());
        return successor;
    }

    /** Like {@link #strand}, with any number of entries. The former leader stays isolated. */
    final Optional<Node> depose(Node leader, int entries) throws IOException {
        SteppedNode candidate = dice.anyNode(
                1,
                node -> !node.name().equals(leader)
                        && cluster.membership().stayingVoters().contains(node));
        network.isolate(Set.of(leader));
        for (int i = 0; i < entries; i++) {
            apply(StepKind.WRITE, leader);
        }
        Optional<Node> successor = campaign(candidate, leader);
        // The former leader must not serve this read from its stale state, not even when it steps down.
        apply(StepKind.READ, leader);
        return successor;
    }

    /** Lets a node campaign within the current partition until a leader has a successor, which then gets a write. */
    final Optional<Node> campaign(SteppedNode candidate, Node leader) throws IOException {
        take(moves.expireLeaderFor(candidate));
        for (int i = 0; i < MAX_CAMPAIGNS; i++) {
            apply(StepKind.TIMEOUT, candidate.name());
            flow();
            for (SteppedNode node : cluster.running()) {
                if (node.leads() && !node.name().equals(leader)) {
                    apply(StepKind.WRITE, node.name());
                    flow();
                    return Optional.of(node.name());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Lets time pass for the leader, which may reject membership changes until its connections are some seconds old.
     */
    final void ageConnections() throws IOException {
        for (int i = 0; i < TICKS_TO_TRUST_PEERS && isHealthy(); i++) {
            apply(cluster.longestTick(), leader());
            flow();
        }
    }

    final void addAndJoin(Node leader, Node newcomer) throws IOException {
        apply(StepKind.ADD_VOTER, leader, newcomer);
        flow();
        apply(StepKind.JOIN, newcomer);
        for (int i = 0; i < TICKS_TO_JOIN; i++) {
            apply(StepKind.TICK, leader);
            flow();
        }
    }

    final void transferTo(Node voter) throws IOException {
        apply(StepKind.TRANSFER, leader(), voter);
        flow();
        serve(voter);
    }

    /** Requires an operation to succeed. Does nothing unless the system guarantees that. */
    final void administer(StepKind operation) throws IOException {
        if (cluster.membership().owesAdministration()) {
            step(StepKind.ADMINISTER, operation.id());
        }
    }

    final void maintainAll(Node node) throws IOException {
        for (String operation : cluster.maintenance()) {
            take(ScheduleStep.of(StepKind.MAINTAIN, node).with(operation));
        }
    }

    final void serve(Node voter) throws IOException {
        if (isHealthy()) {
            take(ScheduleStep.of(StepKind.SERVE, voter));
        }
    }

    /** Once a cluster fails to settle, each further stage would use up its steps, and only the heal can decide. */
    final boolean isHealthy() {
        return !cluster.ended() && !cluster.failedToSettle();
    }

    final void write() throws IOException {
        take(moves.newWrite(leader()));
        flow();
    }

    final void restartAll(StepKind kind) throws IOException {
        for (SteppedNode node : cluster.running()) {
            apply(kind, node.name());
        }
    }

    final void step(StepKind kind, String argument) throws IOException {
        if (isHealthy()) {
            take(ScheduleStep.of(kind).with(argument));
        }
    }

    /**
     * Delivers messages in order. A leader may respond to each heartbeat response with a heartbeat until its timer
     * fires, so this drops the new heartbeats on a link after the first few.
     */
    final void flow() throws IOException {
        long waiting = cluster.messages().sent();
        Map<List<Node>, Integer> heartbeats = new HashMap<>();
        take(Choice.upTo(
                MAX_FLOW,
                () -> network.deliverable().stream().findFirst().map(next -> {
                    ScheduleStep delivery = cluster.messages().stepFor(next);
                    boolean echo = next.id() >= waiting
                            && next.message().kind().equals("heartbeat")
                            && heartbeats.merge(delivery.nodes(), 1, Integer::sum) > MAX_NEW_HEARTBEATS;
                    return Choice.of(echo ? delivery.as(StepKind.DROP) : moves.outages.deliveryOf(next));
                })));
    }

    /** Drops the waiting requests of one kind, and their responses. */
    final void dropAll(String kind) throws IOException {
        for (Held held : List.copyOf(cluster.messages().all())) {
            if (held.message().kind().startsWith(kind)) {
                take(cluster.messages().stepFor(held).as(StepKind.DROP));
            }
        }
    }

    final Node leader() {
        return SteppedNode.leaderAmong(cluster.running())
                .orElseGet(() -> dice.anyOf(cluster.runningOrAll()))
                .name();
    }

    final Node follower() {
        return dice.anyNode(
                        1,
                        node -> !node.leads()
                                && cluster.membership().stayingVoters().contains(node))
                .name();
    }

    final Node otherFollower(Node excluded) {
        return dice.anyNode(1, node -> !node.leads() && !node.name().equals(excluded))
                .name();
    }
}
