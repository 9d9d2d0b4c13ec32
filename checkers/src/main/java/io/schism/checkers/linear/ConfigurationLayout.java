package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The bit layout of one configuration of the linearizability {@link Search} in an array of longs. Immutable.
 *
 * <p>A configuration consists of a model state and, for each pending call, whether it has taken effect:
 *
 * <ul>
 *   <li>the id of the state;
 *   <li>one bit for each pending {@link Effect#CHANGES} call, set once it has taken effect;
 *   <li>one bit for each pending {@link Effect#READS} call, set once it has taken effect;
 *   <li>two bits for each pending {@link Effect#OVERWRITES} call: <em>used</em> if it has taken effect, and
 *       <em>free</em> if it may have taken effect unobserved (see {@link Search});
 *   <li>one counter for each distinct action of the indeterminate calls: how many of them have taken effect;
 *   <li>if there are such counters, their weighted sum.
 * </ul>
 *
 * <p>After a call returns, its bit slot is reused by another call with the same kind of effect.
 */
final class ConfigurationLayout {
    private static final int READS = 0;
    private static final int OVERWRITES = 1;
    private static final int CHANGES = 2;

    /** For each {@code ok} call, the position of its bit within the section for its kind of effect. */
    final int[] slot;

    /**
     * The offset, in words, of the bits for {@link Effect#CHANGES} calls. The next four fields are the offsets of the
     * other sections of a configuration.
     */
    final int changes;

    final int reads;
    final int used;
    final int free;
    final int counts;

    /** The size of a configuration, in words. */
    final int words;

    /**
     * For each word of counters, a mask of the guard bits. A guard bit is an extra top bit that a counter never
     * reaches, which lets one subtraction compare all counters in the word.
     */
    final long[] guards;

    /** The word that holds each action's counter, or -1 if its indeterminate calls are not counted. */
    private final int[] countWord;

    private final int[] countShift;
    private final int[] countWidth;

    /** The word that holds the weighted sum of the counters, if there are any. */
    private final int cost;

    private final Calls calls;
    private final boolean greedy;

    ConfigurationLayout(Calls calls, int[] events, Indeterminacy mode) {
        this.calls = calls;
        this.greedy = mode == Indeterminacy.GREEDY;
        slot = new int[calls.size()];
        int[] slotCounts = slots(calls, events);
        changes = 1;
        reads = changes + wordsFor(slotCounts[CHANGES]);
        used = reads + wordsFor(slotCounts[READS]);
        free = used + wordsFor(slotCounts[OVERWRITES]);
        counts = free + wordsFor(slotCounts[OVERWRITES]);

        int actions = calls.actions().size();
        int[] indeterminateCounts = new int[actions];
        for (int call = 0; call < calls.size(); call++) {
            if (!calls.ok(call) && mode != Indeterminacy.REUSED) {
                indeterminateCounts[calls.action(call)]++;
            }
        }
        countWord = new int[actions];
        countShift = new int[actions];
        countWidth = new int[actions];
        Arrays.fill(countWord, -1);
        int word = 0;
        int bit = 0;
        long[] masks = new long[actions + 1];
        for (int action = 0; action < actions; action++) {
            if (indeterminateCounts[action] == 0) {
                continue;
            }
            int width = 33 - Integer.numberOfLeadingZeros(indeterminateCounts[action]);
            if (bit + width > 64) {
                word++;
                bit = 0;
            }
            countWord[action] = counts + word;
            countShift[action] = bit;
            countWidth[action] = width - 1;
            bit += width;
            masks[word] |= 1L << (bit - 1);
        }
        guards = Arrays.copyOf(masks, bit == 0 ? 0 : word + 1);
        cost = counts + guards.length;
        words = guards.length == 0 ? cost : cost + 1;
    }

    /** Records in a configuration that one more indeterminate call with this action has taken effect. */
    void spend(long[] configuration, int action, boolean overwrites) {
        if (countWord[action] < 0) {
            return;
        }
        configuration[countWord[action]] += 1L << countShift[action];
        // An overwrite is legal in every state, so it is more likely to be needed later than another call.
        configuration[cost] += overwrites ? 3 : 1;
    }

    /** Returns how many indeterminate calls with this action have taken effect in the configuration at the offset. */
    long spent(long[] configurations, int offset, int action) {
        return countWord[action] < 0
                ? 0
                : (configurations[offset + countWord[action]] >>> countShift[action])
                        & ((1L << countWidth[action]) - 1);
    }

    /**
     * Returns the word that holds the bit of an {@code ok} call with this effect. For an overwrite, {@code unseen}
     * selects its "free" bit instead of its "used" bit.
     */
    int wordOf(int call, Effect effect, boolean unseen) {
        int word = slot[call] >> 6;
        return switch (effect) {
            case READS -> reads + word;
            case CHANGES -> changes + word;
            case OVERWRITES -> (unseen ? free : used) + word;
        };
    }

    /** Converts a configuration whose bits are call numbers to this layout. */
    long[] encode(Frontier.Configuration configuration, int state) {
        long[] encoded = new long[words];
        encoded[0] = state;
        BitSet applied = configuration.applied();
        for (int call = applied.nextSetBit(0); call >= 0; call = applied.nextSetBit(call + 1)) {
            Effect effect = calls.actionOf(call).effect();
            if (calls.ok(call)) {
                encoded[wordOf(call, effect, false)] |= 1L << slot[call];
            } else {
                spend(encoded, calls.action(call), effect == Effect.OVERWRITES);
            }
        }
        BitSet unseen = configuration.free();
        for (int call = unseen.nextSetBit(0); call >= 0; call = unseen.nextSetBit(call + 1)) {
            encoded[wordOf(call, Effect.OVERWRITES, true)] |= 1L << slot[call];
        }
        return encoded;
    }

    /** Reverses {@link #encode} for the configuration at the offset, given the calls that are pending in it. */
    Frontier.Configuration decode(long[] configurations, int offset, Object state, BitSet pending) {
        BitSet applied = new BitSet();
        BitSet unseen = new BitSet();
        Map<Integer, Integer> equalCalls = new HashMap<>();
        for (int call = pending.nextSetBit(0); call >= 0; call = pending.nextSetBit(call + 1)) {
            int action = calls.action(call);
            if (!calls.ok(call)) {
                applied.set(call, equalCalls.merge(action, 1, Integer::sum) <= spent(configurations, offset, action));
                continue;
            }
            Effect effect = calls.actionOf(call).effect();
            long bit = 1L << slot[call];
            applied.set(call, (configurations[offset + wordOf(call, effect, false)] & bit) != 0);
            unseen.set(
                    call,
                    effect == Effect.OVERWRITES && (configurations[offset + wordOf(call, effect, true)] & bit) != 0);
        }
        return new Frontier.Configuration(state, applied, unseen);
    }

    private static int wordsFor(int bits) {
        return (bits + 63) / 64;
    }

    private int[] slots(Calls calls, int[] events) {
        int[] slotCounts = new int[3];
        int[][] spare = new int[3][16];
        int[] spares = new int[3];
        for (int event : events) {
            int call = event >> 1;
            if (!calls.ok(call)) {
                continue;
            }
            int kind = kind(calls.actionOf(call));
            if ((event & 1) == 0) {
                slot[call] = spares[kind] > 0 ? spare[kind][--spares[kind]] : slotCounts[kind]++;
                continue;
            }
            if (spares[kind] == spare[kind].length) {
                spare[kind] = Arrays.copyOf(spare[kind], spares[kind] * 2);
            }
            spare[kind][spares[kind]++] = slot[call];
        }
        return slotCounts;
    }

    private static int kind(Action action) {
        return switch (action.effect()) {
            case READS -> READS;
            case OVERWRITES -> OVERWRITES;
            case CHANGES -> CHANGES;
        };
    }

    /**
     * Returns whether configuration A (in {@code one} at offset {@code a}) allows every continuation of configuration B
     * (in {@code other} at offset {@code b}). This holds if A and B have the same state and CHANGES bits, A has applied
     * every read that B has, each overwrite in A is either free or as in B, and A has applied no more indeterminate
     * calls of any action than B.
     *
     * <p>A greedy layout compares only the weighted sums of the indeterminate calls. That avoids a configuration for
     * every way of choosing among them, but can lose linearizations: a greedy search proves only that calls are valid.
     */
    boolean covers(long[] one, int a, long[] other, int b) {
        for (int i = 0; i < reads; i++) {
            if (one[a + i] != other[b + i]) {
                return false;
            }
        }
        for (int i = reads; i < used; i++) {
            if ((other[b + i] & ~one[a + i]) != 0) {
                return false;
            }
        }
        int span = free - used;
        for (int i = used; i < free; i++) {
            long notFree = ~one[a + i + span];
            if (((one[a + i] ^ other[b + i]) & notFree) != 0 || (other[b + i + span] & notFree) != 0) {
                return false;
            }
        }
        if (greedy && guards.length > 0) {
            return one[a + cost] <= other[b + cost];
        }
        for (int i = 0; i < guards.length; i++) {
            long guard = guards[i];
            if ((((other[b + counts + i] | guard) - one[a + counts + i]) & guard) != guard) {
                return false;
            }
        }
        return true;
    }
}
