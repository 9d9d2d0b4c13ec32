package io.schism.checkers.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Pairs the completions of a history with their invocations, one operation at a time. Not thread-safe. */
public final class PendingInvocations {
    private static final int SLOTS = 256;

    /**
     * An invocation that has not completed.
     *
     * @param position the number of operations that had been consumed with this one
     */
    public record Pending(Operation invocation, long position) {}

    // Concurrent processes have nearby numbers, so nearly all invocations get a slot and need no boxing or hashing.
    private final @Nullable Operation[] slots = new @Nullable Operation[SLOTS];
    private final long[] positions = new long[SLOTS];
    private final Map<Integer, Pending> overflow = new HashMap<>();
    private long position;
    private long pairedPosition;

    /**
     * Consumes a client operation of a well-formed history. Returns the operation itself if it is an invocation, and
     * otherwise the invocation that it completes.
     *
     * @throws MalformedHistoryException if the operation breaks the alternation of its process
     */
    public Operation pair(Operation operation) {
        Operation pending = remove(operation.process());
        if ((pending == null) != (operation.type() == Operation.Type.INVOKE)) {
            throw new MalformedHistoryException("operation " + operation.index() + ": process " + operation.process()
                    + " must alternate between invocations and completions");
        }
        position++;
        if (pending != null) {
            return pending;
        }
        insert(operation);
        return operation;
    }

    /** Consumes an invocation of a history that may have gaps. It replaces the pending invocation of its process. */
    public void add(Operation invocation) {
        var _ = complete(invocation);
        insert(invocation);
    }

    /**
     * Consumes an operation that ends the pending invocation of its process, in a history that may have gaps.
     *
     * @return that invocation, or null if there is none
     */
    public @Nullable Operation complete(Operation operation) {
        position++;
        return remove(operation.process());
    }

    /** Forgets all pending invocations. */
    public void clear() {
        Arrays.fill(slots, null);
        overflow.clear();
    }

    private void insert(Operation operation) {
        int slot = operation.process() & (SLOTS - 1);
        pairedPosition = position;
        if (slots[slot] == null) {
            slots[slot] = operation;
            positions[slot] = position;
        } else {
            overflow.put(operation.process(), new Pending(operation, position));
        }
    }

    private @Nullable Operation remove(int process) {
        int slot = process & (SLOTS - 1);
        Operation occupant = slots[slot];
        if (occupant != null && occupant.process() == process) {
            slots[slot] = null;
            pairedPosition = positions[slot];
            return occupant;
        }
        Pending pending = overflow.isEmpty() ? null : overflow.remove(process);
        if (pending == null) {
            return null;
        }
        pairedPosition = pending.position;
        return pending.invocation;
    }

    /** Returns the position of the latest operation: the number of operations consumed so far. */
    public long position() {
        return position;
    }

    /** Returns the position of the invocation that {@link #pair} returned last. */
    public long pairedPosition() {
        return pairedPosition;
    }

    /** Returns the invocations that have not completed, by position. */
    public List<Pending> pending() {
        List<Pending> pending = new ArrayList<>(overflow.values());
        for (int slot = 0; slot < SLOTS; slot++) {
            Operation invocation = slots[slot];
            if (invocation != null) {
                pending.add(new Pending(invocation, positions[slot]));
            }
        }
        pending.sort(Comparator.comparingLong(Pending::position));
        return pending;
    }

    /** Returns the invocations that have not completed, in the order in which they were consumed. */
    public List<Operation> remaining() {
        return pending().stream().map(Pending::invocation).toList();
    }
}
