package io.schism.lockstep.spi.engine;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.SteppedClients.Invocation;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.results.spi.run.Incident;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The step {@code restart}: a shutdown that must end although no peer responds, and a start. */
final class GracefulRestart {

    private static final int MAX_TICKS = 1_000;

    private GracefulRestart() {}

    /** Restarts a running node, and returns whether the step applied. */
    static boolean run(Stepper stepper, SteppedNode node) throws IOException {
        SteppedCluster cluster = stepper.cluster;
        if (node.removalRequested
                || node.holdsSyncs
                || node.holdsStateSyncs()
                || !cluster.supports(new Request.ShutDown())) {
            return false;
        }
        if (node.process instanceof ControlledProcess.Native program) {
            terminate(stepper, node, program.process());
            return true;
        }
        Invocation shutdown = cluster.invoke(node, new Request.ShutDown(), Optional.empty());
        cluster.threads.release(node);
        for (int i = 0; i < MAX_TICKS && shutdown.response.isEmpty() && !node.impaired; i++) {
            if (!stepper.perform(ScheduleStep.of(StepKind.TICK, node.name()))) {
                return true;
            }
        }
        if (shutdown.response.isEmpty() && !node.impaired) {
            reportStall(cluster, node);
        } else if (node.running() && !node.impaired && !shutdown.succeeded()) {
            String error = CrashReport.printable(
                    shutdown.response.orElseThrow().error().orElseThrow());
            cluster.failures.add(cluster.log.failure(
                    SystemFailure.FAILED_RESTART,
                    "shutdown, " + CrashReport.withoutValues(error),
                    node.name(),
                    "the shutdown of " + node.name() + " failed with " + error,
                    List.of()));
        } else if (node.running()) {
            startAgain(cluster, node);
        }
        return true;
    }

    private static void terminate(Stepper stepper, SteppedNode node, SteppedProcess process) throws IOException {
        SteppedCluster cluster = stepper.cluster;
        cluster.prompt(node, () -> {
            node.terminating = true;
            process.terminate();
        });
        for (int i = 0; i < MAX_TICKS && node.running() && !node.impaired; i++) {
            stepper.perform(ScheduleStep.of(stepper.time.longestTick(), node.name()));
        }
        NodeExits.recordFatalError(cluster, node);
        if (stepper.ended()) {
            return;
        }
        if (node.running() && !node.impaired) {
            reportStall(cluster, node);
        } else {
            startAgain(cluster, node);
        }
    }

    private static void startAgain(SteppedCluster cluster, SteppedNode node) throws IOException {
        cluster.log.milestone(node.name() + " restarted");
        cluster.kill(node);
        var _ = cluster.start(node);
    }

    private static void reportStall(SteppedCluster cluster, SteppedNode node) {
        cluster.failures.add(cluster.log.failure(
                SystemFailure.NO_PROGRESS,
                Incident.StallKind.SHUTDOWN.signature(),
                node.name(),
                node.name() + " did not finish its shutdown in " + Formats.count(MAX_TICKS, "heartbeat interval"),
                List.of()));
    }
}
