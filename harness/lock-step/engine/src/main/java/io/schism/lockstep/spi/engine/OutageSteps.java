package io.schism.lockstep.spi.engine;

import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The steps that take nodes and links down, and bring them back. Not thread-safe. */
final class OutageSteps {
    static final Set<StepKind> KINDS = Set.of(
            StepKind.DROP,
            StepKind.BREAK,
            StepKind.CUT,
            StepKind.HEAL_LINK,
            StepKind.CRASH,
            StepKind.POWER,
            StepKind.STOP,
            StepKind.START,
            StepKind.CRASH_AT,
            StepKind.FAIL_AT);

    private final SteppedCluster cluster;
    private final boolean onDisks;

    OutageSteps(SteppedCluster cluster, boolean onDisks) {
        this.cluster = cluster;
        this.onDisks = onDisks;
    }

    /** Returns whether the step applied. */
    boolean apply(SteppedNode node, ScheduleStep step) throws IOException {
        boolean restartable = node.restartable();
        return switch (step.kind()) {
            case DROP -> cluster.messages.take(step).isPresent();
            case BREAK -> breakConnection(step);
            case CUT -> cluster.messages.cut(step.nodes());
            case HEAL_LINK -> cluster.messages.heal(step.nodes());
            case CRASH -> restartable && restart(node, step);
            case POWER -> restartable && onDisks && restart(node, step);
            case STOP -> restartable && node.running() && stop(node);
            case START -> node.stopped && start(node);
            case CRASH_AT, FAIL_AT -> node.admitsFileFaults() && cluster.fileFaults.arm(node, step);
            default -> throw new IllegalArgumentException(step + " is no outage");
        };
    }

    /** Heals the links, disarms the triggers, and restarts stopped and impaired nodes. Returns the equivalent steps. */
    List<ScheduleStep> endAll() throws IOException {
        List<ScheduleStep> steps = new ArrayList<>();
        cluster.messages.cutLinks().forEach(link -> steps.add(new ScheduleStep(StepKind.HEAL_LINK, link, "", 0)));
        cluster.messages.cutLinks().forEach(cluster.messages::heal);
        cluster.nodes().forEach(node -> node.trigger.disarm());
        for (SteppedNode node : cluster.nodes()) {
            if (node.impaired && node.running()) {
                steps.add(ScheduleStep.of(StepKind.STOP, node.name()));
                var _ = stop(node);
            }
            if (node.stopped && cluster.failures.isEmpty()) {
                steps.add(ScheduleStep.of(StepKind.START, node.name()));
                var _ = start(node);
            }
        }
        return steps;
    }

    private boolean breakConnection(ScheduleStep step) throws IOException {
        Optional<HeldMessages.Held> held = cluster.messages.take(step);
        if (held.isEmpty()) {
            return false;
        }
        Message message = held.get().message();
        cluster.log.milestone("the connection between " + message.from() + " and " + message.to() + " broke");
        for (Node end : List.of(message.to(), message.from())) {
            Optional<SteppedNode> node = cluster.find(end).filter(SteppedNode::running);
            if (node.isPresent()) {
                cluster.prompt(node.get(), () -> cluster.driver.disconnect(end, message));
            }
        }
        return true;
    }

    private boolean restart(SteppedNode node, ScheduleStep step) throws IOException {
        boolean losesPower = step.kind() == StepKind.POWER;
        cluster.log.milestone(node.name() + (losesPower ? " lost power" : " was killed") + " and restarted");
        cluster.kill(node);
        if (losesPower) {
            cluster.losePower(node, PowerCut.parse(step.argument()));
        }
        return cluster.start(node);
    }

    private boolean stop(SteppedNode node) throws IOException {
        cluster.log.milestone(node.name() + " was killed");
        cluster.kill(node);
        node.stopped = true;
        return true;
    }

    private boolean start(SteppedNode node) throws IOException {
        cluster.log.milestone(node.name() + " restarted");
        return cluster.start(node);
    }

    /** Holds or releases the syncs of a running node, and returns whether that changed anything. */
    boolean holdSyncs(SteppedNode node, ScheduleStep step) throws IOException {
        boolean hold = step.kind() == StepKind.HOLD_SYNC;
        boolean log = hold && (node.holdsSyncs || step.argument().isEmpty());
        boolean state = hold && (node.holdsStateSyncs() || !step.argument().isEmpty());
        if (node.holdsSyncs == log && node.holdsStateSyncs() == state) {
            return false;
        }
        node.holdsSyncs = log;
        node.gate.holdState(state);
        cluster.settle(node);
        return true;
    }
}
