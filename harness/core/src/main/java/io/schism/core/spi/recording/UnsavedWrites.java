package io.schism.core.spi.recording;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.core.internal.recognition.Excerpt;
import io.schism.core.spi.engine.Recorder;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Detects lost writes when the cluster does not recover from a power failure, in which case no read can reveal the
 * loss. The power fault first blocks fsync on all nodes. A write that is invoked and acknowledged after that is on no
 * disk when the nodes die. Thread-safe.
 */
public final class UnsavedWrites {
    /** The operations that always modify state. */
    private static final Set<String> WRITES = Set.of("put", "write");

    /**
     * The power failures by fault ID, each as measured when the fault was first verified, before any node restarted.
     */
    private final ConcurrentMap<Integer, Loss> losses = new ConcurrentHashMap<>();

    /**
     * Whether a membership fault may have added a node. Such a node does not lose power and may still hold a write that
     * the other nodes lost.
     */
    private volatile boolean othersMayHaveJoined;

    /** The size of the history when a power failure was last verified. */
    private volatile long lastPowerFailure;

    /**
     * A power failure. Times are nanoseconds since the start of the run.
     *
     * @param stalled the time from which no fsync could complete
     * @param dead a time by which the nodes had been killed
     * @param nodes the nodes that lost unsynced bytes, which proves that they keep their data on the fault-injecting
     *     disk
     */
    private record Loss(long stalled, long dead, List<Node> nodes) {}

    /** Records the event if it verifies a power failure or belongs to a membership fault. */
    void record(FaultEvent event, long historySize) {
        if (event.effects().contains(Effect.CHANGES_MEMBERS)) {
            othersMayHaveJoined = true;
        }
        if (event.what() instanceof FaultEvent.Evidence evidence
                && evidence.verified()
                && evidence.measurements().get(Verification.UNSYNCED_FOR) instanceof Long nanos) {
            List<Node> affectedNodes = event.targets().stream()
                    .filter(node -> evidence.measurements().get(node.name()) instanceof Long bytes && bytes > 0)
                    .toList();
            if (losses.putIfAbsent(event.id(), new Loss(event.time() - nanos, event.time(), affectedNodes)) == null) {
                lastPowerFailure = historySize;
            }
        }
    }

    /** Returns the part of a history that can show a lost write: all of it, unless it is too long for memory. */
    public History relevant(Recorder recorder) {
        return recorder.inMemory() ? recorder.history() : Excerpt.before(recorder, lastPowerFailure);
    }

    /**
     * Returns an invalid result if an acknowledged write was definitely lost, and otherwise empty.
     *
     * @param nodes all nodes of the cluster
     */
    public Optional<CheckResult> findViolation(History history, List<Node> nodes) {
        ViolationCollector findings = new ViolationCollector("durability");
        for (Loss loss : losses.values()) {
            if (!othersMayHaveJoined && loss.nodes().containsAll(nodes)) {
                find(history, loss, findings);
            }
        }
        return Optional.of(findings.result(Map.of(), null, "")).filter(result -> result.verdict() == Verdict.INVALID);
    }

    private static void find(History history, Loss loss, ViolationCollector findings) {
        for (int i = 0; i < history.size(); i++) {
            Operation completion = history.get(i);
            if (!completion.ofClient() || completion.type() != Operation.Type.OK || !WRITES.contains(completion.f())) {
                continue;
            }
            Operation invocation = history.get(history.pairOf(i));
            if (GeneratedCall.isValueOf(invocation)) {
                continue; // A user's operation of this name need not modify anything.
            }
            if (invocation.time() > loss.stalled() && completion.time() < loss.dead()) {
                findings.add(
                        Anomaly.of("unsynced-write"),
                        "Unsynced write: " + completion.f() + " " + completion.origin()
                                + " was invoked and acknowledged while fsync was blocked on all nodes,"
                                + " and was lost in the power failure that followed",
                        List.of(invocation, completion),
                        Map.of());
            }
        }
    }
}
