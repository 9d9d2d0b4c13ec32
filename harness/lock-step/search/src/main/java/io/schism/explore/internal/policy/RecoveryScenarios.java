package io.schism.explore.internal.policy;

import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.workspace.FileSite;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.event.PathPattern;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The scenarios that test slow disks, disk faults and recovery. Single-use. */
class RecoveryScenarios extends ScenarioSteps {
    private static final int MAX_ROUNDS = 24;
    private static final int MAX_IDLE_ROUNDS = 8;
    private static final int QUEUED_WRITES = 4;
    private static final int TICKS_BEHIND_SYNC = 3;
    private static final int MAX_PASSES = 3;
    private static final int MAX_STARTS = 80;

    /** No restart gets this far, so it only reveals the reads. */
    private static final String UNREACHED_READ = "read skip=9999";

    /**
     * Injects a crash or an I/O error at the first file operation of each kind, so that the next attempt gets further.
     */
    private final class FaultPoints {
        private final StepKind fault;
        private final Predicate<FileSite> eligible;
        private final UnaryOperator<FileSite> kindOf;
        private final Set<FileSite> visited = ConcurrentHashMap.newKeySet();

        FaultPoints(StepKind fault, Predicate<FileSite> eligible, UnaryOperator<FileSite> kindOf) {
            this.fault = fault;
            this.eligible = eligible;
            this.kindOf = kindOf;
        }

        /** Runs some steps, and returns whether they have met a fault. */
        boolean meet(Stage steps) throws IOException {
            int known = visited.size();
            take(new Choice.FailWhere(site ->
                    eligible.test(site) && visited.add(kindOf.apply(site)) ? Optional.of(fault) : Optional.empty()));
            steps.run();
            take(new Choice.FailWhere(site -> Optional.empty()));
            return visited.size() > known;
        }
    }

    /** Applies some steps that concern one node. */
    private interface Operation {
        void runAt(Node node) throws IOException;
    }

    RecoveryScenarios(ChoicePlayer player, RandomGenerator random) {
        super(player, random);
    }

    void losePower() throws IOException {
        inAnyOrder(this::catchUp, () -> restartAll(StepKind.POWER), () -> {
            strand(leader());
            settle();
            restartAll(StepKind.POWER);
        });
    }

    void losePowerAfterWrite() throws IOException {
        write();
        settle();
        restartAll(StepKind.POWER);
    }

    void holdSyncs() throws IOException {
        inAnyOrder(() -> queueBehindSyncsOf(node -> !node.leads()), () -> queueBehindSyncsOf(SteppedNode::leads));
    }

    /** Lets entries, a heartbeat and a read queue up behind the syncs of some nodes. */
    private void queueBehindSyncsOf(Predicate<SteppedNode> selected) throws IOException {
        List<Node> nodes = holdSyncsOf(selected);
        for (int i = 0; i < QUEUED_WRITES; i++) {
            write();
        }
        apply(StepKind.TICK, leader());
        for (Node node : nodes) {
            apply(StepKind.READ, node);
            flow();
            apply(StepKind.SYNC, node);
        }
        flow();
    }

    /**
     * Runs each operation that changes a log while one member's disk is still busy with earlier entries, so that its
     * log in memory gets far ahead of its files. A restart then shows what those contain.
     */
    void outrunDisks() throws IOException {
        inAnyOrder(
                () -> behindSync(leader(), this::strand),
                () -> behindSync(follower(), this::missBurst),
                () -> behindSync(follower(), this::leaveBehind),
                () -> behindSync(follower(), node -> {
                    burst();
                    apply(StepKind.COMPACT, node);
                }),
                () -> behindSync(follower(), node -> apply(StepKind.TRANSFER, leader(), node)));
        inOrder(() -> restartAll(StepKind.POWER));
    }

    private void behindSync(Node node, Operation operation) throws IOException {
        apply(StepKind.HOLD_SYNC, node);
        write();
        operation.runAt(node);
        for (SteppedNode peer : cluster.running()) {
            take(ScheduleStep.of(StepKind.HEAL_LINK, peer.name(), node));
        }
        for (int i = 0; i < TICKS_BEHIND_SYNC && isHealthy(); i++) {
            apply(StepKind.TICK, leader());
            flow();
        }
        apply(StepKind.SYNC, node);
        flow();
    }

