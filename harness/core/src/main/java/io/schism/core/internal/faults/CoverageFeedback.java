package io.schism.core.internal.faults;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.checkers.spi.liveness.Attempt;
import io.schism.core.internal.coverage.CoverageCheck;
import io.schism.core.spi.engine.Engine;
import io.schism.core.spi.recording.NodeFiles;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.run.FaultSource;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Tells the fault sources what the run has achieved so far. Thread-safe. */
public final class CoverageFeedback implements FaultSource.Feedback {
    private final CoverageCheck coverage;
    private final NodeFiles nodes;
    private final Engine clients;
    private final Consumer<BooleanSupplier> replicas;
    /** When each process invoked its pending write. */
    private final Map<Integer, Operation> pendingWrites = new ConcurrentHashMap<>();
    /** The latest time at which a write was invoked that has succeeded. */
    private final AtomicLong latestWrite = new AtomicLong(-1);
    /** The latest time at which any write was invoked. */
    private volatile long latestAttempt;

    /** Creates the feedback; {@code replicas} implements {@link #awaitReplicas}. */
    public CoverageFeedback(
            EventStream events,
            CoverageCheck coverage,
            NodeFiles nodes,
            Engine clients,
            Consumer<BooleanSupplier> replicas) {
        this.replicas = replicas;
        this.coverage = coverage;
        this.nodes = nodes;
        this.clients = clients;
        events.subscribeDirect(OperationRecorded.class, event -> trackWrite(event.operation()));
    }

    private void trackWrite(Operation operation) {
        if (operation.type() != Operation.Type.INVOKE) {
            Operation invocation = pendingWrites.remove(operation.process());
            if (invocation != null
                    && operation.type() == Operation.Type.OK
                    && !new Attempt(invocation, operation, operation.time()).declined()) {
                latestWrite.accumulateAndGet(invocation.time(), Math::max);
            }
        } else if (operation.ofClient() && OperationKind.of(operation) == OperationKind.WRITE) {
            pendingWrites.put(operation.process(), operation);
            latestAttempt = operation.time();
        }
    }

    @Override
    public Duration writeOutage() {
        long succeeded = latestWrite.get();
        return succeeded < 0 ? Duration.ZERO : Duration.ofNanos(latestAttempt - succeeded);
    }

    @Override
    public boolean wroteSince(Duration time) {
        return latestWrite.get() >= time.toNanos();
    }

    @Override
    public Set<Coverage> missing() {
        return coverage.uncovered();
    }

    @Override
    public boolean lacks(Coverage condition) {
        return condition == Coverage.SNAPSHOT_INSTALLED
                ? Long.valueOf(0).equals(nodes.installedSnapshots())
                : missing().contains(condition);
    }

    @Override
    public long successes() {
        return clients.progress().ok();
    }

    @Override
    public boolean nearMissSince(Duration time) {
        return coverage.nearMissSince(time.toNanos());
    }

    @Override
    public void awaitReplicas(BooleanSupplier cancelled) {
        replicas.accept(cancelled);
    }
}
