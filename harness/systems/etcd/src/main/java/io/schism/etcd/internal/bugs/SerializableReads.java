package io.schism.etcd.internal.bugs;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * How stale the serializable reads of a run may be. Such a read returns what its member has applied. A member applies
 * entries in order and acknowledges a write only after applying it, so it never returns a state from before a write
 * that it has acknowledged. It also catches up once all faults have healed. Times are in nanoseconds. Immutable.
 */
public final class SerializableReads {
    /** How far a member may lag when no fault is active. */
    private static final long MAX_LAG = TimeUnit.SECONDS.toNanos(10);

    /** The further operations of the built-in workloads that always go through the log when they succeed. */
    private static final Set<String> OTHER_WRITES = Set.of("grant", "place", "depose", "acquire");

    private final RunInfo info;

    /** For each member, the invocation times of the writes that it acknowledged, by their completion times. */
    private final Map<String, NavigableMap<Long, Long>> acknowledged = new HashMap<>();

    private final long healed;

    /** Whether only the final reads follow the last fault. The run waits for every member before it does those. */
    private final boolean healedAtEnd;

    public SerializableReads(RunRecord run) {
        info = run.info();
        healed = run.faults().stream()
                .filter(fault -> fault.begun() != null)
                .mapToLong(fault -> Objects.requireNonNullElse(fault.healed(), Long.MAX_VALUE))
                .max()
                .orElse(0);
        long lastWrite = 0;
        for (RecordedCall call : RecordedCall.of(run.history())) {
            Operation request = call.invocation();
            if (OperationKind.storesData(request) || OTHER_WRITES.contains(request.f())) {
                lastWrite = request.time();
                Operation response = call.completion();
                if (response != null && response.type() == Operation.Type.OK && info.hasPinnedClients()) {
                    acknowledged
                            .computeIfAbsent(info.nodeOf(request.process()), member -> new TreeMap<>())
                            .put(response.time(), request.time());
                }
            }
        }
        healedAtEnd = lastWrite < healed;
    }

    /** Returns the earliest time whose state a read may return. */
    public long oldestState(RecordedCall read) {
        long start = read.start();
        NavigableMap<Long, Long> writes =
                acknowledged.get(info.nodeOf(read.invocation().process()));
        Map.Entry<Long, Long> write = writes == null ? null : writes.lowerEntry(start);
        long applied = write == null ? 0 : write.getValue();
        if (start - MAX_LAG > healed) {
            return Math.max(applied, start - MAX_LAG);
        }
        return healedAtEnd && start > healed ? Math.max(applied, healed) : applied;
    }
}