    /** Lets a follower miss entries, which it then gets in one batch. Its link from the leader stays cut. */
    private void missBurst(Node follower) throws IOException {
        take(ScheduleStep.of(StepKind.CUT, leader(), follower));
        for (int i = 0; i < QUEUED_WRITES; i++) {
            write();
        }
    }

    private List<Node> holdSyncsOf(Predicate<SteppedNode> selected) throws IOException {
        List<Node> nodes = cluster.running().stream()
                .filter(selected)
                .map(SteppedNode::name)
                .toList();
        for (Node node : nodes) {
            apply(StepKind.HOLD_SYNC, node);
        }
        return nodes;
    }

    /** Tears a large write near its end on one follower, and anywhere on the others. */
    void tearWrites() throws IOException {
        inOrder(() -> {
            List<Node> followers = holdSyncsOf(node -> !node.leads());
            apply(StepKind.WRITE_LARGE, leader());
            flow();
            for (Node follower : followers) {
                PowerCut cut = new PowerCut(
                        PowerCut.Kind.TEAR,
                        follower.equals(followers.get(0)) ? 99 : dice.random().nextInt(10, 90));
                take(ScheduleStep.of(StepKind.POWER, follower).with(cut.toString()));
            }
        });
        // A wrong repair shows only when the entries after it are read.
        inOrder(() -> restartAll(StepKind.CRASH));
    }

    /**
     * Fails reads while a follower recovers. Only it and the leader have the latest writes, and the others must then
     * serve them without that leader.
     *
     * @param torn whether its log has a torn tail, so that reads also fail in the repair, which truncates the log
     */
    void failReads(boolean torn) throws IOException {
        if (!cluster.survivesReadErrors()) {
            return;
        }
        inOrder(() -> {
            Node leader = leader();
            SteppedNode follower = dice.anyNode(1, node -> !node.leads());
            burst();
            apply(StepKind.COMPACT, follower.name());
            network.isolate(Set.copyOf(List.of(leader, follower.name())));
            apply(StepKind.WRITE_LARGE, leader);
            write();
            if (torn) {
                apply(StepKind.WRITE_LARGE, leader);
            }
            restartFailing(follower, UNREACHED_READ, torn);
            for (String read : selectReads(follower.recoveryReads())) {
                restartFailing(follower, read, torn);
            }
            apply(StepKind.CRASH, follower.name());
            network.isolate(Set.of(leader));
            campaign(follower, leader);
            network.isolate(Set.of());
        });
    }

    /** A node that is running has repaired its log, so the leader must resend the entry that is to be torn. */
    private void restartFailing(SteppedNode node, String read, boolean torn) throws IOException {
        if (!isHealthy()) {
            return;
        } else if (torn && node.running()) {
            apply(StepKind.HOLD_SYNC, node.name());
            apply(StepKind.TICK, leader());
            flow();
        }
        take(ScheduleStep.of(StepKind.FAIL_AT, node.name()).with(read));
        take(ScheduleStep.of(StepKind.POWER, node.name()).with(torn ? "zeros=50" : ""));
    }

    /** Selects the first read of each kind of file, and the second of each early pass over the last such file. */
    private static List<String> selectReads(List<FileOperation> reads) {
        Map<String, List<FileOperation>> kinds = reads.stream()
                .collect(Collectors.groupingBy(
                        read -> PathPattern.of(read.path()), LinkedHashMap::new, Collectors.toList()));
        List<String> selected = new ArrayList<>();
        kinds.forEach((kind, all) -> {
            String last = all.getLast().path();
            selected.add("read file=" + kind);
            IntStream.range(1, all.size())
                    .filter(i -> all.get(i).path().equals(last)
                            && all.get(i).offset() > 0
                            && all.get(i - 1).offset() == 0)
                    .limit(MAX_PASSES)
                    .forEach(i -> selected.add("read file=" + kind + " skip=" + i));
        });
        return selected;
    }

    void interruptAppending() throws IOException {
        injectAtEachSite(StepKind.CRASH_AT, during(FileSite.Stage.FOLLOWING), () -> {
            apply(dice.chance(0.25) ? StepKind.WRITE_LARGE : StepKind.WRITE, leader());
            if (dice.chance(0.25)) {
                apply(StepKind.COMPACT, follower());
            }
        });
    }

    /** A recovery completes an installation that has got far enough, so a later site needs another snapshot. */
    void interruptInstalling(StepKind fault) throws IOException {
        FaultPoints points = new FaultPoints(fault, during(FileSite.Stage.REWRITE), site -> site);
        installUnder(points);
        if (isHealthy()) {
            replaceSnapshotSender();
            installUnder(points);
        }
        inOrder(() -> restartAll(StepKind.POWER));
    }

