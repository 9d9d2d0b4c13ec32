package io.schism.checkers.bench;

import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Makes one read of a register history stale, without consulting a checker. A value is stale for a read if every write
 * of it that was invoked before the read completed is known to precede another write, which precedes the read.
 */
final class StaleRead {
    private StaleRead() {}

    /** What is known about one register up to the current operation. */
    private static final class Register {
        /** The number of writes of each value that are pending or indeterminate. */
        final Map<@Nullable Object, Integer> unresolved = new HashMap<>();
        /** The index at which the last successful write of each value completed. */
        final Map<@Nullable Object, Long> lastCompletion = new HashMap<>();
        /** The values of the successful writes, in order of completion. */
        final List<@Nullable Object> written = new ArrayList<>();
        /** The greatest index at which a successful write was invoked. */
        long lastInvocation = -1;

        /** Returns the most recent value whose writes all completed before the index, or null if there is none. */
        @Nullable Object overwrittenBefore(long index) {
            for (int i = written.size() - 1; i >= 0; i--) {
                Object value = written.get(i);
                if (unresolved.get(value) == 0 && lastCompletion.get(value) < index) {
                    return value;
                }
            }
            return null;
        }
    }

    /**
     * Changes the last suitable read in the first nine tenths of the history.
     *
     * @throws IllegalArgumentException if no read can be made stale
     */
    static void inject(List<Operation> history) {
        Map<@Nullable Object, Register> registers = new HashMap<>();
        // By process: the index of a pending write, or that of the last write that precedes a pending read.
        Map<Integer, Long> pending = new HashMap<>();
        Operation stale = null;
        for (Operation operation : history.subList(0, history.size() / 10 * 9)) {
            Register register = registers.computeIfAbsent(operation.key(), key -> new Register());
            Object value = Registers.written(operation.value());
            if (operation.f().equals("read")) {
                if (operation.type() == Type.INVOKE) {
                    pending.put(operation.process(), register.lastInvocation);
                } else if (operation.type() == Type.OK) {
                    Object old = register.overwrittenBefore(pending.get(operation.process()));
                    stale = old == null ? stale : operation.withKeyAndValue(operation.key(), old);
                }
            } else if (operation.type() == Type.INVOKE) {
                pending.put(operation.process(), operation.index());
                register.unresolved.merge(value, 1, Integer::sum);
            } else if (operation.type() != Type.INFO) {
                register.unresolved.merge(value, -1, Integer::sum);
                if (operation.type() == Type.OK) {
                    register.written.add(value);
                    register.lastCompletion.put(value, operation.index());
                    register.lastInvocation = Math.max(register.lastInvocation, pending.get(operation.process()));
                }
            }
        }
        if (stale == null) {
            throw new IllegalArgumentException("no read can be made stale; use a longer history");
        }
        history.set((int) stale.index(), stale);
    }
}
