package io.schism.core.internal.coverage;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.WrittenKeys;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.run.RecordedCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts {@link Coverage#RACING_WRITE} in any workload: the writes during which a {@linkplain WrittenKeys conflicting}
 * write completed. Nodes must have served both, and at least one must have succeeded. Only the writes in flight are
 * kept in memory. Not thread-safe.
 */
final class RacingWriteCounter {
    private final Map<Integer, Write> pending = new HashMap<>();
    private final Map<Object, Key> keys = new HashMap<>();

    /** A logical clock that advances whenever a write completes. */
    private long clock;

    private long count;

    private record Write(long start, List<Key> keys) {}

    private static final class Key {
        private final Object name;
        private int writers;
        private long lastServed;
        private long lastSucceeded;

        Key(Object name) {
            this.name = name;
        }
    }

    /** Returns the count, or nothing if no write has completed. */
    Map<Coverage, Long> counts() {
        return clock == 0 ? Map.of() : Map.of(Coverage.RACING_WRITE, count);
    }

    void invoked(Operation invocation) {
        WrittenKeys written = WrittenKeys.of(invocation);
        if (written.isEmpty()) {
            return;
        }
        Write write = new Write(clock, new ArrayList<>());
        for (Object name : written.keys()) {
            Key key = keys.computeIfAbsent(name, Key::new);
            key.writers++;
            write.keys.add(key);
        }
        pending.put(invocation.process(), write);
    }

    void completed(RecordedCall call) {
        Write write = pending.remove(call.invocation().process());
        if (write == null) {
            return;
        }
        clock++;
        boolean raced = false;
        for (Key key : write.keys) {
            if (call.outcome() == Operation.Type.OK) {
                raced |= key.lastServed > write.start;
                key.lastServed = clock;
                key.lastSucceeded = clock;
            } else if (call.served()) {
                raced |= key.lastSucceeded > write.start;
                key.lastServed = clock;
            }
            if (--key.writers == 0) {
                keys.remove(key.name);
            }
        }
        if (raced) {
            count++;
        }
    }
}
