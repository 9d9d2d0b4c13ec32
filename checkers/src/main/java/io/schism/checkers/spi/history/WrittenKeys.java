package io.schism.checkers.spi.history;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys that an operation may write. Two operations conflict if they share one. A key is whatever a workload
 * updates atomically, such as a register, an account or a lock. Immutable.
 *
 * @param keys empty unless the operation is a {@linkplain OperationKind#WRITE write}
 */
public record WrittenKeys(Set<Object> keys) {
    private static final WrittenKeys NONE = new WrittenKeys(Set.of());

    /** Stands for the object of a history that names no keys, such as its only lock or ID generator. */
    private static final Object ONLY_OBJECT = new Object();

    /** Operations that count as writes, but change nothing in the system that another client could write. */
    private static final Set<String> UNSHARED = Set.of("echo", "grant", "use");

    /** The fields that can name the target of a request, in order of precedence. */
    private static final List<String> KEY_FIELDS = List.of("key", "name", "order", "from", "lease");

    public WrittenKeys {
        keys = Set.copyOf(keys);
    }

    /** Returns the keys of an invocation. Both branches of a transaction count, but only the first key of a range. */
    public static WrittenKeys of(Operation invocation) {
        if (OperationKind.of(invocation) != OperationKind.WRITE || UNSHARED.contains(invocation.f())) {
            return NONE;
        }
        if (invocation.key() != null) {
            return new WrittenKeys(Set.of(invocation.key()));
        }
        List<Object> keys = new ArrayList<>();
        addRequest(invocation.f(), invocation.value(), keys);
        return new WrittenKeys(keys.size() == 1 ? Set.of(keys.get(0)) : Set.copyOf(keys));
    }

    /** Returns whether the operation cannot conflict with any other. */
    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /** Returns whether both operations may write the same key. */
    public boolean conflictsWith(WrittenKeys other) {
        return !Collections.disjoint(keys, other.keys);
    }

    private static void addRequest(String f, @Nullable Object request, List<Object> keys) {
        if (f.equals("txn")) {
            addSteps(request, keys);
        } else if (request instanceof Map<?, ?> fields) {
            add(
                    KEY_FIELDS.stream()
                            .filter(fields::containsKey)
                            .findFirst()
                            .map(fields::get)
                            .orElse(null),
                    keys);
            if (f.equals("transfer")) {
                add(fields.get("to"), keys);
            }
        } else if (f.equals("send") && request instanceof List<?> message && !message.isEmpty()) {
            add(message.get(0), keys);
        } else {
            keys.add(ONLY_OBJECT);
        }
    }

    private static void addSteps(@Nullable Object txn, List<Object> keys) {
        if (txn instanceof Map<?, ?> branches) {
            addSteps(branches.get("then"), keys);
            addSteps(branches.get("else"), keys);
        } else if (txn instanceof List<?> steps) {
            for (Object step : steps) {
                if (!(step instanceof List<?> parts) || parts.size() < 2 || OperationKind.isReadStep(step)) {
                    continue;
                }
                if (parts.get(1) instanceof Map<?, ?> request) {
                    addRequest(String.valueOf(parts.get(0)), request, keys);
                } else {
                    add(parts.get(1), keys);
                }
            }
        }
    }

    private static void add(@Nullable Object key, List<Object> keys) {
        keys.add(Objects.requireNonNullElse(key, ONLY_OBJECT));
    }
}
