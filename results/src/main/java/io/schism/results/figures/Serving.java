package io.schism.results.figures;

import io.schism.checkers.history.OperationKind;
import io.schism.results.FaultWindow;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * When each node served its clients. A node that was killed is <em>healed</em> when its process runs again, and the cluster may answer all
 * the while, but the node itself serves only after it has caught up. Immutable.
 */
public final class Serving {
    private final Map<String, TreeSet<Long>> answers = new HashMap<>();
    /** Those to which some client talked. */
    private final List<String> asked;

    /** From the calls of a run. */
    public Serving(RunRecord run) {
        RunInfo info = run.info();
        this.asked = info.knowsNodes()
                ? info.nodes()
                        .subList(0, Math.min(info.concurrency(), info.nodes().size()))
                : List.of();
        for (RecordedCall call : RecordedCall.of(run.history())) {
            if (call.answered()
                    && call.kind() != OperationKind.BOOKKEEPING
                    && call.latency() >= 0
                    && call.completion() != null) {
                answers.computeIfAbsent(info.nodeOf(call.invocation().process()), node -> new TreeSet<>())
                        .add(call.completion().time());
            }
        }
    }

    /** Whether some client talked to each node that a fault hit; otherwise nobody knows when they served again. */
    public boolean asked(FaultWindow fault) {
        return asked.containsAll(fault.targets());
    }

    /**
     * How long after its healing all nodes that a fault hit had served a call again, in nanoseconds. Empty when one of them never did, or
     * when the fault was not healed or hit no node that is known.
     */
    public OptionalLong again(FaultWindow fault) {
        Long healed = fault.healed();
        if (healed == null || fault.targets().isEmpty()) {
            return OptionalLong.empty();
        }
        long last = healed;
        for (String node : fault.targets()) {
            Long next = answers.getOrDefault(node, new TreeSet<>()).ceiling(healed);
            if (next == null) {
                return OptionalLong.empty();
            }
            last = Math.max(last, next);
        }
        return OptionalLong.of(last - healed);
    }
}
