package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the operations on selected keys from an archive.
 *
 * @param bytes the heap available for the operations and for checking them
 */
record ArchivedKeys(HistoryArchive archive, long bytes) {
    /** The estimated heap for an invocation, its completion and their share of the check. */
    private static final long BYTES_PER_CALL = 320;

    /** In the units of {@link BudgetMeter#work}. A short history is read even if the time is up. */
    private static final int WORK_PER_OPERATION = 4;

    /** Returns the number of calls that fit into memory. */
    long capacity() {
        return bytes / BYTES_PER_CALL;
    }

    boolean fits(KeyCheck key) {
        return key.invocations <= capacity();
    }

    /** Divides the keys, in order, into groups that fit into memory. Omits keys that do not fit on their own. */
    List<List<KeyCheck>> groups(List<KeyCheck> keys) {
        List<List<KeyCheck>> groups = new ArrayList<>();
        long room = -1;
        for (KeyCheck key : keys) {
            if (!fits(key)) {
                continue;
            }
            if (key.invocations > room) {
                groups.add(new ArrayList<>());
                room = capacity();
            }
            groups.getLast().add(key);
            room -= key.invocations;
        }
        return groups;
    }

    /** Returns the operations on the keys that the archive still has. */
    History read(List<KeyCheck> group, BudgetMeter meter) {
        List<Operation> operations = new ArrayList<>();
        Map<KeyCheck, Consumer<Operation>> consumers = new HashMap<>();
        group.forEach(key -> consumers.put(key, operations::add));
        read(consumers, meter);
        return History.of(operations);
    }

    /** Passes the invocations that the archive still has, and their completions, to the consumer of their key. */
    void read(Map<KeyCheck, Consumer<Operation>> consumers, BudgetMeter meter) {
        Map<@Nullable Object, Consumer<Operation>> byKey = new HashMap<>();
        long first = Long.MAX_VALUE;
        long last = Long.MIN_VALUE;
        for (KeyCheck key : consumers.keySet()) {
            byKey.put(key.key, consumers.get(key));
            first = Math.min(first, key.firstIndex);
            last = Math.max(last, key.lastIndex);
        }
        if (byKey.isEmpty()) {
            return;
        }
        PendingInvocations pending = new PendingInvocations();
        archive.read(first, last + 1, operation -> {
            meter.work(WORK_PER_OPERATION);
            if (!operation.ofClient()) {
                return;
            }
            boolean invokes = operation.type() == Operation.Type.INVOKE;
            Operation invocation = invokes ? operation : pending.complete(operation);
            Consumer<Operation> consumer = invocation == null ? null : byKey.get(invocation.key());
            if (consumer != null) {
                if (invokes) {
                    pending.add(operation);
                }
                consumer.accept(operation);
            }
        });
    }
}
