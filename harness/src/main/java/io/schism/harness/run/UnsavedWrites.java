package io.schism.harness.run;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Findings;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.nemesis.Proof;
import io.schism.nemesis.run.FaultEvent;
import io.schism.nemesis.target.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Proves writes lost where no read can, because the cluster did not come back after a power failure. Such a failure first holds up every sync. A write that
 * is sent and acknowledged after that is on no disk when all nodes die. Safe for several threads.
 */
final class UnsavedWrites {
    /** Only what always changes something. */
    private static final Set<String> WRITES = Set.of("put", "write");

    /** By fault. Its first proof comes before any node starts again. */
    private final ConcurrentMap<Integer, Loss> losses = new ConcurrentHashMap<>();

    /** A node that was added keeps its power, and may have the write. */
    private volatile boolean othersMayHaveJoined;

    /**
     * A power failure; times are nanoseconds since the start of the run.
     *
     * @param stalled no sync could end from then on
     * @param dead the nodes were dead then
     * @param nodes those that lost something, and so keep their data where the fault reaches it
     */
    private record Loss(long stalled, long dead, List<Node> nodes) {}

    /** Takes note of power failures. */
    void note(FaultEvent event) {
        if (event.planned().fault().equals("membership")) {
            othersMayHaveJoined = true;
        }
        if (event.what() instanceof FaultEvent.Evidence proof
                && proof.happened()
                && proof.measures().get(Proof.UNSYNCED_FOR) instanceof Long nanos) {
            List<Node> losers = event.targets().stream()
                    .filter(node -> proof.measures().get(node.name()) instanceof Long bytes && bytes > 0)
                    .toList();
            losses.putIfAbsent(event.id(), new Loss(event.time() - nanos, event.time(), losers));
        }
    }

    /**
     * The violation, if there is one.
     *
     * @param nodes all that the cluster has
     */
    Optional<CheckResult> in(History history, List<Node> nodes) {
        Findings findings = new Findings("durability");
        for (Loss loss : losses.values()) {
            if (!othersMayHaveJoined && loss.nodes().containsAll(nodes)) {
                find(history, loss, findings);
            }
        }
        return Optional.of(findings.result(Map.of(), null, "")).filter(found -> found.verdict() == Verdict.INVALID);
    }

    private static void find(History history, Loss loss, Findings findings) {
        for (int i = 0; i < history.size(); i++) {
            Operation answer = history.get(i);
            if (!answer.ofClient() || answer.type() != Operation.Type.OK || !WRITES.contains(answer.f())) {
                continue;
            }
            Operation sent = history.get(history.pairOf(i));
            if (sent.time() > loss.stalled() && answer.time() < loss.dead()) {
                findings.add(
                        "unsynced-write",
                        "a " + answer.f()
                                + " was sent and acknowledged while no node could sync. Then the power of all nodes failed, so it is lost",
                        List.of(sent, answer),
                        Map.of());
            }
        }
    }
}
