package io.schism.explore.internal.search;

import io.schism.explore.internal.engine.FileSite;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/** The tours of recovery from disks. Single-use. */
final class RecoveryTours extends TourPolicy {
    private static final int CRASH_ROUNDS = 24;

    RecoveryTours(Stepper cluster, RandomGenerator random) {
        super(cluster, random);
    }

    void losePower() throws IOException {
        inAnyOrder(this::catchUp, () -> restartAll(StepKind.POWER), () -> {
            strand(leader());
            settle();
            restartAll(StepKind.POWER);
        });
    }

    void holdSyncs() throws IOException {
        inAnyOrder(() -> holdSyncsOf(follower()), () -> holdSyncsOf(leader()));
    }

    /** Lets entries and a read queue up behind a sync. */
    private void holdSyncsOf(Node node) throws IOException {
        apply(StepKind.HOLD_SYNC, node);
        burst();
        apply(StepKind.READ, node);
        flow();
        apply(StepKind.SYNC, node);
        flow();
        write();
    }

    void tearWrites() throws IOException {
        for (PowerCut.Kind kind : List.of(PowerCut.Kind.TEAR, PowerCut.Kind.ZEROS)) {
            inOrder(() -> tearWrite(new PowerCut(kind, random.nextInt(10, 90))));
        }
    }

    void crashWhileAppending() throws IOException {
        crashAtEachSite(FileSite.Stage.FOLLOWING, () -> {
            write();
            if (chance(0.25)) {
                apply(StepKind.COMPACT, follower());
            }
        });
    }

    void crashWhileInstalling() throws IOException {
        Node follower = follower();
        leaveBehind(follower);
        cluster.apply(ScheduleStep.of(StepKind.HEAL_LINK, leader(), follower));
        crashAtEachSite(FileSite.Stage.REWRITE, () -> {});
    }

    /** Kills a node before the first file operation of each kind, so that every attempt gets one operation further. */
    private void crashAtEachSite(FileSite.Stage stage, Stage load) throws IOException {
        Set<FileSite> visited = ConcurrentHashMap.newKeySet();
        cluster.failWhere(
                site -> site.stage() == stage && visited.add(site) ? Optional.of(StepKind.CRASH_AT) : Optional.empty());
        for (int i = 0; i < CRASH_ROUNDS && isHealthy(); i++) {
            load.run();
            apply(StepKind.TICK, leader());
            flow();
            for (Node node : cluster.stopped()) {
                apply(chance(0.5) ? StepKind.POWER : StepKind.START, node);
            }
        }
        cluster.failWhere(site -> Optional.empty());
        step(StepKind.SETTLE, "");
        inOrder(() -> restartAll(StepKind.POWER));
    }

    private void tearWrite(PowerCut cut) throws IOException {
        Node follower = follower();
        apply(StepKind.HOLD_SYNC, follower);
        apply(StepKind.WRITE_LARGE, leader());
        flow();
        cluster.apply(ScheduleStep.of(StepKind.POWER, follower).with(cut.toString()));
    }
}
