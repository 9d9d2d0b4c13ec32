package io.schism.core.internal.run;

import io.schism.api.event.EventStream;
import io.schism.api.event.RunEvent.OperationRecorded;
import io.schism.api.event.RunEvent.ReplicaObserved;
import io.schism.checkers.history.Operation;
import io.schism.checkers.replica.Observation;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Estimates how far a follower must lag for clients to notice. A read is provably stale only if the lag outlasts the
 * response to a write and then the read itself, and both are slow on a busy machine. Thread-safe.
 */
final class ObservableLag {
    private static final int SAMPLES = 100;

    private final Map<Integer, Long> sent = new HashMap<>();
    private final long[] latencies = new long[SAMPLES];
    private final Set<String> followers = new HashSet<>();
    private int next;

    ObservableLag(EventStream events) {
        events.subscribe(OperationRecorded.class, event -> onOperation(event.operation()));
        events.subscribe(ReplicaObserved.class, event -> onNodeStatus(event.observation()));
    }

    private synchronized void onOperation(Operation operation) {
        if (operation.type() == Operation.Type.INVOKE) {
            sent.put(operation.process(), operation.time());
            return;
        }
        Long start = sent.remove(operation.process());
        if (start != null && operation.type() == Operation.Type.OK) {
            latencies[next] = operation.time() - start;
            next = (next + 1) % SAMPLES;
        }
    }

    private synchronized void onNodeStatus(Observation observation) {
        if (observation instanceof Observation.Status status) {
            if (status.leads()) {
                followers.remove(status.node());
            } else {
                followers.add(status.node());
            }
        }
    }

    /** Returns twice the median latency of recent operations; zero for the leader, whose lag only slows the run. */
    synchronized Duration of(Node node) {
        if (!followers.contains(node.name())) {
            return Duration.ZERO;
        }
        long[] sorted = latencies.clone();
        Arrays.sort(sorted);
        return Duration.ofNanos(2 * sorted[SAMPLES / 2]);
    }
}
