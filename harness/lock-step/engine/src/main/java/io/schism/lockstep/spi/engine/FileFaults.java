package io.schism.lockstep.spi.engine;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.raft.RaftEvent;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.DiskControl.FileOperation;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The steps {@code crash-at} and {@code fail-at}. From an I/O error until its next start, a node is {@linkplain
 * SteppedNode#impaired impaired}: it may exit, stall or log any exception. Its messages and responses are checked as
 * always, and so is that start. Not thread-safe.
 */
final class FileFaults {
    private final SteppedCluster cluster;
    private final Workspace workspace;
    private final boolean supported;

    /** See {@link Stepper#failWhere}. */
    @Nullable Function<FileSite, Optional<StepKind>> chooser;

    FileFaults(SteppedCluster cluster, Workspace workspace, boolean onDisks) {
        this.cluster = cluster;
        this.workspace = workspace;
        supported = onDisks && workspace.crashPointsUnsupportedReason().isEmpty();
    }

    /** Returns whether the step applied. */
    boolean arm(SteppedNode node, ScheduleStep step) throws IOException {
        if (!supported || !isAllowed(step.kind())) {
            return false;
        }
        node.trigger.arm(step);
        workspace.disks().watch(node);
        return true;
    }

    /** The checks of an application take every exception of its state machine for a violation, even an I/O error. */
    private boolean isAllowed(StepKind fault) {
        return fault != StepKind.FAIL_AT || cluster.application.isEmpty();
    }

    void beginStep() throws IOException {
        Function<FileSite, Optional<StepKind>> current = chooser;
        for (SteppedNode node : cluster.nodes()) {
            if (supported && current != null && node.admitsFileFaults()) {
                workspace.disks().watch(node);
                node.trigger.beginStep(operations ->
                        current.apply(FileSite.of(node.stage(), operations)).filter(this::isAllowed));
            } else {
                node.trigger.beginStep(null);
            }
            if (node.trigger.active()) {
                node.stepLogOffset = cluster.outputSize(node);
            }
        }
    }

    /** Disarms a fault at a read that a start has not reached. */
    void endStart(SteppedNode node) throws IOException {
        if (node.trigger.awaitsRead()) {
            node.trigger.disarm();
        }
        if (supported) {
            workspace.disks().endStart();
        }
    }

    /** Records the fault that was chosen for an idle node, and its I/O error. */
    void observe(SteppedNode node) {
        EpisodeLog log = cluster.log;
        node.trigger.takeChosen().ifPresent(log::insert);
        node.trigger.takeFailed().ifPresent(operation -> {
            if (!node.impaired) {
                node.impairedLog.put(Math.max(node.stepLogOffset, node.logOffset), Long.MAX_VALUE);
                log.tolerate(Tolerance.IMPAIRED);
            }
            node.impaired = true;
            log.trace.add(new RaftEvent.IoFailed(log.now(), node.name().name()));
            log.reacted("fails to " + operation.kind().id());
            log.observed(NodeActivity.Aspect.INJECTED, "an I/O error on " + node.name(), Map.of());
            log.milestone(node.name() + " got an I/O error in " + describe(operation));
        });
    }

    /** Records that a node, which is dead by now, was killed at its crash point. */
    void recordCrash(SteppedNode node, FileOperation operation) {
        node.trigger.disarm();
        node.stopped = true;
        // A recording has no paths, because those of temporary files are random.
        cluster.log.reacted("stops before " + operation.kind().id());
        cluster.log.milestone(node.name() + " was killed before " + describe(operation));
    }

    /** Returns what a node has logged while it was not impaired. */
    String unimpairedOutput(SteppedNode node) throws IOException {
        StringBuilder output = new StringBuilder();
        long from = 0;
        for (Map.Entry<Long, Long> impaired : node.impairedLog.entrySet()) {
            output.append(workspace.readLog(node.name(), from, impaired.getKey()));
            from = impaired.getValue();
        }
        return output + workspace.readLog(node.name(), from, Long.MAX_VALUE);
    }

    private static String describe(FileOperation operation) {
        return "the " + operation.kind().id() + " of " + CrashReport.printable(operation.path());
    }
}
