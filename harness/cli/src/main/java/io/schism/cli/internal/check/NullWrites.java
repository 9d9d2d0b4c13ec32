package io.schism.cli.internal.check;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells a history that writes null to its linearizable registers from one in which null stands for a lost value. */
final class NullWrites {
    private static final Set<String> READS = Set.of("read", "get");
    private static final Set<String> WRITES = Set.of("write", "put");

    private NullWrites() {}

    /** Returns whether the operation is a write or a compare-and-set whose new value is null. */
    static boolean isOne(Operation operation) {
        return !operation.valueAssumed() && isUpdate(operation) && written(operation) == null;
    }

    /**
     * Returns whether only a write of null explains some read, and no read needs a write of an unknown value.
     *
     * @param initial the initial value of every key
     */
    static boolean areObserved(History history, @Nullable Object initial) {
        Set<@Nullable Object> unexplained = new HashSet<>();
        Set<@Nullable Object> known = new HashSet<>();
        Set<Optional<Object>> filled = new HashSet<>();
        Set<Optional<Object>> cleared = new HashSet<>();
        // By process, whether the key of its current call had been filled before that began.
        Map<Integer, Boolean> beganFilled = new HashMap<>();
        boolean observed = false;
        for (Operation operation : history.operations()) {
            if (!operation.ofClient()) {
                continue;
            }
            Optional<Object> key = Optional.ofNullable(operation.key());
            boolean ok = operation.type() == Operation.Type.OK && !operation.valueAssumed();
            if (operation.f().equals("delete")) {
                return false;
            } else if (operation.type() == Operation.Type.INVOKE) {
                beganFilled.put(operation.process(), filled.contains(key));
                if (isOne(operation)) {
                    cleared.add(key);
                } else if (isUpdate(operation)) {
                    known.add(written(operation));
                }
            } else if (ok && isUpdate(operation) && written(operation) != null) {
                filled.add(key);
            } else if (ok && READS.contains(operation.f()) && operation.value() != null) {
                unexplained.add(operation.value());
            } else if (ok && READS.contains(operation.f())) {
                observed |= cleared.contains(key) && beganFilled.getOrDefault(operation.process(), false);
            }
        }
        unexplained.removeAll(known);
        unexplained.remove(initial);
        return observed && unexplained.isEmpty();
    }

    private static boolean isUpdate(Operation operation) {
        return WRITES.contains(operation.f())
                || (operation.f().equals("cas") && operation.value() instanceof List<?> pair && pair.size() == 2);
    }

    private static @Nullable Object written(Operation update) {
        return update.f().equals("cas") && update.value() instanceof List<?> pair ? pair.get(1) : update.value();
    }
}
