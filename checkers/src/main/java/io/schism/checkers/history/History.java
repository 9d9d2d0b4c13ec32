package io.schism.checkers.history;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Operations in recorded order, with each invocation paired with its completion. Methods take 0-based indexes into this
 * history, which may differ from {@link Operation#index()} if it is part of a longer one. Immutable and thread-safe.
 */
public final class History {
    /** Returned by {@link #pairOf} for an unpaired operation. */
    public static final int NONE = -1;

    private final Operation[] operations;
    private final int[] pairs;

    private History(Operation[] operations, int[] pairs) {
        this.operations = operations;
        this.pairs = pairs;
    }

    /**
     * Creates a history of the given operations, in order. A completion without a key inherits the key of its
     * invocation, and vice versa.
     *
     * @throws MalformedHistoryException if a process invokes while it has a pending operation, or completes an
     *     operation that it did not invoke
     */
    public static History of(Collection<Operation> operations) {
        Operation[] all = operations.toArray(new Operation[0]);
        return new History(all, pair(all));
    }

    /** Returns the number of operations, counting invocations and completions separately. */
    public int size() {
        return operations.length;
    }

    /** Returns the number of client invocations. */
    public int invocations() {
        int count = 0;
        for (Operation operation : operations) {
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                count++;
            }
        }
        return count;
    }

    /** Returns the operation at the given index. */
    public Operation get(int index) {
        return operations[index];
    }

    /**
     * Returns the index of an invocation's completion, or of a completion's invocation. Returns {@link #NONE} for an
     * invocation that never completed and for nemesis operations.
     */
    public int pairOf(int index) {
        return pairs[index];
    }

    /** Returns an unmodifiable view of all operations, in order. */
    public List<Operation> operations() {
        return Collections.unmodifiableList(Arrays.asList(operations));
    }

    private static int[] pair(Operation[] operations) {
        int[] pairs = new int[operations.length];
        Arrays.fill(pairs, NONE);
        // The pending invocation of each process. Storing NONE on completion is cheaper than removing the entry.
        Map<Integer, Integer> pendingByProcess = new HashMap<>();
        for (int i = 0; i < operations.length; i++) {
            Operation operation = operations[i];
            if (!operation.ofClient()) {
                continue;
            }
            if (operation.type() == Operation.Type.INVOKE) {
                Integer previousIndex = pendingByProcess.put(operation.process(), i);
                if (previousIndex != null && previousIndex != NONE) {
                    throw new MalformedHistoryException(
                            "operation " + operation.index() + ": process " + operation.process() + " invokes "
                                    + operation.f() + " while its operation " + operations[previousIndex].index()
                                    + " is still pending; a process may have only one pending operation");
                }
                continue;
            }
            Integer invocationIndex = pendingByProcess.put(operation.process(), NONE);
            if (invocationIndex == null || invocationIndex == NONE) {
                throw new MalformedHistoryException("operation " + operation.index() + ": process "
                        + operation.process() + " completes " + operation.f()
                        + " without invoking it; every completion needs a preceding invocation");
            }
            Operation pendingInvocation = operations[invocationIndex];
            if (operation.key() == null && pendingInvocation.key() != null) {
                operations[i] = operation.withKeyAndValue(pendingInvocation.key(), operation.value());
            } else if (pendingInvocation.key() == null
                    && operation.key() != null
                    && operation.f().equals(pendingInvocation.f())) {
                operations[invocationIndex] =
                        pendingInvocation.withKeyAndValue(operation.key(), pendingInvocation.value());
            } else if (!operation.f().equals(pendingInvocation.f())
                    || (pendingInvocation.key() != null
                            && !pendingInvocation.key().equals(operation.key()))) {
                throw new MalformedHistoryException(
                        "operation " + operation.index() + ": process " + operation.process() + " completes "
                                + operation.f() + " on key " + operation.key() + ", but its pending operation "
                                + pendingInvocation.index() + " is " + pendingInvocation.f() + " on key "
                                + pendingInvocation.key()
                                + (operation.f().equals(pendingInvocation.f())
                                                && String.valueOf(operation.key())
                                                        .equals(String.valueOf(pendingInvocation.key()))
                                        ? "; one key is a number and the other is text, so record them with one type"
                                        : ""));
            }
            pairs[invocationIndex] = i;
            pairs[i] = invocationIndex;
        }
        return pairs;
    }
}
