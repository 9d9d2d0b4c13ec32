package io.schism.checkers.linear;

import io.schism.checkers.model.Action.Effect;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/** The calls that a {@link Search} has seen invoked and that have not returned. Not thread-safe. */
final class PendingCalls {
    /** The ok reads, in no particular order. */
    final IntArrayList reads = new IntArrayList();

    /** All other ok calls, sorted by completion. */
    final IntArrayList updates = new IntArrayList();

    /** The bits of the overwrites among the {@link #updates}, by slot. */
    final long[] overwrites;

    /** The distinct actions of the indeterminate calls, which never return. */
    final IntArrayList indeterminateActions = new IntArrayList();

    private final int[] indeterminateCounts;
    private final Calls calls;
    private final ConfigurationLayout layout;
    private final Effect[] effects;

    PendingCalls(Calls calls, ConfigurationLayout layout, Effect[] effects) {
        this.calls = calls;
        this.layout = layout;
        this.effects = effects;
        this.overwrites = new long[layout.free - layout.used];
        this.indeterminateCounts = new int[calls.actions().size()];
    }

    boolean isEmpty() {
        return reads.isEmpty() && updates.isEmpty() && indeterminateActions.isEmpty();
    }

    /** Returns the number of indeterminate calls with this action. */
    int indeterminateCount(int action) {
        return indeterminateCounts[action];
    }

    void add(int call) {
        int action = calls.action(call);
        if (!calls.ok(call)) {
            if (indeterminateCounts[action]++ == 0) {
                indeterminateActions.add(action);
            }
            return;
        }
        if (effects[action] == Effect.READS) {
            reads.add(call);
            return;
        }
        if (effects[action] == Effect.OVERWRITES) {
            overwrites[layout.slot[call] >> 6] |= 1L << layout.slot[call];
        }
        int position = updates.size();
        while (position > 0 && calls.returned(updates.get(position - 1)) > calls.returned(call)) {
            position--;
        }
        updates.insert(position, call);
    }

    /** Removes a call, which must be the next to return. */
    void remove(int call) {
        Effect effect = effects[calls.action(call)];
        if (effect == Effect.READS) {
            reads.removeAt(reads.indexOf(call));
            return;
        }
        if (effect == Effect.OVERWRITES) {
            overwrites[layout.slot[call] >> 6] &= ~(1L << layout.slot[call]);
        }
        updates.removeAt(0);
    }
}
