package io.schism.lockstep.spi.engine.episode;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.results.spi.run.Incident;
import java.io.IOException;
import java.util.List;

/** The step {@code restart}: a shutdown that must end although no peer responds, and a start. */
final class GracefulRestart {
    private static final int MAX_TICKS = 1_000;

    private final StepRunner steps;
    private final SteppedCluster cluster;
    private final ClusterState state;
    private final EpisodeLog log;

    GracefulRestart(StepRunner steps) {
        this.steps = steps;
        cluster = steps.cluster();
        state = steps.state();
        log = state.log();
    }

    /** Restarts a running node, and returns whether the step applied. */
    boolean run(SteppedNode node) throws IOException {

        if (node.removalRequested()
                || node.holdsSyncs()
                || node.holdsStateSyncs()
                || !cluster.clients().supports(new Request.ShutDown())) {
            return false;
        }
        if (node.runsNatively()) {
            terminate(node);
            return true;
        }
        Invocation shutdown = cluster.clients().invoke(node, new Request.ShutDown());
        cluster.releaseThreads(node);
        for (int i = 0; i < MAX_TICKS && shutdown.response().isEmpty() && !node.impaired(); i++) {
            if (!steps.perform(ScheduleStep.of(StepKind.TICK, node.name()))) {
                return true;
            }
        }
        if (shutdown.response().isEmpty() && !node.impaired()) {
            reportStall(node);
        } else if (node.running() && !node.impaired() && !shutdown.succeeded()) {
            String error = CrashReport.printable(
                    shutdown.response().orElseThrow().error().orElseThrow());
            log.fail(
                    SystemFailure.FAILED_RESTART,
                    "shutdown, " + CrashReport.withoutValues(error),
                    node.name(),
                    "the shutdown of " + node.name() + " failed with " + error,
                    List.of());
        } else if (node.running()) {
            startAgain(node);
        }
        return true;
    }

    private void terminate(SteppedNode node) throws IOException {

        cluster.terminate(node);
        for (int i = 0; i < MAX_TICKS && node.running() && !node.impaired(); i++) {
            steps.perform(ScheduleStep.of(steps.longestTick(), node.name()));
        }
        cluster.killAfterFatalError(node);
        if (steps.ended()) {
            return;
        }
        if (node.running() && !node.impaired()) {
            reportStall(node);
        } else {
            startAgain(node);
        }
    }

    private void startAgain(SteppedNode node) throws IOException {
        log.milestone(node.name() + " restarted");
        cluster.kill(node);
        var _ = cluster.start(node);
    }

    private void reportStall(SteppedNode node) {
        log.fail(
                SystemFailure.NO_PROGRESS,
                Incident.StallKind.SHUTDOWN.signature(),
                node.name(),
                node.name() + " did not finish its shutdown in " + Formats.count(MAX_TICKS, "heartbeat interval"),
                List.of());
    }
}
