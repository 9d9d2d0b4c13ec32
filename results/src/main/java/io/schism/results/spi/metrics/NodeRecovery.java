package io.schism.results.spi.metrics;

import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Measures how long nodes take to serve requests again after a fault. A kill counts as <em>healed</em> once the process
 * restarts, but the node serves requests only after it has caught up, even if the cluster was available throughout.
 * Immutable.
 */
public final class NodeRecovery {
    private final Map<String, TreeSet<Long>> responseTimes = new HashMap<>();
    /** The nodes that have at least one client. */
    private final List<String> observable;

    /** Indexes the calls of a run. */
    public NodeRecovery(RunRecord run) {
        RunInfo info = run.info();
        this.observable = info.hasPinnedClients()
                ? info.nodes()
                        .subList(0, Math.min(info.concurrency(), info.nodes().size()))
                : List.of();
        Aggregates.of(run).firstResponses().forEach((node, times) -> responseTimes.put(node, new TreeSet<>(times)));
        for (RecordedCall call : RecordedCall.of(run.history())) {
            if (call.served()
                    && call.kind() != OperationKind.BOOKKEEPING
                    && call.latency() >= 0
                    && call.completion() != null) {
                responseTimes
                        .computeIfAbsent(info.nodeOf(call.invocation().process()), node -> new TreeSet<>())
                        .add(call.completion().time());
            }
        }
    }

    /** Returns whether every target of the fault has a client. Otherwise its recovery time cannot be measured. */
    public boolean observable(FaultPeriod fault) {
        return observable.containsAll(fault.targets());
    }

    /**
     * Returns the nanoseconds from the heal until every target of the fault had served a call. Empty if one never did,
     * if the fault was not healed, or if it has no known targets.
     */
    public OptionalLong recoveryNanos(FaultPeriod fault) {
        Long healed = fault.healed();
        if (healed == null || fault.targets().isEmpty()) {
            return OptionalLong.empty();
        }
        long last = healed;
        for (String node : fault.targets()) {
            Long next = responseTimes.getOrDefault(node, new TreeSet<>()).ceiling(healed);
            if (next == null) {
                return OptionalLong.empty();
            }
            last = Math.max(last, next);
        }
        return OptionalLong.of(last - healed);
    }
}