    private void installUnder(FaultPoints points) throws IOException {
        Node follower = follower();
        leaveBehind(follower);
        take(ScheduleStep.of(StepKind.HEAL_LINK, leader(), follower));
        repeatUnder(points, () -> {});
    }

    /** An etcd leader keeps its log for 30 s after it has sent a snapshot, so only a successor sends another. */
    final void replaceSnapshotSender() throws IOException {
        apply(StepKind.TRANSFER, leader(), follower());
        flow();
        write();
    }

    /** Also interrupts the recovery from each of those faults. */
    void interruptTruncating(StepKind fault) throws IOException {
        strand(leader());
        injectAtEachSite(fault, during(FileSite.Stage.REWRITE).or(during(FileSite.Stage.RECOVERY)), () -> {});
    }

    /** Interrupts the first start of a learner, whose next start finds whatever that has left. */
    void interruptJoining() throws IOException {
        Node learner = ClusterShape.node(cluster.nodeCount() + 1);
        ageConnections();
        apply(StepKind.ADD_LEARNER, leader(), learner);
        flow();
        // A start has dozens of sites, so those that differ only in the preceding operations count as one.
        FaultPoints points =
                new FaultPoints(StepKind.CRASH_AT, during(FileSite.Stage.RECOVERY), FileSite::withoutContext);
        boolean interrupted = points.meet(() -> apply(StepKind.JOIN, learner));
        for (int i = 0; i < MAX_STARTS && interrupted && isHealthy(); i++) {
            interrupted = points.meet(this::restartFailedNodes);
        }
        step(StepKind.SETTLE, "");
        inOrder(() -> apply(StepKind.POWER, learner));
    }

    /** Interrupts the removal of several log files, of which any prefix may be gone. */
    void interruptPurging() throws IOException {
        Node follower = follower();
        injectAtEachSite(StepKind.CRASH_AT, site -> site.endsWith(FileOperation.Kind.UNLINK), () -> {
            burst();
            apply(StepKind.COMPACT, follower);
        });
    }

    /**
     * Repeats each maintenance request until it gets through its local work. An attempt finds recent changes, and
     * whatever the previous attempt has left behind. The entries that some requests append are like any others.
     */
    void interruptMaintenance(StepKind fault) throws IOException {
        Node node = follower();
        FaultPoints points = new FaultPoints(fault, site -> true, site -> site);
        for (String operation : cluster.maintenance()) {
            boolean interrupted = true;
            for (int i = 0; i < MAX_ROUNDS && interrupted && isHealthy(); i++) {
                beforeStage();
                write();
                interrupted = points.meet(
                        () -> take(ScheduleStep.of(StepKind.MAINTAIN, node).with(operation)));
                if (interrupted) {
                    restartFailedNodes();
                    step(StepKind.SETTLE, "");
                }
            }
        }
        inOrder(() -> restartAll(StepKind.POWER));
    }

    private static Predicate<FileSite> during(FileSite.Stage stage) {
        return site -> site.stage() == stage;
    }

    private void injectAtEachSite(StepKind fault, Predicate<FileSite> eligible, Stage load) throws IOException {
        repeatUnder(new FaultPoints(fault, eligible, site -> site), load);
        inOrder(() -> restartAll(StepKind.POWER));
    }

    /** Repeats a load until several rounds have met no new fault, and settles. */
    private void repeatUnder(FaultPoints points, Stage load) throws IOException {
        int idleRounds = 0;
        for (int i = 0; i < MAX_ROUNDS && idleRounds < MAX_IDLE_ROUNDS && isHealthy(); i++) {
            boolean interrupted = points.meet(() -> {
                load.run();
                apply(StepKind.TICK, leader());
                flow();
                restartFailedNodes();
            });
            idleRounds = interrupted ? 0 : idleRounds + 1;
            if (!network.hasLeader()) {
                step(StepKind.SETTLE, "");
            }
        }
        step(StepKind.SETTLE, "");
    }

    private void restartFailedNodes() throws IOException {
        for (SteppedNode node : cluster.running()) {
            if (node.impaired()) {
                apply(StepKind.POWER, node.name());
            }
        }
        for (Node node : cluster.stopped()) {
            apply(dice.chance(0.5) ? StepKind.POWER : StepKind.START, node);
        }
    }
}
