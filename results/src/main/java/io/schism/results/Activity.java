package io.schism.results;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.results.internal.metrics.Aggregates;
import java.util.List;
import java.util.function.Consumer;

/** The totals of a whole history, which remain available when a long run keeps only an excerpt in memory. Immutable. */
public interface Activity {
    /** Computes the totals of a history that is held in memory. */
    static Activity of(History history, RunInfo info) {
        return Aggregates.of(history, info);
    }

    /** Returns a builder for a history whose length is not known yet. */
    static Builder builder(RunInfo info) {
        return Aggregates.builder(info);
    }

    /** Returns the number of operations, counting invocations and completions separately. */
    long size();

    /** Returns the number of client invocations. */
    long invocations();

    /** Returns the number of client operations that completed with {@code ok}, excluding bookkeeping. */
    long ok();

    /** Returns the time of the last operation, in nanoseconds since the start of the run. */
    long end();

    /** Returns the operations of the nemesis. */
    List<Operation> nemesis();

    /** Consumes a well-formed history, one operation at a time. Thread-safe. */
    interface Builder extends Consumer<Operation> {
        /**
         * Returns the nemesis operations so far, followed by one that marks the time of the last operation, where
         * unhealed faults end.
         */
        History nemesisHistory();

        /** Returns the number of client invocations so far. */
        long invocations();

        /** Ends the history. Calls that are still pending count as indeterminate. */
        Activity build();
    }
}
