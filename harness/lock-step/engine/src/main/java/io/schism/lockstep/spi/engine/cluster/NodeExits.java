package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.workspace.Disks;
import io.schism.nemesis.control.Node;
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

    private final EpisodeLog log;
    private final List<Node> voters;
    private final ApiCalls calls;
    private final LockStep.Driver driver;

    NodeExits(ClusterState state, LockStep.Driver driver) {
        this.driver = driver;
        log = state.log();
        voters = state.voters();
        calls = state.calls();
    }

    /**
     * Records the exit of a node, whose last state with a process is given.
     *
     * @throws IOException if the machine may have caused it
     */
    void record(SteppedNode node, NodeState last, int status) throws IOException {

        log.reacted("exits");
        String output = node.output().ofRun();
        Optional<CrashReport> report = CrashReport.in(output.lines().toList());
        String message = node.name() + " exited with status " + status
                + report.map(found -> ": " + found.message()).orElse("");
        if (status == Disks.KILLED || EXHAUSTED.matcher(message).find()) {
            throw machineFailure(message);
        }
        if (explainedByIoError(node, message)) {
            recordStop(node);
        } else if (last instanceof NodeState.Terminating && (status == 0 || status == TERMINATED)) {
            node.stayDown();
        } else if (status <= 1 && wasRemoved(node, output)) {
            log.milestone(node.name() + " left the cluster");
        } else if (status == 0
                && driver.startsBeforeAddition()
                && (node.removalRequested() || !voters.contains(node.name()))) {
            // It believes that it is no member, which a new one may wrongly conclude. It can join again.
            if (!node.removalRequested()) {
                log.tolerate(Tolerance.SHUTDOWN);
            }
            log.milestone(node.name() + " shut itself down");
            node.resign();
        } else {
            log.fail(new Incident.Failed(
                    log.now(),
                    kindOf(last),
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
     * Returns the fatal error that a running program has logged, which counts as its exit. It can block while it cleans
     * up after one, not least because its clock stands still.
     *
     * @throws IOException if the machine may have caused the error
     */
    Optional<CrashReport> fatalErrorOf(SteppedNode node) throws IOException {
        if (!node.runsNatively()) {
            return Optional.empty();
        }
        String output = node.output().ofRun();
        List<String> lines = output.lines().toList();
        // Every start comes here, and masking a log takes longer than searching it.
        Optional<CrashReport> fatal = CrashReport.unmasked(lines)
                .filter(report -> report.severity() == CrashReport.Severity.FATAL && !wasRemoved(node, output))
                .flatMap(_ -> CrashReport.in(lines));
        if (fatal.isPresent() && EXHAUSTED.matcher(describe(node, fatal.get())).find()) {
            throw machineFailure(describe(node, fatal.get()));
        }
        return fatal;
    }

    /** Records the end of a node that was killed for its {@linkplain #fatalErrorOf fatal error}. */
    void recordFatalError(SteppedNode node, NodeState last, CrashReport fatal) {
        log.reacted("exits");
        if (explainedByIoError(node, describe(node, fatal))) {
            recordStop(node);
        } else {
            log.fail(kindOf(last), fatal.signature(), node.name(), describe(node, fatal), fatal.lines());
        }
    }

    private static String describe(SteppedNode node, CrashReport fatal) {
        return node.name() + " stopped after a fatal error: " + fatal.message();
    }

    /** Records the failure of a node that was killed because its connections could no longer be decoded. */
    void recordMalformedMessage(SteppedNode node, ProtocolException defect) {
        log.reacted("sends a malformed message");
        log.fail(
                SystemFailure.IMPOSSIBLE_RESPONSE,
                "malformed message",
                node.name(),
                node.name() + " sent a malformed message: "
                        + CrashReport.printable(String.valueOf(defect.getMessage())),
                List.of());
    }

    private boolean wasRemoved(SteppedNode node, String output) {
        return (node.removalRequested() || calls.mentioned(node.name())) && driver.exitedAfterRemoval(output);
    }

    /** A node may give up after an I/O error. One that dereferences nil, for example, has ignored the error instead. */
    private static boolean explainedByIoError(SteppedNode node, String exit) {
        return node.impaired() && !exit.contains(GO_RUNTIME_ERROR);
    }

    private static SystemFailure kindOf(NodeState last) {
        return last.restarting() ? SystemFailure.FAILED_RESTART : SystemFailure.CRASH;
    }

    private static IOException machineFailure(String message) {
        return new IOException(message + ", which the machine may have caused; check its memory and /dev/shm");
    }

    /** Exiting is a correct reaction to an I/O error. */
    private void recordStop(SteppedNode node) {
        node.stayDown();
        log.milestone(node.name() + " exited after its I/O error");
    }
}
