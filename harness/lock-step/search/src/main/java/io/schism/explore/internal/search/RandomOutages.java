package io.schism.explore.internal.search;

import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Adds {@link ExtraSteps#OUTAGES} and {@link ExtraSteps#CRASH_POINTS} to some episodes. Not thread-safe. */
final class RandomOutages {
    private static final int MAX_MISSED_WRITES = 8;
    private static final int CATCH_UP_HEARTBEATS = 4;

    /** These tear no small write. An application is not to blame if its library cannot repair a torn log. */
    private static final List<String> APPLICATION_POWER_CUTS =
            List.of("pages=1", "undo=50", "undo=100", "rewind=50", "rewind=100", "zeros=0");

    private final Policy policy;
    private final Stepper cluster;
    private final double outages;
    private final double crashPoints;
    private final EvenSampler breaks;

    /** The kind of the message that each link delivered last. */
    private final Map<List<Node>, String> delivered = new HashMap<>();

    private boolean owesCatchUp;
    private boolean undoesDirectoryChanges;

    RandomOutages(Policy policy, Stepper cluster, Set<ExtraSteps> extras) {
        this.policy = policy;
        this.cluster = cluster;
        outages = extras.contains(ExtraSteps.OUTAGES) ? policy.oneOf(0, 0, 0, 0.3) : 0;
        crashPoints =
                extras.contains(ExtraSteps.CRASH_POINTS) && cluster.shape().disks() ? policy.oneOf(0, 0.06, 0.2) : 0;
        double breakRate = extras.contains(ExtraSteps.OUTAGES) ? policy.oneOf(0, 0, 0.7) : 0;
        breaks = new EvenSampler(breakRate > 0 ? policy.random.nextLong() : 0, breakRate);
        owesCatchUp =
                (crashPoints > 0 || breakRate > 0) && cluster.application().isEmpty() && policy.chance(0.5);
        if (crashPoints > 0) {
            chooseFileFaults();
        }
    }

    private void chooseFileFaults() {
        double errorShare = cluster.application().isPresent() ? 0 : policy.oneOf(0, 0, 0.7);
        EvenSampler crashes = new EvenSampler(policy.random.nextLong(), crashPoints * (1 - errorShare));
        EvenSampler errors = new EvenSampler(policy.random.nextLong(), crashPoints * errorShare);
        cluster.failWhere(site -> {
            String kind = site.stage() + " " + site.file() + " " + site.calls();
            if (crashes.selects(kind)) {
                return Optional.of(StepKind.CRASH_AT);
            }
            return errors.selects(kind) ? Optional.of(StepKind.FAIL_AT) : Optional.empty();
        });
    }

    /**
     * Returns the step that delivers a message, or sometimes one that breaks its connection. A message that continues a
     * series, such as the second chunk of a snapshot, is a kind of its own.
     */
    ScheduleStep deliveryOf(Held held) {
        ScheduleStep delivery = cluster.messages().stepFor(held);
        String kind = delivery.argument();
        boolean continues = kind.equals(delivered.put(delivery.nodes(), kind));
        return breaks.selects(continues ? "next " + kind : kind) ? delivery.as(StepKind.BREAK) : delivery;
    }

    /** Lets every later power failure undo the renames and removals that have not been synced. */
    void undoDirectoryChanges() {
        undoesDirectoryChanges = true;
    }

    /** Returns a power failure. In an episode with crash points, it draws the state of the disk too. */
    ScheduleStep powerFailure(Node node) {
        ScheduleStep plain = ScheduleStep.of(StepKind.POWER, node);
        if (undoesDirectoryChanges) {
            return plain.with(new PowerCut(PowerCut.Kind.UNDO, 100).toString());
        } else if (crashPoints == 0 || policy.chance(0.15)) {
            return plain;
        } else if (cluster.application().isPresent()) {
            return plain.with(policy.anyOf(APPLICATION_POWER_CUTS));
        }
        PowerCut.Kind kind = policy.anyOf(List.of(PowerCut.Kind.values()));
        int amount = switch (kind) {
            case UNDO, REWIND -> policy.chance(0.5) ? 100 : policy.random.nextInt(100);
            case PAGES -> policy.random.nextInt(1, 3);
            case TEAR, ZEROS -> policy.chance(0.3) ? 0 : policy.random.nextInt(101);
            case SCATTER -> policy.random.nextInt(1_000);
        };
        return plain.with(new PowerCut(kind, amount).toString());
    }

    /** Ends each outage with a probability, and begins new ones in proportion to it. */
    void next(double probability) throws IOException {
        for (Node node : cluster.stopped()) {
            if (policy.chance(cluster.stopped().size() > 1 ? 2 * probability : probability)) {
                restart(node);
            }
        }
        for (SteppedNode node : cluster.running()) {
            // A node that goes on after an I/O error gets more time, in which it can act on what it has not stored.
            if (node.impaired() && policy.chance(probability / 3)) {
                cluster.apply(ScheduleStep.of(StepKind.READ, node.name()));
                cluster.apply(powerFailure(node.name()));
            }
        }
        for (List<Node> link : cluster.messages().cutLinks()) {
            if (policy.chance(probability)) {
                cluster.apply(ScheduleStep.of(StepKind.HEAL_LINK, link.get(0), link.get(1)));
            }
        }
        if (outages > 0 && policy.chance(outages * probability)) {
            beginOutage();
        }
        if (owesCatchUp && cluster.running().size() > 2 && policy.hasLeader() && policy.chance(probability / 2)) {
            owesCatchUp = false;
            catchUp();
        }
    }

    /** Lets a follower miss entries that the leader then compacts, because faults rarely meet a snapshot otherwise. */
    private void catchUp() throws IOException {
        Node leader = policy.anyNode(1, SteppedNode::leads).name();
        Node follower = policy.anyNode(1, node -> !node.name().equals(leader)).name();
        policy.network.isolate(Set.of());
        cluster.apply(ScheduleStep.of(StepKind.CUT, leader, follower));
        for (int i = policy.random.nextInt(MAX_MISSED_WRITES / 2, MAX_MISSED_WRITES + 1); i > 0; i--) {
            policy.act(policy.chance(0.2) ? StepKind.WRITE_LARGE : StepKind.WRITE, leader);
            policy.deliverPromptly(held -> true);
        }
        policy.apply(StepKind.COMPACT, leader);
        cluster.apply(ScheduleStep.of(StepKind.HEAL_LINK, leader, follower));
        for (int i = 0; i < CATCH_UP_HEARTBEATS; i++) {
            for (Node node : cluster.stopped()) {
                restart(node);
            }
            policy.apply(StepKind.TICK, leader);
            policy.deliverPromptly(held -> true);
        }
    }

    private void beginOutage() throws IOException {
        Optional<ScheduleStep> delivery = policy.network.draw(held -> true).map(cluster.messages()::stepFor);
        StepKind kind = policy.anyOf(List.of(StepKind.STOP, StepKind.CUT, StepKind.DROP));
        if (kind == StepKind.STOP || delivery.isEmpty()) {
            cluster.apply(ScheduleStep.of(
                    StepKind.STOP, policy.anyOf(cluster.runningOrAll()).name()));
        } else if (kind == StepKind.CUT) {
            cluster.apply(new ScheduleStep(kind, delivery.get().nodes(), "", 0));
        } else {
            cluster.apply(delivery.get().as(kind));
        }
    }

    private void restart(Node node) throws IOException {
        cluster.apply(
                crashPoints > 0 && policy.chance(0.7) ? powerFailure(node) : ScheduleStep.of(StepKind.START, node));
    }
}
