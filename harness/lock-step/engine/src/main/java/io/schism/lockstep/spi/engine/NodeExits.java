package io.schism.lockstep.spi.engine;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.results.spi.run.Incident;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decides whether the end of a node's process is a failure, and names the failure after its cause. */
final class NodeExits {
    /** The exit status after {@code SIGTERM}. */
    private static final int TERMINATED = 128 + 15;

    private static final Pattern EXHAUSTED =
            Pattern.compile("(?i)no space left on device|cannot allocate memory|out of memory|too many open files");

    private static final String GO_RUNTIME_ERROR = "panic: runtime error";

    private NodeExits() {}

    /**
     * Records the exit of a node.
     *
     * @throws IOException if the machine may have caused it
     */
    static void record(SteppedCluster cluster, SteppedNode node, int status) throws IOException {
        EpisodeLog log = cluster.log;
        log.reacted("exits");
        String output = cluster.output(node, node.logOffset);
        Optional<CrashReport> report = CrashReport.in(output.lines().toList());
        String message = node.name() + " exited with status " + status
                + report.map(found -> ": " + found.message()).orElse("");
        if (status == SteppedCluster.KILLED || EXHAUSTED.matcher(message).find()) {
            throw machineFailure(message);
        }
        if (explainedByIoError(node, message)) {
            recordStop(log, node);
        } else if (node.terminating && (status == 0 || status == TERMINATED)) {
            node.stopped = true;
        } else if (status <= 1 && wasRemoved(cluster, node, output)) {
            log.milestone(node.name() + " left the cluster");
        } else if (status == 0
                && cluster.startsBeforeAddition()
                && (node.removalRequested || !cluster.voters.contains(node.name()))) {
            // It believes that it is no member, which a new one may wrongly conclude. It can join again.
            if (!node.removalRequested) {
                log.tolerate(Tolerance.SHUTDOWN);
            }
            log.milestone(node.name() + " shut itself down");
            node.rejoins = true;
        } else {
            cluster.failures.add(new Incident.Failed(
                    log.now(),
                    kindOf(node),
                    report.filter(found -> found.severity() != CrashReport.Severity.NONE)
                            .map(CrashReport::signature)
                            .orElse("exit status " + status),
                    List.of(node.name().name()),
                    message,
                    Incident.NodeFacts.exited(status),
                    report.map(CrashReport::lines).orElse(List.of())));
        }
    }

    /**
     * Treats a running program as exited if it has logged a fatal error. It can block while it cleans up after one, not
     * least because its clock stands still.
     *
     * @throws IOException if the machine may have caused the error
     */
    static void recordFatalError(SteppedCluster cluster, SteppedNode node) throws IOException {
        if (!(node.process instanceof ControlledProcess.Native)) {
            return;
        }
        String output = cluster.output(node, node.logOffset);
        Optional<CrashReport> fatal = CrashReport.in(output.lines().toList())
                .filter(report -> report.severity() == CrashReport.Severity.FATAL);
        if (fatal.isEmpty() || wasRemoved(cluster, node, output)) {
            return;
        }
        String message =
                node.name() + " stopped after a fatal error: " + fatal.get().message();
        if (EXHAUSTED.matcher(message).find()) {
            throw machineFailure(message);
        }
        cluster.kill(node);
        cluster.log.reacted("exits");
        if (explainedByIoError(node, message)) {
            recordStop(cluster.log, node);
            return;
        }
        cluster.failures.add(cluster.log.failure(
                kindOf(node),
                fatal.get().signature(),
                node.name(),
                message,
                fatal.get().lines()));
    }

    /** Kills a node whose connections can no longer be decoded, and records that as its failure. */
    static void recordMalformedMessage(SteppedCluster cluster, SteppedNode node, ProtocolException defect)
            throws IOException {
        cluster.kill(node);
        cluster.log.reacted("sends a malformed message");
        cluster.failures.add(cluster.log.failure(
                SystemFailure.IMPOSSIBLE_RESPONSE,
                "malformed message",
                node.name(),
                node.name() + " sent a malformed message: "
                        + CrashReport.printable(String.valueOf(defect.getMessage())),
                List.of()));
    }

    private static boolean wasRemoved(SteppedCluster cluster, SteppedNode node, String output) {
        return (node.removalRequested || cluster.calls.mentioned(node.name()))
                && cluster.driver.exitedAfterRemoval(output);
    }

    /** A node may give up after an I/O error. One that dereferences nil, for example, has ignored the error instead. */
    private static boolean explainedByIoError(SteppedNode node, String exit) {
        return node.impaired && !exit.contains(GO_RUNTIME_ERROR);
    }

    private static SystemFailure kindOf(SteppedNode node) {
        return node.restarting ? SystemFailure.FAILED_RESTART : SystemFailure.CRASH;
    }

    private static IOException machineFailure(String message) {
        return new IOException(message + ", which the machine may have caused; check its memory and /dev/shm");
    }

    /** Exiting is a correct reaction to an I/O error. */
    private static void recordStop(EpisodeLog log, SteppedNode node) {
        node.stopped = true;
        log.milestone(node.name() + " exited after its I/O error");
    }
}
