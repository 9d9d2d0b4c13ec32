package io.schism.explore.internal.search;

import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.WatchOptions;
import io.schism.explore.internal.engine.HeldMessages.Held;
import io.schism.explore.internal.engine.RetriedWrites.WriteState;
import io.schism.explore.internal.engine.SteppedNode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.RequestText;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.nemesis.control.Node;
import io.schism.workloads.spi.RequestSource.Family;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Takes a healthy cluster through every operation once, in a random order, and settles in between. The other policies
 * leave out most features and interrupt the rest, so they need many episodes to use each. The cluster decides what a
 * tour covers: the store, recovery from disks, or else administration. Single-use.
 */
final class Tour extends Policy {
    /** A single voter needs no messages, so it serves about ten times as many requests in the same time. */
    private static final int BURST_ALONE = 80;

    private static final int BURST_REPLICATED = 12;
    private static final int BURST_OF_WRITES = 6;

    /** More than the 128 responses that etcd buffers for a stream, so that one write leaves some watches behind. */
    private static final int CROWD = 140;

    private final List<Stage> stages = new ArrayList<>();
    private final Optional<StoreTraffic> traffic;

    /** Applies some steps. */
    interface Stage {
        void run() throws IOException;
    }

    Tour(Stepper cluster, RandomGenerator random) {
        super(cluster, random, Set.of());
        traffic = cluster.store().map(store -> new StoreTraffic(this, cluster, store, Set.of()));
        if (traffic.isPresent()) {
            planStore();
        } else if (cluster.shape().disks()) {
            planRecovery();
        } else {
            planAdministration();
        }
    }

    private void planStore() {
        stages.add(() -> restartAll(StepKind.CRASH));
        if (cluster.shape().voters() == 1) {
            stages.add(this::interruptCompaction);
            stages.add(() -> restartAll(StepKind.RESTART));
            stages.add(this::maintainAll);
            stages.add(() -> step(StepKind.HEAL, ""));
            stages.add(this::burst);
        } else {
            stages.add(this::catchUp);
            stages.add(() -> new LeaseHolder(this).run());
            stages.add(() -> step(StepKind.CHECK_FAILOVER, ""));
        }
    }

    private void planRecovery() {
        stages.add(this::catchUp);
        stages.add(() -> restartAll(StepKind.POWER));
        stages.add(() -> {
            overwriteLog();
            restartAll(StepKind.POWER);
        });
    }

    private void planAdministration() {
        stages.add(this::completeRunbooks);
        if (cluster.membership().owesAdministration()) {
            for (StepKind operation : List.of(StepKind.TRANSFER, StepKind.ADD_LEARNER)) {
                stages.add(() -> step(StepKind.ADMINISTER, operation.id()));
            }
        }
        stages.add(() -> step(StepKind.CHECK_FAILOVER, ""));
        stages.add(() -> step(StepKind.CHECK_STABILITY, ""));
        stages.add(() -> restartAll(StepKind.RESTART));
        stages.add(this::retryAfterFailover);
        stages.add(this::breakConnections);
        stages.add(this::catchUp);
    }

    /**
     * Applies all stages, and heals the cluster.
     *
     * @param checkLogs runs at the end, and also before the last stage, in which an old bug may end the episode
     */
    void run(Stage checkLogs) throws IOException {
        if (traffic.isPresent()) {
            // Hashes can be verified only until the first compaction.
            fillStore();
            step(StepKind.SETTLE, "");
        }
        while (!stages.isEmpty() && isHealthy()) {
            next();
        }
        if (isHealthy()) {
            checkLogs.run();
            runLastStage();
        }
        cluster.apply(ScheduleStep.of(StepKind.HEAL).with(cluster.membership().mayOweCampaigns() ? "campaign" : ""));
        checkLogs.run();
    }

    /** Once a cluster fails to settle, each further stage would use up its steps, and only the heal can decide. */
    private boolean isHealthy() {
        return !cluster.ended() && !cluster.failedToSettle();
    }

    private void runLastStage() throws IOException {
        // These come last: some servers refuse to start with a torn log, many watches slow down every write, and
        // the rules of Raft cannot be checked once a single voter is left.
        if (cluster.shape().disks()) {
            for (PowerCut.Kind kind : List.of(PowerCut.Kind.TEAR, PowerCut.Kind.ZEROS)) {
                tearWrite(new PowerCut(kind, random.nextInt(10, 90)));
            }
        } else if (cluster.shape().voters() == 1) {
            crowdWatchStream();
        } else if (traffic.isEmpty()) {
            prefer(follower());
            if (cluster.membership().owesAdministration()) {
                shrinkAndGrow();
            }
        }
    }

    private void prefer(Node voter) throws IOException {
        if (cluster.apply(ScheduleStep.of(StepKind.PREFER, leader(), voter)).isPresent()) {
            flowUnderLoad();
            step(StepKind.CHECK_STABILITY, "");
            step(StepKind.CHECK_FAILOVER, "");
            step(StepKind.CHECK_STABILITY, "");
            apply(StepKind.PREFER, leader(), voter);
            flow();
        }
    }

    /** Elections, reads and membership changes all have a special case for a single voter. */
    private void shrinkAndGrow() throws IOException {
        step(StepKind.ADMINISTER, StepKind.ADD_VOTER.id());
        for (int voters = cluster.shape().voters(); voters > 1; voters--) {
            step(StepKind.ADMINISTER, StepKind.REMOVE.id());
        }
        Node last = anyOf(cluster.membership().stayingVoters()).name();
        apply(StepKind.STEP_DOWN, last);
        cluster.apply(ScheduleStep.of(StepKind.SERVE, last));
        step(StepKind.ADMINISTER, StepKind.ADD_VOTER.id());
    }

