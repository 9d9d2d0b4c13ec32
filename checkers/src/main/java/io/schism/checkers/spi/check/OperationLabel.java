package io.schism.checkers.spi.check;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.Literal;

/** Names an operation in a violation message. Thread-safe. */
public final class OperationLabel {
    private OperationLabel() {}

    /**
     * Returns the function, key, node and time of an operation: {@code read of key a on n1 at 4.124 s}. The key and the
     * time are omitted if the operation has none.
     */
    public static String of(Operation operation) {
        return operation.f()
                + (operation.key() == null ? "" : " of key " + Literal.of(operation.key()))
                + " " + operation.origin()
                + (operation.time() < 0 ? "" : " at " + Formats.timestamp(operation.time()));
    }
}
