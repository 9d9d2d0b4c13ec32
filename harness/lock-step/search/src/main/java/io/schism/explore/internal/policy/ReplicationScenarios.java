package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.WriteState;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** The scenarios that test replication and leadership. Single-use. */
final class ReplicationScenarios extends ScenarioSteps {
    private static final int LONG_LOG = 240;
    private static final int LAGGING_ROUNDS = 3;

    ReplicationScenarios(ChoicePlayer player, RandomGenerator random) {
        super(player, random);
    }

    void replicate() throws IOException {
        inAnyOrder(
                this::resendPipeline,
                this::catchUpFromLog,
                this::breakConnections,
                this::retryAfterFailover,
                this::catchUp,
                () -> restartAll(StepKind.RESTART));
    }

    void changeLeaders(boolean forwardsWrites) throws IOException {
        inAnyOrder(
                () -> administer(StepKind.TRANSFER),
                () -> step(StepKind.CHECK_FAILOVER, ""),
                () -> step(StepKind.CHECK_ELECTION, ""),
                this::stepDownUnderLoad,
                this::rejoinByHeartbeat,
                this::campaignAlone,
                () -> step(StepKind.CHECK_STABILITY, ""));
        if (forwardsWrites) {
            inOrder(this::forwardToFormerLeader);
        }
        prefer(follower());
    }

    /** A snapshot replaces a diverged log that ends before it, and one that extends beyond it. */
    void replaceDivergedLog() throws IOException {
        inAnyOrder(
                () -> rejoinBySnapshot(1, this::burst), () -> rejoinBySnapshot(Stepper.MAX_OPEN_REQUESTS, this::write));
        inOrder(() -> restartAll(StepKind.CRASH));
    }

    /**
     * Builds a log of hundreds of entries while a follower is down. Its indexes then exceed whatever else a node
     * counts, and without frequent snapshots, catching up and replaying take several batches.
     */
    void growLog() throws IOException {
        Node lagging = follower();
        inOrder(() -> {
            apply(StepKind.STOP, lagging);
            for (int i = 1; i <= LONG_LOG && isHealthy(); i++) {
                apply(StepKind.WRITE, leader());
                if (i % BURST_OF_WRITES == 0) {
                    flow();
                }
            }
        });
        inAnyOrder(() -> transferTo(lagging), () -> restartAll(StepKind.CRASH));
    }

    /**
     * Keeps reads waiting at a follower that lacks acknowledged writes, through each event that could release them. At
     * a current replica, a read that is released too early still returns the right result.
     */
    void readWhileLagging() throws IOException {
        inAnyOrder(
                () -> readWhileLagging(false, false),
                () -> readWhileLagging(false, true),
                () -> readWhileLagging(true, false),
                () -> readWhileLagging(true, true));
    }

    private void readWhileLagging(boolean changesLeader, boolean confirmsReads) throws IOException {
        Node lagging = follower();
        Predicate<Held> isAppend = held ->
                held.message().to().equals(lagging) && held.message().kind().equals("append");
        network.blockAppendsTo(lagging);
        if (changesLeader) {
            apply(StepKind.TRANSFER, leader(), otherFollower(lagging));
            flow();
        }
        for (int i = 0; i < LAGGING_ROUNDS && isHealthy(); i++) {
            write();
            write();
            apply(StepKind.READ, lagging);
            exchangeHeartbeats(lagging, confirmsReads);
            Optional<Held> oldest =
                    cluster.messages().all().stream().filter(isAppend).findFirst();
            if (oldest.isPresent()) {
                take(cluster.messages().stepFor(oldest.get()));
            }
            apply(StepKind.READ, lagging);
            exchangeHeartbeats(lagging, confirmsReads);
        }
        network.isolate(Set.of());
    }

    /** Lets a follower's timers run, and has it learn the commit index of the entries that it has acknowledged. */
    private void exchangeHeartbeats(Node follower, boolean confirmsReads) throws IOException {
        for (Node node : List.of(follower, leader())) {
            apply(StepKind.TICK, node);
            if (!confirmsReads) {
                dropAll("read-index");
            }
            flow();
        }
    }

    private void rejoinBySnapshot(int uncommitted, Stage missed) throws IOException {
        Node former = leader();
        Optional<Node> successor = depose(former, uncommitted);
        if (successor.isPresent()) {
            take(ScheduleStep.of(StepKind.CUT, successor.get(), former));
            missed.run();
            apply(StepKind.COMPACT, successor.get());
        }
        network.isolate(Set.of());
        step(StepKind.SETTLE, "");
        // Only a conflicting entry is sure to remove the entries that follow a snapshot.
        write();
    }

