package io.schism.checkers.linear;

import io.schism.checkers.spi.check.BudgetMeter;
import java.util.Arrays;

/**
 * An insertion-ordered set of configurations of the linearizability {@link Search}, packed into one array of longs. A
 * configuration is dropped if another covers it, that is, allows all of its continuations
 * ({@link ConfigurationLayout#covers}). Not thread-safe.
 */
final class Configurations {
    private static final int NONE = -1;

    private final ConfigurationLayout layout;
    private final BudgetMeter meter;
    private final int stride;
    private long[] words;
    private int[] next;
    private byte[] flags;
    private int size;
    private int alive;
    private long comparisons;

    // Hash buckets, keyed by the state and the CHANGES bits. A bucket from an older generation counts as empty, which
    // makes clear() O(1).
    private int[] heads = new int[64];
    private int[] generations = new int[64];
    private int generation = 1;

    Configurations(ConfigurationLayout layout, BudgetMeter meter) {
        this.layout = layout;
        this.meter = meter;
        this.stride = layout.words;
        this.words = new long[64 * stride];
        this.next = new int[64];
        this.flags = new byte[64];
    }

    private static final byte COVERED = 1;
    private static final byte UNOBSERVED = 2;

    /** Returns the number of used entries, including configurations that have since been covered. */
    int size() {
        return size;
    }

    /** Returns the number of configurations that no other configuration in this set covers. */
    int alive() {
        return alive;
    }

    /** Returns how many configurations have been compared with a new one, including before {@link #clear}. */
    long comparisons() {
        return comparisons;
    }

    boolean isAlive(int entry) {
        return (flags[entry] & COVERED) == 0;
    }

    /**
     * Returns whether the entry was reached by an overwrite or an indeterminate call whose effect no read has observed;
     * see "Unobserved steps" in {@link Search}.
     */
    boolean isUnobserved(int entry) {
        return (flags[entry] & UNOBSERVED) != 0;
    }

    long[] words() {
        return words;
    }

    int offset(int entry) {
        return entry * stride;
    }

    void clear() {
        size = 0;
        alive = 0;
        generation++;
        if (generation == Integer.MAX_VALUE) {
            Arrays.fill(generations, 0);
            generation = 1;
        }
    }

    /** Adds the configuration unless an existing one covers it, and removes those that the new configuration covers. */
    void add(long[] configuration, boolean unobserved) {
        int bucket = bucket(configuration, 0);
        int previous = NONE;
        int entry = generations[bucket] == generation ? heads[bucket] : NONE;
        while (entry != NONE) {
            comparisons++;
            int following = next[entry];
            if (layout.covers(words, entry * stride, configuration, 0)) {
                return;
            }
            if (layout.covers(configuration, 0, words, entry * stride)) {
                flags[entry] |= COVERED;
                alive--;
                if (previous == NONE) {
                    heads[bucket] = following;
                } else {
                    next[previous] = following;
                }
            } else {
                previous = entry;
            }
            entry = following;
        }
        append(configuration, unobserved, bucket);
    }

    private void append(long[] configuration, boolean unobserved, int bucket) {
        if (size == next.length) {
            grow();
        }
        System.arraycopy(configuration, 0, words, size * stride, stride);
        flags[size] = unobserved ? UNOBSERVED : 0;
        next[size] = generations[bucket] == generation ? heads[bucket] : NONE;
        heads[bucket] = size;
        generations[bucket] = generation;
        size++;
        alive++;
        if (size > heads.length * 2) {
            rehash();
        }
    }

    private void grow() {
        int capacity = Math.multiplyExact(next.length, 2);
        meter.allocate((8L * stride + 5) * next.length);
        words = Arrays.copyOf(words, Math.multiplyExact(capacity, stride));
        next = Arrays.copyOf(next, capacity);
        flags = Arrays.copyOf(flags, capacity);
    }

    private void rehash() {
        meter.allocate(16L * heads.length);
        heads = new int[heads.length * 4];
        generations = new int[heads.length];
        for (int entry = 0; entry < size; entry++) {
            if (isAlive(entry)) {
                int bucket = bucket(words, entry * stride);
                next[entry] = generations[bucket] == generation ? heads[bucket] : NONE;
                heads[bucket] = entry;
                generations[bucket] = generation;
            }
        }
    }

    private int bucket(long[] configuration, int offset) {
        long hash = 0;
        for (int i = 0; i < layout.reads; i++) {
            hash = (hash ^ configuration[offset + i]) * 0x9E3779B97F4A7C15L;
        }
        return (int) (hash >>> 35) & (heads.length - 1);
    }
}
