package io.schism.workloads.internal.txn;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One read or write in a transaction, recorded in the history as {@code [f, key, value]}.
 *
 * @param f {@code r}, {@code append} or {@code w}
 * @param value the value written or read
 */
record MicroOperation(String f, Object key, @Nullable Object value) {
    static final String READ = "r";
    static final String APPEND = "append";
    static final String WRITE = "w";

    private static final int PARTS = 3;

    static List<MicroOperation> of(Operation transaction) {
        List<?> steps = (List<?>) Objects.requireNonNull(transaction.value(), "micro-operations");
        return steps.stream()
                .map(step -> (List<?>) step)
                .map(step -> new MicroOperation((String) step.get(0), step.get(1), step.get(2)))
                .toList();
    }

    /** Returns the distinct keys of a transaction, or an empty list if the operation is not a transaction. */
    static List<Object> keys(Operation operation) {
        List<?> steps = operation.value() instanceof List<?> list ? list : List.of();
        List<Object> keys = new ArrayList<>(steps.size());
        for (int i = 0, size = steps.size(); i < size; i++) {
            Object key = steps.get(i) instanceof List<?> parts && parts.size() == PARTS ? parts.get(1) : null;
            if (key != null && !keys.contains(key)) {
                keys.add(key);
            }
        }
        return keys;
    }

    /** Returns whether the operation is a read-only transaction. */
    static boolean isReadOnly(Operation operation) {
        if (!(operation.value() instanceof List<?> steps)) {
            return false;
        }
        for (int i = 0, size = steps.size(); i < size; i++) {
            if (!(steps.get(i) instanceof List<?> parts && !parts.isEmpty() && READ.equals(parts.get(0)))) {
                return false;
            }
        }
        return true;
    }

    boolean isRead() {
        return f.equals(READ);
    }

    /** Returns the name of the key in the store. */
    String storeKey() {
        return "t" + key;
    }

    /** Returns a copy with the value that was read. */
    MicroOperation read(@Nullable Object readValue) {
        return new MicroOperation(f, key, readValue);
    }

    /** Returns the form that is recorded in the history. */
    List<@Nullable Object> toHistoryValue() {
        return Arrays.asList(f, key, value);
    }

    /** Converts micro-operations to the form that is recorded in the history. */
    static List<?> toHistoryValue(List<MicroOperation> operations) {
        return operations.stream().map(MicroOperation::toHistoryValue).toList();
    }
}
