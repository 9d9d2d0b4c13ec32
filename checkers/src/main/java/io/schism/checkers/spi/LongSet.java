package io.schism.checkers.spi;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/** A growing set of numbers that takes about 8 bytes per element. Not thread-safe. */
public final class LongSet {
    private static final int MIN_BATCH = 1024;

    private long[] sorted = {};
    private final Set<Long> recent = new HashSet<>();

    /** Returns a 64-bit FNV-1a hash. */
    public static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }

    public boolean contains(long element) {
        return recent.contains(element) || Arrays.binarySearch(sorted, element) >= 0;
    }

    /** Adds an element, and returns whether it is new. */
    public boolean add(long element) {
        if (contains(element)) {
            return false;
        }
        recent.add(element);
        if (recent.size() >= Math.max(MIN_BATCH, sorted.length / 64)) {
            merge();
        }
        return true;
    }

    /** Returns the approximate size on the heap. */
    public long bytes() {
        return (long) Long.BYTES * (sorted.length + recent.size());
    }

    private void merge() {
        long[] added = recent.stream().mapToLong(Long::longValue).sorted().toArray();
        long[] all = new long[sorted.length + added.length];
        int old = 0;
        int next = 0;
        for (int i = 0; i < all.length; i++) {
            boolean takeOld = next == added.length || (old < sorted.length && sorted[old] < added[next]);
            all[i] = takeOld ? sorted[old++] : added[next++];
        }
        sorted = all;
        recent.clear();
    }
}
