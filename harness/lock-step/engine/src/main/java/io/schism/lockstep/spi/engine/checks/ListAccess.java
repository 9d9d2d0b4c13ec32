package io.schism.lockstep.spi.engine.checks;

import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Objects;

/** Reads the operations in the history of an episode, each of which is a transaction with one access. */
final class ListAccess {
    private ListAccess() {}

    /** Returns whether the operation is a read. */
    static boolean isRead(Operation operation) {
        return access(operation).get(0).equals("r");
    }

    /** Returns the list that a successful read returned, or the one element of a write. */
    static List<?> elements(Operation operation) {
        Object value = access(operation).get(2);
        return value instanceof List<?> list ? list : List.of(value);
    }

    /** Returns a successful read with another list. */
    static Operation withElements(Operation read, List<?> elements) {
        List<?> access = access(read);
        return read.withCall(read.f(), List.of(List.of(access.get(0), access.get(1), elements)));
    }

    private static List<?> access(Operation operation) {
        return (List<?>) ((List<?>) Objects.requireNonNull(operation.value())).get(0);
    }
}
