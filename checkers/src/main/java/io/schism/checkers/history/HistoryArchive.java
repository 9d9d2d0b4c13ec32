package io.schism.checkers.history;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reads operations again after an incremental check has consumed them, usually from disk. Thread-safe. */
@FunctionalInterface
public interface HistoryArchive {
    /**
     * Passes the operations whose {@linkplain Operation#index() index} is in the given range to the consumer, in
     * recorded order. The range may begin or end between an invocation and its completion. The oldest operations are
     * missing if a disk budget has deleted them.
     *
     * @param from the first index, inclusive
     * @param to the last index, exclusive
     * @throws java.io.UncheckedIOException if the history cannot be read
     */
    void read(long from, long to, Consumer<Operation> consumer);

    /** Returns whether the operation with this index is known to have been deleted. Does not block. */
    default boolean deleted(long index) {
        return false;
    }

    /** Returns the operations with the given indexes, by index. Those that have been deleted are missing. */
    default Map<Long, Operation> operations(Collection<Long> indexes) {
        // Reading through a short gap is cheaper than starting another read.
        long maxGap = 10_000;
        NavigableSet<Long> wanted = new TreeSet<>(indexes);
        Map<Long, Operation> found = new HashMap<>();
        Long from = wanted.ceiling(Long.MIN_VALUE);
        while (from != null) {
            long last = from;
            for (long index : wanted.tailSet(from)) {
                if (index - last > maxGap) {
                    break;
                }
                last = index;
            }
            read(from, last + 1, operation -> {
                if (wanted.contains(operation.index())) {
                    found.put(operation.index(), operation);
                }
            });
            from = wanted.higher(last);
        }
        return found;
    }

    /** Returns an archive of a history that is held in memory. */
    static HistoryArchive of(History history) {
        return (from, to, consumer) -> history.operations().stream()
                .filter(operation -> operation.index() >= from && operation.index() < to)
                .forEach(consumer);
    }
}
