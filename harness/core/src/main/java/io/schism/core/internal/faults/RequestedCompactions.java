package io.schism.core.internal.faults;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.EventSource.Subscription;
import io.schism.nemesis.spi.event.CompactionEvents;
import io.schism.workloads.Workload;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Tells the generator that a fault waits for a compaction, and the fault that a client has sent it. Thread-safe. */
final class RequestedCompactions {
    private final AtomicInteger waiting = new AtomicInteger();

    /** Returns the conditions that the generator should provoke, given those that the run's coverage lacks. */
    Set<String> addTo(Set<String> lacking) {
        if (waiting.get() == 0) {
            return lacking;
        }
        Set<String> all = new HashSet<>(lacking);
        all.add(Workload.QUIET_COMPACTION);
        return all;
    }

    /** Returns the control that reports asynchronous compactions. The workload prepares them with physical ones. */
    CompactionEvents.Clients control(List<Node> nodes, EventStream events) {
        return listener -> subscribe(nodes, events, listener);
    }

    private Subscription subscribe(List<Node> nodes, EventStream events, Consumer<Node> listener) {
        Set<Integer> compacting = ConcurrentHashMap.newKeySet();
        EventStream.Subscription operations = events.subscribeDirect(OperationRecorded.class, event -> {
            Operation operation = event.operation();
            if (!operation.ofClient() || !operation.f().equals("compact") || GeneratedCall.isValueOf(operation)) {
                return;
            }
            if (operation.type() == Operation.Type.INVOKE) {
                if (StoreRequest.of(operation.f(), operation.value()) instanceof Compact compact
                        && !compact.physical()) {
                    compacting.add(operation.process());
                }
            } else if (compacting.remove(operation.process()) && operation.type() == Operation.Type.OK) {
                nodes.stream()
                        .filter(node -> node.name().equals(operation.node()))
                        .forEach(listener);
            }
        });
        waiting.incrementAndGet();
        return () -> {
            waiting.decrementAndGet();
            operations.close();
        };
    }
}