    /** Loses the responses to several appends, which the leader then sends again in other batches. */
    private void resendPipeline() throws IOException {
        Node leader = leader();
        for (int i = 0; i < BURST_OF_WRITES; i++) {
            apply(i == BURST_OF_WRITES / 2 ? StepKind.WRITE_LARGE : StepKind.WRITE, leader);
        }
        take(moves.deliverPromptly(held -> held.message().from().equals(leader)));
        breakAll();
        write();
    }

    /** Ends a term while requests are in each of their phases. All of them still need a response. */
    private void stepDownUnderLoad() throws IOException {
        Node leader = leader();
        apply(StepKind.WRITE, leader);
        take(moves.deliverPromptly(held -> held.message().from().equals(leader)));
        apply(StepKind.WRITE, leader);
        apply(StepKind.STEP_DOWN, leader);
    }

    /** Forwarded writes reach a member that knows no leader. They must not block the messages that end this state. */
    private void forwardToFormerLeader() throws IOException {
        Node former = leader();
        Node follower = follower();
        apply(StepKind.WRITE, follower);
        apply(StepKind.WRITE, otherFollower(follower));
        apply(StepKind.CRASH, former);
        flow();
    }

    private void campaignAlone() throws IOException {
        SteppedNode candidate = dice.anyNode(1, node -> !node.leads());
        network.isolate(Set.of(candidate.name()));
        campaign(candidate, leader());
        network.isolate(Set.of());
    }

    /** Has a former leader with a diverged log hear from its successor while no other follower does. */
    private void rejoinByHeartbeat() throws IOException {
        Node former = leader();
        Optional<Node> elected = strand(former);
        if (elected.isEmpty()) {
            return;
        }
        Node successor = elected.get();
        // Discard the waiting appends, so that a heartbeat arrives first.
        take(ScheduleStep.of(StepKind.CUT, successor, former));
        take(ScheduleStep.of(StepKind.HEAL_LINK, successor, former));
        network.isolate(Set.of(former, successor));
        apply(StepKind.WRITE, successor);
        apply(StepKind.TICK, successor);
        take(moves.deliverPromptly(held -> !held.message().kind().equals("append")));
        flow();
        network.isolate(Set.of());
    }

    /** Lets a follower miss entries of two terms. With the lowest snapshot thresholds, it gets a snapshot instead. */
    private void catchUpFromLog() throws IOException {
        Node lagging = follower();
        Node former = leader();
        apply(StepKind.STOP, lagging);
        write();
        write();
        apply(StepKind.TRANSFER, former, follower());
        flow();
        write();
        write();
        apply(StepKind.START, lagging);
    }

    private void breakConnections() throws IOException {
        take(moves.newWrite(leader()));
        breakAll();
        write();
    }

    /** Breaks each busy connection in the middle of a message. */
    private void breakAll() throws IOException {
        for (ScheduleStep delivery :
                network.deliverable().stream().map(cluster.messages()::stepFor).toList()) {
            take(delivery.as(StepKind.BREAK));
        }
    }

    /** Leaves a write without its response, and has the next leader serve its retry. */
    private void retryAfterFailover() throws IOException {
        Node former = leader();
        take(cluster.retries().newWrite(former));
        take(moves.retry(dice.anyNode(1, SteppedNode::leads), WriteState.PENDING));
        take(moves.deliverPromptly(held -> !held.message().to().equals(former)));
        apply(StepKind.CRASH, former);
        step(StepKind.SETTLE, "");
        serve(leader());
    }

    private void prefer(Node voter) throws IOException {
        if (take(ScheduleStep.of(StepKind.PREFER, leader(), voter))) {
            flowUnderLoad();
            step(StepKind.CHECK_STABILITY, "");
            step(StepKind.CHECK_FAILOVER, "");
            step(StepKind.CHECK_STABILITY, "");
            apply(StepKind.PREFER, leader(), voter);
            flow();
        }
    }

    /** Sends a write to the receiver of each message, so that clients meet the intermediate states of an operation. */
    private void flowUnderLoad() throws IOException {
        for (int i = 0; i < BURST_OF_WRITES && !network.deliverable().isEmpty(); i++) {
            Held next = network.deliverable().get(0);
            take(cluster.messages().stepFor(next));
            apply(StepKind.WRITE, next.message().to());
        }
        flow();
    }
}
