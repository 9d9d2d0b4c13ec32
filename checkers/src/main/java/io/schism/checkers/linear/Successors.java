package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Expands the configurations of a {@link Search}, by applying one more pending call in every way that the search's
 * optimizations leave. Not thread-safe.
 */
final class Successors {
    private final Calls calls;
    private final ConfigurationLayout layout;
    private final Effect[] effects;
    private final Transitions transitions;
    private final PendingCalls pending;
    private final @Nullable Lookahead lookahead;
    private final BudgetMeter meter;

    // The call that is returning, and its place in a configuration.
    private Action returning = state -> List.of();
    private int doneWord;
    private int freeWord;
    private long bit;

    // Cached per state and event: the bits of pending reads that are legal, and of overwrites that change nothing.
    private long[] eagerMasks = new long[0];
    private int[] eagerMaskEvent = new int[0];
    private int eventNumber;

    // The configuration that is being expanded, and the successor that is being built.
    private final long[] base;
    private final long[] scratch;

    // For each action, the last expansion that tried it.
    private final int[] lastTrial;
    private int trial;

    Successors(
            Calls calls,
            ConfigurationLayout layout,
            Effect[] effects,
            Transitions transitions,
            PendingCalls pending,
            @Nullable Lookahead lookahead,
            BudgetMeter meter) {
        this.calls = calls;
        this.layout = layout;
        this.effects = effects;
        this.transitions = transitions;
        this.pending = pending;
        this.lookahead = lookahead;
        this.meter = meter;
        this.base = new long[layout.words];
        this.scratch = new long[layout.words];
        this.lastTrial = new int[calls.actions().size()];
    }

    /** Prepares the expansions for the completion of a call. */
    void prepare(int call) {
        eventNumber++;
        returning = calls.actionOf(call);
        if (lookahead != null) {
            lookahead.advance(call);
        }
        doneWord = wordOf(call, false);
        freeWord = wordOf(call, true);
        bit = 1L << layout.slot[call];
    }

    /** Returns the {@link ConfigurationLayout#wordOf word} of a configuration that holds the bit of a call. */
    int wordOf(int call, boolean unseen) {
        return layout.wordOf(call, effects[calls.action(call)], unseen);
    }

    /**
     * Generates the successors of an entry of {@code work}, in which the returning call is not yet applied. Adds those
     * that have applied it to {@code next}, and the others to {@code work}.
     */
    void expand(int entry, Configurations work, Configurations next) {
        System.arraycopy(work.words(), work.offset(entry), base, 0, base.length);
        boolean unobserved = work.isUnobserved(entry);
        if (freeWord != doneWord && (base[freeWord] & bit) != 0) {
            restore();
            scratch[freeWord] &= ~bit;
            next.add(scratch, false);
        }
        trial++;
        int state = (int) base[0];
        for (int i = 0; i < pending.updates.size(); i++) {
            int call = pending.updates.get(i);
            int action = calls.action(call);
            if ((base[wordOf(call, false)] & (1L << layout.slot[call])) != 0 || lastTrial[action] == trial) {
                continue;
            }
            lastTrial[action] = trial;
            boolean overwrites = effects[action] == Effect.OVERWRITES;
            if ((overwrites && unobserved) || (lookahead != null && !lookahead.isLinked(action))) {
                continue;
            }
            int code = transitions.next(state, action);
            if (code == Transitions.IMPOSSIBLE) {
                continue;
            }
            if (code == state && overwrites && !hasOverwriteToFree(call)) {
                continue;
            }
            for (int choice = 0; choice < choices(code); choice++) {
                restore();
                scratch[wordOf(call, false)] |= 1L << layout.slot[call];
                boolean observed = enter(choice(code, choice), overwrites) || !overwrites;
                enqueueSuccessor(work, next, !observed);
            }
        }
        for (int i = 0; i < pending.indeterminateActions.size(); i++) {
            int action = pending.indeterminateActions.get(i);
            boolean overwrites = effects[action] == Effect.OVERWRITES;
            if (lastTrial[action] == trial || (overwrites && unobserved) || allApplied(action)) {
                continue;
            }
            if (lookahead != null && lookahead.isUseless(action, state)) {
                continue;
            }
            int code = transitions.next(state, action);
            if (code == Transitions.IMPOSSIBLE || (code == state && (!overwrites || !hasOverwriteToFree(-1)))) {
                continue;
            }
            for (int choice = 0; choice < choices(code); choice++) {
                restore();
                layout.spend(scratch, action, overwrites);
                boolean observed = enter(choice(code, choice), overwrites);
                enqueueSuccessor(work, next, !observed);
            }
        }
    }

