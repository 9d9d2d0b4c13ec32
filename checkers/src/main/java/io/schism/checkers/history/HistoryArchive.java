package io.schism.checkers.history;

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

    /** Returns an archive of a history that is held in memory. */
    static HistoryArchive of(History history) {
        return (from, to, consumer) -> history.operations().stream()
                .filter(operation -> operation.index() >= from && operation.index() < to)
                .forEach(consumer);
    }
}
