package io.schism.checkers.replay;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/** A growing set of numbers that takes 8 bytes per element. Not thread-safe. */
final class LongSet {
    private static final int BATCH = 1024;

    private long[] sorted = {};
    private final Set<Long> recent = new HashSet<>();

    /** Returns a 64-bit FNV-1a hash. */
    static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }

    boolean contains(long element) {
        return recent.contains(element) || Arrays.binarySearch(sorted, element) >= 0;
    }

    void add(long element) {
        if (!contains(element) && recent.add(element) && recent.size() >= BATCH) {
            merge();
        }
    }

    long bytes() {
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