    private void restore() {
        System.arraycopy(base, 0, scratch, 0, base.length);
    }

    private int choices(int code) {
        return code >= 0 ? 1 : transitions.choices(code).length;
    }

    private int choice(int code, int number) {
        return code >= 0 ? code : transitions.choices(code)[number];
    }

    private boolean allApplied(int action) {
        return layout.spent(base, 0, action) >= pending.indeterminateCount(action);
    }

    /**
     * Returns whether, in the configuration {@code base}, some pending overwrite other than {@code call} is neither
     * applied ("used") nor marked as possibly applied without being observed ("free").
     */
    private boolean hasOverwriteToFree(int call) {
        int span = pending.overwrites.length;
        for (int i = 0; i < span; i++) {
            long bound = pending.overwrites[i] & ~base[layout.used + i] & ~base[layout.free + i];
            if (call >= 0 && layout.slot[call] >> 6 == i) {
                bound &= ~(1L << layout.slot[call]);
            }
            if (bound != 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Sets the model state of the working configuration {@code scratch}, and applies the pending reads that are legal
     * in that state. Returns whether any read was applied.
     */
    private boolean enter(int state, boolean overwritten) {
        scratch[0] = state;
        int span = pending.overwrites.length;
        int masks = eagerMasks(state);
        boolean observed = false;
        for (int i = layout.reads; i < layout.used; i++) {
            long more = eagerMasks[masks + i - layout.reads] & ~scratch[i];
            observed |= more != 0;
            scratch[i] |= more;
        }
        for (int i = 0; i < span; i++) {
            long unseen = overwritten ? pending.overwrites[i] : eagerMasks[masks + layout.used - layout.reads + i];
            scratch[layout.free + i] = (scratch[layout.free + i] | unseen) & ~scratch[layout.used + i];
        }
        return observed;
    }

    /** Returns the offset in {@link #eagerMasks} of the bits of the pending calls that leave this state unchanged. */
    private int eagerMasks(int state) {
        int width = layout.free - layout.reads;
        if (state >= eagerMaskEvent.length) {
            int capacity = Math.max(transitions.size(), eagerMaskEvent.length * 2);
            meter.allocate((8L * width + 4) * (capacity - eagerMaskEvent.length));
            eagerMaskEvent = Arrays.copyOf(eagerMaskEvent, capacity);
            eagerMasks = Arrays.copyOf(eagerMasks, Math.multiplyExact(capacity, width));
        }
        int offset = state * width;
        if (eagerMaskEvent[state] == eventNumber) {
            return offset;
        }
        eagerMaskEvent[state] = eventNumber;
        Arrays.fill(eagerMasks, offset, offset + width, 0);
        for (int i = 0; i < pending.reads.size(); i++) {
            mark(offset, state, pending.reads.get(i));
        }
        for (int i = 0; i < pending.updates.size(); i++) {
            mark(offset, state, pending.updates.get(i));
        }
        return offset;
    }

    private void mark(int offset, int state, int call) {
        if (isEager(state, call)) {
            eagerMasks[offset + wordOf(call, false) - layout.reads] |= 1L << layout.slot[call];
        }
    }

    /**
     * Returns whether the call can be applied eagerly in this state. A call with {@link Effect#CHANGES} never can, even
     * if it is a no-op here, because its effect may be needed in a later state.
     */
    boolean isEager(int state, int call) {
        int action = calls.action(call);
        return effects[action] != Effect.CHANGES && transitions.next(state, action) == state;
    }

    /**
     * Adds the working configuration {@code scratch} to the configurations for the next event if the returning call has
     * been applied in it. Otherwise queues the configuration so that more pending calls are applied to it.
     */
    private void enqueueSuccessor(Configurations work, Configurations next, boolean unobserved) {
        Lookahead.Outcome outcome = lookahead == null ? Lookahead.Outcome.KEPT : lookahead.simplify(scratch);
        if (outcome == Lookahead.Outcome.DEAD_END) {
            return;
        }
        if ((scratch[doneWord] & bit) == 0) {
            if (returning.isStillPossible(transitions.state((int) scratch[0]))) {
                work.add(scratch, unobserved && outcome == Lookahead.Outcome.KEPT);
            }
            return;
        }
        scratch[doneWord] &= ~bit;
        next.add(scratch, false);
    }
}
