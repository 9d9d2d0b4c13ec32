package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.raft.RaftEvent;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.workspace.FileSite;
import io.schism.lockstep.spi.engine.workspace.Workspace;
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
    private final NodeRoster nodes;
    private final EpisodeLog log;
    private final boolean ofApplication;
    private final Workspace workspace;
    private final boolean supported;

    private @Nullable Function<FileSite, Optional<StepKind>> chooser;

    FileFaults(NodeRoster nodes, EpisodeLog log, boolean ofApplication, Workspace workspace, boolean onDisks) {
        this.nodes = nodes;
        this.log = log;
        this.ofApplication = ofApplication;
        this.workspace = workspace;
        supported = onDisks && workspace.crashPointsUnsupportedReason().isEmpty();
    }

    /** See {@code Stepper.failWhere}. */
    void chooseWith(Function<FileSite, Optional<StepKind>> newChooser) {
        chooser = newChooser;
    }

    /** Returns whether the step applied. */
    boolean arm(SteppedNode node, ScheduleStep step) throws IOException {
        if (!supported || !isAllowed(step.kind())) {
            return false;
        }
        node.disk().trigger().arm(step);
        workspace.disks().watch(node.disk());
        return true;
    }

    /** The checks of an application take every exception of its state machine for a violation, even an I/O error. */
    private boolean isAllowed(StepKind fault) {
        return fault != StepKind.FAIL_AT || !ofApplication;
    }

    void beginStep() throws IOException {
        Function<FileSite, Optional<StepKind>> current = chooser;
        for (SteppedNode node : nodes.all()) {
            if (supported && current != null && node.admitsFileFaults()) {
                workspace.disks().watch(node.disk());
                node.disk()
                        .trigger()
                        .beginStep(operations -> current.apply(FileSite.of(node.stage(), operations))
                                .filter(this::isAllowed));
            } else {
                node.disk().trigger().beginStep(null);
            }
            if (node.disk().trigger().active()) {
                node.output().beginStep();
            }
        }
    }

    /** Disarms a fault at a read that a start has not reached. */
    void endStart(SteppedNode node) throws IOException {
        if (node.disk().trigger().awaitsRead()) {
            node.disk().trigger().disarm();
        }
        if (supported) {
            workspace.disks().endStart();
        }
    }

    /** Records the fault that was chosen for an idle node, and its I/O error. */
    void observe(SteppedNode node) {

        node.disk().trigger().takeChosen().ifPresent(log::insert);
        node.disk().trigger().takeFailed().ifPresent(operation -> {
            if (!node.impaired()) {
                node.output().impair();
                log.tolerate(Tolerance.IMPAIRED);
            }

            log.traced(new RaftEvent.IoFailed(log.now(), node.name().name()));
            log.reacted("fails to " + operation.kind().id());
            log.observed(NodeActivity.Aspect.INJECTED, "an I/O error on " + node.name(), Map.of());
            log.milestone(node.name() + " got an I/O error in " + describe(operation));
        });
    }

    /** Records that a node, which is dead by now, was killed at its crash point. */
    void recordCrash(SteppedNode node, FileOperation operation) {
        node.disk().trigger().disarm();
        node.stayDown();
        // A recording has no paths, because those of temporary files are random.
        log.reacted("stops before " + operation.kind().id());
        log.milestone(node.name() + " was killed before " + describe(operation));
    }

    private static String describe(FileOperation operation) {
        return "the " + operation.kind().id() + " of " + CrashReport.printable(operation.path());
    }
}
