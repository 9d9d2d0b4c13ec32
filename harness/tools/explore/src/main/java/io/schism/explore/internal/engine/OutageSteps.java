package io.schism.explore.internal.engine;

import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import java.io.IOException;
import java.util.Set;

/** The steps that take nodes and links down, and bring them back. Not thread-safe. */
final class OutageSteps {
    static final Set<StepKind> KINDS = Set.of(
            StepKind.DROP,
            StepKind.CUT,
            StepKind.HEAL_LINK,
            StepKind.CRASH,
            StepKind.POWER,
            StepKind.STOP,
            StepKind.START,
            StepKind.CRASH_AT);

    private final SteppedCluster cluster;
    private final boolean onDisks;

    OutageSteps(SteppedCluster cluster, boolean onDisks) {
        this.cluster = cluster;
        this.onDisks = onDisks;
    }

    /** Returns whether the step applied. */
    boolean apply(SteppedNode node, ScheduleStep step) throws IOException {
        // A member that may have been removed need not start again.
        boolean restartable = !node.removalRequested && (node.running() || node.stopped);
        return switch (step.kind()) {
            case DROP -> cluster.messages.take(step).isPresent();
            case CUT -> cluster.messages.cut(step.nodes());
            case HEAL_LINK -> cluster.messages.heal(step.nodes());
            case CRASH -> restartable && restart(node, step);
            case POWER -> restartable && onDisks && restart(node, step);
            case STOP -> restartable && node.running() && stop(node);
            case START -> node.stopped && start(node);
            case CRASH_AT -> restartable && cluster.crashAt(node, step.subject(), step.option("skip"));
            default -> throw new IllegalArgumentException(step + " is no outage");
        };
    }

    /** Heals the links, disarms the crash points and starts the stopped nodes. */
    void endAll() throws IOException {
        cluster.messages.cutLinks().forEach(cluster.messages::heal);
        for (SteppedNode node : cluster.nodes()) {
            node.crashPoint.disarm();
            if (node.stopped && cluster.failures.isEmpty()) {
                var unused = start(node);
            }
        }
    }

    private boolean restart(SteppedNode node, ScheduleStep step) throws IOException {
        boolean losesPower = step.kind() == StepKind.POWER;
        cluster.log.milestone(node.name() + (losesPower ? " lost power" : " was killed") + " and restarted");
        cluster.kill(node);
        if (losesPower) {
            cluster.losePower(node, step.option("pages"), step.option("undo") / 100.0);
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
