package io.schism.checkers;

import java.util.List;

/**
 * What an {@link IncrementalCheck} has skipped so far. A violation in there is not reported before the history ends, if
 * at all. Immutable.
 *
 * @param abandoned whether something will never be checked, so that the result can no longer be valid
 * @param deferred the operations that the check will read again from the archive at the end; the result can still be
 *     valid, unless they are deleted
 */
public record Unchecked(boolean abandoned, List<Range> deferred) {
    /** Nothing has been skipped. */
    public static final Unchecked NOTHING = new Unchecked(false, List.of());

    /** Something will never be checked. */
    public static final Unchecked ABANDONED = new Unchecked(true, List.of());

    public Unchecked {
        deferred = List.copyOf(deferred);
    }

    /**
     * A range of history indexes.
     *
     * @param from the index of the first operation that is needed
     * @param to the last index, exclusive
     */
    public record Range(long from, long to) {
        /** Returns whether this range shares an index with the one from {@code start} to {@code end}, exclusive. */
        public boolean overlaps(long start, long end) {
            return from < end && start < to;
        }
    }
}
