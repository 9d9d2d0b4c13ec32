package io.schism.checkers.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Pairs the completions of a history with their invocations, one operation at a time. Not thread-safe. */
public final class PendingInvocations {
    private static final int SLOTS = 256;

    // Concurrent processes have nearby numbers, so nearly all invocations get a slot and need no boxing or hashing.
    private final @Nullable Operation[] slots = new @Nullable Operation[SLOTS];
    private final Map<Integer, Operation> overflow = new HashMap<>();

    /**
     * Consumes a client operation of a well-formed history. Returns the operation itself if it is an invocation, and
     * otherwise the invocation that it completes.
     *
     * @throws MalformedHistoryException if the operation breaks the alternation of its process
     */
    public Operation pair(Operation operation) {
        int slot = operation.process() & (SLOTS - 1);
        Operation occupant = slots[slot];
        Operation pending;
        if (occupant != null && occupant.process() == operation.process()) {
            pending = occupant;
            slots[slot] = null;
        } else {
            pending = overflow.isEmpty() ? null : overflow.remove(operation.process());
        }
        if ((pending == null) != (operation.type() == Operation.Type.INVOKE)) {
            throw new MalformedHistoryException("operation " + operation.index() + ": process " + operation.process()
                    + " must alternate between invocations and completions");
        }
        if (pending != null) {
            return pending;
        }
        if (occupant == null) {
            slots[slot] = operation;
        } else {
            overflow.put(operation.process(), operation);
        }
        return operation;
    }

    /** Returns the invocations that have not completed, by index. */
    public List<Operation> remaining() {
        List<Operation> remaining = new ArrayList<>(overflow.values());
        for (Operation invocation : slots) {
            if (invocation != null) {
                remaining.add(invocation);
            }
        }
        remaining.sort(Comparator.comparingLong(Operation::index));
        return remaining;
    }
}
