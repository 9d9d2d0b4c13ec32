package io.schism.core.internal.coverage;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.run.RunInfo;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Finds near misses: reads that a node served while it was partitioned from the majority, and so could not confirm with
 * a quorum. Such a read is a violation only if it missed a newer write, which a longer partition makes more likely.
 * Stateless.
 */
final class NearMisses {
    /** Reads this close to the recorded heal time are ignored, because the partition may already have ended. */
    private static final long HEAL_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private NearMisses() {}

    /**
     * Returns whether a near miss occurred during a healed partition that began after the given time.
     *
     * @param time nanoseconds since the start of the run
     */
    static boolean since(long time, RunInfo info, List<FaultPeriod> faults, Collection<CoveredCall> calls) {
        return info.hasPinnedClients() && faults.stream().anyMatch(fault -> occurredDuring(fault, time, info, calls));
    }

    private static boolean occurredDuring(FaultPeriod fault, long time, RunInfo info, Collection<CoveredCall> calls) {
        Long begun = fault.begun();
        Long healed = fault.healed();
        if (!fault.has(Effect.CUTS_LINKS) || !fault.verified() || begun == null || healed == null || begun < time) {
            return false;
        }
        List<String> minority = info.nodes().stream()
                .filter(node -> 2 * reachableCount(node, info.nodes(), fault)
                        <= info.nodes().size())
                .toList();
        return calls.stream()
                .anyMatch(call -> call.ok()
                        && call.start() > begun
                        && call.end() < healed - HEAL_MARGIN_NANOS
                        && isLinearizableRead(call)
                        && minority.contains(info.nodeOf(call.process())));
    }

    /** Returns the number of nodes that this node can reach, including itself. */
    private static long reachableCount(String node, List<String> nodes, FaultPeriod fault) {
        return nodes.stream()
                .filter(other -> other.equals(node) || !(fault.cuts(node, other) || fault.cuts(other, node)))
                .count();
    }

    private static boolean isLinearizableRead(CoveredCall call) {
        return (call.f().equals("read") || call.f().equals("get")) && !call.local() && !call.historical();
    }
}
