package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A memoized transition table of a model. States get ids as they are discovered, actions use the ids from
 * {@link Calls}, and each transition is computed once. Not thread-safe.
 */
final class Transitions {
    /** Returned by {@link #next} if the action is illegal in the state. */
    static final int IMPOSSIBLE = -1;

    private static final int NOT_COMPUTED = Integer.MIN_VALUE;
    private static final int MAX_ROW_WIDTH = 256;
    private static final long BYTES_PER_STATE = 120;

    private final List<Action> actions;
    private final BudgetMeter meter;
    private final Map<Object, Integer> numbers = new HashMap<>();
    private final List<Object> states = new ArrayList<>();
    private final List<int[]> choices = new ArrayList<>();

    // With few actions, each state has a dense row. With many, rows would be sparse, so one hash table is used.
    private final boolean dense;
    private int[][] rows = new int[16][];
    private long[] keys = new long[0];
    private int[] values = new int[0];
    private int used;

    Transitions(List<Action> actions, BudgetMeter meter) {
        this.actions = actions;
        this.meter = meter;
        this.dense = actions.size() <= MAX_ROW_WIDTH;
        if (!dense) {
            keys = new long[1 << 10];
            values = new int[1 << 10];
            Arrays.fill(keys, -1);
        }
    }

    /** Returns the id of a state, assigning one if the state is new. */
    int number(Object state) {
        Integer known = numbers.putIfAbsent(state, states.size());
        if (known != null) {
            return known;
        }
        int text = state instanceof Optional<?> value && value.orElse(null) instanceof String held ? held.length() : 0;
        meter.allocate(BYTES_PER_STATE + text + (dense ? 4L * actions.size() : 0));
        states.add(state);
        return states.size() - 1;
    }

    /** Returns the state with the given id. */
    Object state(int number) {
        return states.get(number);
    }

    /** Returns the number of states discovered so far. */
    int size() {
        return states.size();
    }

    /**
     * Returns the id of the state after the action, or {@link #IMPOSSIBLE}. If several states can follow, returns a
     * code below {@code IMPOSSIBLE} to pass to {@link #choices}.
     */
    int next(int state, int action) {
        if (dense) {
            if (state >= rows.length) {
                rows = Arrays.copyOf(rows, Math.max(state + 1, rows.length * 2));
            }
            int[] row = rows[state];
            if (row == null) {
                row = new int[actions.size()];
                Arrays.fill(row, NOT_COMPUTED);
                rows[state] = row;
            }
            int next = row[action];
            if (next == NOT_COMPUTED) {
                next = compute(state, action);
                row[action] = next;
            }
            return next;
        }
        long key = (long) state * actions.size() + action;
        int slot = slot(key);
        if (keys[slot] == key) {
            return values[slot];
        }
        int next = compute(state, action);
        insert(key, next);
        return next;
    }

    /** Returns the state ids for a code below {@link #IMPOSSIBLE}. */
    int[] choices(int code) {
        return choices.get(-2 - code);
    }

    private int compute(int state, int action) {
        List<Object> after = actions.get(action).after(states.get(state));
        if (after.isEmpty()) {
            return IMPOSSIBLE;
        }
        if (after.size() == 1) {
            return number(after.get(0));
        }
        int[] numbered = new int[after.size()];
        for (int i = 0; i < numbered.length; i++) {
            numbered[i] = number(after.get(i));
        }
        choices.add(numbered);
        return -1 - choices.size();
    }

    private int slot(long key) {
        int mask = keys.length - 1;
        int slot = (int) ((key * 0x9E3779B97F4A7C15L) >>> 40) & mask;
        while (keys[slot] != -1 && keys[slot] != key) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private void insert(long key, int value) {
        if (used * 2 >= keys.length) {
            meter.allocate(12L * keys.length);
            long[] oldKeys = keys;
            int[] oldValues = values;
            keys = new long[oldKeys.length * 2];
            values = new int[oldKeys.length * 2];
            Arrays.fill(keys, -1);
            for (int i = 0; i < oldKeys.length; i++) {
                if (oldKeys[i] != -1) {
                    int slot = slot(oldKeys[i]);
                    keys[slot] = oldKeys[i];
                    values[slot] = oldValues[i];
                }
            }
        }
        int slot = slot(key);
        keys[slot] = key;
        values[slot] = value;
        used++;
    }
}
