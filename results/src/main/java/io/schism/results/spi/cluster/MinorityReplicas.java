package io.schism.results.spi.cluster;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.checkers.spi.replica.ReplicaStates;
import io.schism.results.internal.text.OperationText;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The replicas that a majority contradicts. Once replicas have diverged, a response of either side conflicts with one
 * of the other, so only a comparison of all their states shows which side is at fault.
 *
 * @param nodes the replicas in the minority; never empty
 * @param majority the others
 */
record MinorityReplicas(RunRecord run, List<String> nodes, List<String> majority) {

    /** Returns the minority of the first comparison of states that had a majority. */
    static Optional<MinorityReplicas> of(RunRecord run) {
        return evidence(run, Anomaly.REPLICAS_DIVERGED)
                .flatMap(found -> found.details(ReplicaStates.class).stream())
                .filter(states -> !states.minority().isEmpty())
                .findFirst()
                .map(states -> new MinorityReplicas(
                        run,
                        states.minority(),
                        states.nodes().stream()
                                .filter(node -> !states.minority().contains(node))
                                .toList()));
    }

    private static Stream<Evidence> evidence(RunRecord run, Anomaly anomaly) {
        return Stream.ofNullable(run.result())
                .flatMap(CheckResult::allEvidence)
                .filter(found -> found.anomaly().equals(anomaly));
    }

    /**
     * Returns sentences that name these replicas, what last happened to them, and the request at which they diverged.
     */
    List<String> describe(long time) {
        List<String> sentences = new ArrayList<>();
        sentences.add(CauseContext.joinNames(nodes) + (nodes.size() == 1 ? " is" : " are") + " in the minority: "
                + CauseContext.joinNames(majority) + " agree on another state.");
        evidence(run, Anomaly.WATCHES_DIVERGED)
                .flatMap(found -> found.subject().revision().stream())
                .min(Long::compare)
                .ifPresent(revision -> sentences.addAll(requestsAt(revision)));
        sentences.addAll(Facts.of(run, nodes, time));
        return sentences;
    }

    /**
     * Each side may have given the revision to another request. Writes that changed nothing return it too, but later.
     */
    private List<String> requestsAt(long revision) {
        Set<Boolean> sides = new HashSet<>();
        return RecordedCall.of(run.history()).stream()
                .filter(call -> call.kind() == OperationKind.WRITE
                        && call.outcome() == Operation.Type.OK
                        && call.revision() == revision)
                .sorted(Comparator.comparingLong(RecordedCall::end))
                .filter(call -> sides.add(nodes.contains(nodeOf(call))))
                .map(call -> "First write that " + nodeOf(call) + " acknowledged at revision " + revision + ": "
                        + OperationText.truncate(call.describe()) + ", sent by process "
                        + call.invocation().process() + run.info().timeFormat().at(call.start()) + ".")
                .toList();
    }

    private String nodeOf(RecordedCall call) {
        String node = run.info().nodeOf(call.invocation().process());
        return node.isEmpty() ? "a node" : node;
    }
}