    @Override
    void next() throws IOException {
        if (traffic.isPresent()) {
            burst();
        } else {
            write();
        }
        stages.remove(random.nextInt(stages.size())).run();
        if (isHealthy()) {
            settle();
        }
    }

    private void completeRunbooks() throws IOException {
        List<String> runbooks = new ArrayList<>(cluster.runbooks());
        while (!runbooks.isEmpty()) {
            step(StepKind.RUNBOOK, runbooks.remove(random.nextInt(runbooks.size())));
        }
    }

    private void burst() throws IOException {
        int requests = cluster.shape().voters() == 1 ? BURST_ALONE : BURST_REPLICATED;
        for (int i = 0; i < (traffic.isPresent() ? requests : BURST_OF_WRITES) && !cluster.ended(); i++) {
            if (traffic.isPresent()) {
                traffic.get().sendAny(anyNode(0.6, SteppedNode::leads).name());
                flow();
            } else {
                write();
            }
        }
    }

    private void fillStore() throws IOException {
        for (int i = 0; i < 2 * BURST_REPLICATED; i++) {
            traffic.orElseThrow().send(leader(), Family.WRITE);
            flow();
        }
    }

    private void crowdWatchStream() throws IOException {
        String watch = RequestText.format(new Changes(0, new WatchOptions(KeyRange.prefix("k"), false, 0)));
        for (int i = 0; i < CROWD; i++) {
            cluster.apply(ScheduleStep.of(StepKind.REQUEST, leader()).with(watch));
        }
        for (int i = 0; i < BURST_OF_WRITES; i++) {
            traffic.orElseThrow().write(leader());
            apply(anyOf(List.of(StepKind.CANCEL, StepKind.PROGRESS, StepKind.TICK)), leader());
        }
    }

    private void interruptCompaction() throws IOException {
        fillStore();
        traffic.orElseThrow().send(leader(), Family.COMPACTION);
        restartAll(StepKind.CRASH);
    }

    private void write() throws IOException {
        cluster.apply(newWrite(leader()));
        flow();
    }

    /** Lets a follower miss entries that the leader compacts, and restarts it from the snapshot that it then gets. */
    private void catchUp() throws IOException {
        Node follower = follower();
        cluster.apply(ScheduleStep.of(StepKind.CUT, leader(), follower));
        burst();
        burst();
        apply(StepKind.COMPACT, leader());
        cluster.apply(ScheduleStep.of(StepKind.SERVE, follower));
        step(StepKind.SETTLE, "");
        act(StepKind.POWER, follower);
    }

    /** Leaves a leader with uncommitted entries in several files, has its successor replace them, and reinstates it. */
    private void overwriteLog() throws IOException {
        Node former = leader();
        SteppedNode successor = anyNode(1, node -> !node.name().equals(former));
        network.isolate(Set.of(former));
        cluster.apply(cluster.retries().newWrite(former));
        burst();
        expireLeaderFor(successor);
        apply(StepKind.TIMEOUT, successor.name());
        flow();
        apply(StepKind.WRITE, successor.name());
        flow();
        network.isolate(Set.of());
        settle();
        apply(StepKind.TRANSFER, leader(), former);
        flow();
        cluster.apply(ScheduleStep.of(StepKind.SERVE, former));
    }

    /** Breaks the connection to each follower in the middle of a message. */
    private void breakConnections() throws IOException {
        cluster.apply(newWrite(leader()));
        for (ScheduleStep delivery :
                network.deliverable().stream().map(cluster.messages()::stepFor).toList()) {
            cluster.apply(new ScheduleStep(StepKind.BREAK, delivery.nodes(), delivery.argument(), 0));
        }
    }

    private void tearWrite(PowerCut cut) throws IOException {
        Node follower = follower();
        apply(StepKind.HOLD_SYNC, follower);
        apply(StepKind.WRITE_LARGE, leader());
        flow();
        cluster.apply(ScheduleStep.of(StepKind.POWER, follower).with(cut.toString()));
        step(StepKind.SETTLE, "");
    }

    /** Leaves a write without its response, and has the next leader serve its retry. */
    private void retryAfterFailover() throws IOException {
        Node former = leader();
        cluster.apply(cluster.retries().newWrite(former));
        retry(anyNode(1, SteppedNode::leads), WriteState.PENDING);
        deliverPromptly(held -> !held.message().to().equals(former));
        apply(StepKind.CRASH, former);
        step(StepKind.SETTLE, "");
        cluster.apply(ScheduleStep.of(StepKind.SERVE, leader()));
    }

    private void maintainAll() throws IOException {
        for (String operation : cluster.maintenance()) {
            cluster.apply(ScheduleStep.of(StepKind.MAINTAIN, leader()).with(operation));
        }
    }

    private void restartAll(StepKind kind) throws IOException {
        for (SteppedNode node : cluster.running()) {
            apply(kind, node.name());
        }
    }

    private void step(StepKind kind, String argument) throws IOException {
        if (isHealthy()) {
            cluster.apply(ScheduleStep.of(kind).with(argument));
        }
    }

    private void flow() throws IOException {
        deliverPromptly(held -> true);
    }

    /** Sends a write to the receiver of each message, so that clients meet the intermediate states of an operation. */
    private void flowUnderLoad() throws IOException {
        for (int i = 0; i < BURST_OF_WRITES && !network.deliverable().isEmpty(); i++) {
            Held next = network.deliverable().get(0);
            cluster.apply(cluster.messages().stepFor(next));
            apply(StepKind.WRITE, next.message().to());
        }
        flow();
    }

    private Node leader() {
        return anyNode(1, SteppedNode::leads).name();
    }

    private Node follower() {
        return anyNode(
                        1,
                        node -> !node.leads()
                                && cluster.membership().stayingVoters().contains(node))
                .name();
    }
}
