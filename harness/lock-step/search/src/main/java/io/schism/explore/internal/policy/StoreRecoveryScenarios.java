package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/** The scenarios in which a node loses or replaces its state while {@link StandingClients} use it. Single-use. */
final class StoreRecoveryScenarios extends RecoveryScenarios {
    /** The third rotation of the leases is the first that revokes one. */
    private static final int ROTATIONS = 3;

    /** Enough for a snapshot at the lowest threshold. */
    private static final int REPEATS = 4;

    /** Background work, such as a compaction or the catch-up of a watch, does one batch per tick. */
    private static final int BACKGROUND_TICKS = 4;

    /** etcd waits one second for its applied index before it serves a lease request. */
    private static final int TICKS_TO_TIME_OUT = 2;

    private static final List<Integer> TRANSACTION_SIZES = List.of(2, 5, 8, 11);

    private final StandingClients clients;

    StoreRecoveryScenarios(ChoicePlayer player, RandomGenerator random) {
        super(player, random);
        clients = new StandingClients(moves, cluster.store().orElseThrow());
    }

    @Override
    void beforeStage() throws IOException {
        take(clients.rotateLeases(leader()));
    }

    @Override
    void burst() throws IOException {
        for (int i = 0; i < ROTATIONS; i++) {
            take(clients.rotateLeases(leader()));
        }
    }

    /**
     * The first snapshot has all events that the watches have missed. The second lacks some, and arrives during a
     * compaction.
     */
    void installSnapshots() throws IOException {
        inOrder(() -> installAfter(this::burst), () -> {
            replaceSnapshotSender();
            take(clients.compact(leader()));
            installAfter(() -> {
                burst();
                take(clients.compact(leader()));
            });
        });
    }

    private void installAfter(Stage missed) throws IOException {
        Node follower = follower();
        take(clients.watch(follower));
        tickAll();
        leaveBehind(follower, missed);
        take(ScheduleStep.of(StepKind.HEAL_LINK, leader(), follower));
        awaitBackgroundWork();
        take(clients.readCompacted(follower));
        take(clients.rotateLeases(follower));
    }

    /**
     * Restarts a node whose log ends in one kind of entry, because a later write would repair what that entry left out.
     */
    void restartAfterEachRequest() throws IOException {
        burst();
        take(clients.compact(leader()));
        restartAll(StepKind.CRASH);
        awaitBackgroundWork();
        step(StepKind.SETTLE, "");
        take(clients.watch(leader()));
        for (String operation : cluster.maintenance()) {
            step(StepKind.SETTLE, "");
            for (int i = 0; i < REPEATS; i++) {
                take(ScheduleStep.of(StepKind.MAINTAIN, leader()).with(operation));
                flow();
            }
            apply(StepKind.CRASH, leader());
        }
    }

    /** Crashes a node right after writes of various sizes. Each must be atomic, wherever a batch of the store ends. */
    void crashAfterTransactions() throws IOException {
        for (int keys : TRANSACTION_SIZES) {
            crashAfter(() -> take(clients.putAll(leader(), keys)));
            crashAfter(() -> take(clients.deleteAll(leader())));
        }
        crashAfter(this::burst);
    }

    private void crashAfter(Stage requests) throws IOException {
        if (isHealthy()) {
            requests.run();
            apply(StepKind.CRASH, leader());
            step(StepKind.SETTLE, "");
        }
    }

    /** A node that applies nothing for a while must not respond from its old state, even once its wait times out. */
    void applyLate() throws IOException {
        inAnyOrder(
                () -> applyLate(leader(), follower(), false),
                () -> applyLate(leader(), follower(), true),
                () -> applyLate(follower(), leader(), false));
    }

    private void applyLate(Node slow, Node endpoint, boolean timesOut) throws IOException {
        blockStateMachine(slow);
        // Applying this write blocks on the held backend commit, so all later entries queue up behind it.
        write();
        take(clients.rotateLeases(endpoint));
        take(clients.renew());
        take(clients.watch(slow));
        take(StoreTraffic.fullRead(slow, false));
        flow();
        for (int i = 0; timesOut && i < TICKS_TO_TIME_OUT; i++) {
            apply(cluster.longestTick(), leader());
            flow();
        }
        apply(StepKind.SYNC, slow);
        flow();
        take(clients.rotateLeases(endpoint));
        take(clients.renew());
    }

    /**
     * Lets requests queue up behind a commit of the state machine, and kills the node as soon as they have run. The
     * goroutines of a native server cannot be parked, but they mostly take a lock in the order in which they have asked
     * for it. Each maintenance request thus gets between the start of a write and its effect.
     */
    void queueBehindCommits() throws IOException {
        for (String operation : cluster.maintenance()) {
            inOrder(() -> {
                Node slow = leader();
                blockStateMachine(slow);
                take(ScheduleStep.of(StepKind.MAINTAIN, slow).with(operation));
                write();
                apply(StepKind.SYNC, slow);
                apply(dice.chance(0.5) ? StepKind.CRASH : StepKind.POWER, slow);
            });
        }
    }

    void holdLeases() throws IOException {
        for (LeaseHolder.Fault fault : LeaseHolder.Fault.values()) {
            if (isHealthy()) {
                take(new LeaseHolder(moves).holdThrough(fault));
                step(StepKind.SETTLE, "");
            }
        }
    }

    /** Holds a periodic commit of a node's state machine, which a write has made necessary. */
    private void blockStateMachine(Node node) throws IOException {
        write();
        take(ScheduleStep.of(StepKind.HOLD_SYNC, node).with("state"));
        apply(StepKind.TICK, node);
    }

    private void awaitBackgroundWork() throws IOException {
        for (int i = 0; i < BACKGROUND_TICKS; i++) {
            tickAll();
        }
    }

    private void tickAll() throws IOException {
        for (SteppedNode node : cluster.running()) {
            apply(StepKind.TICK, node.name());
            flow();
        }
    }
}
