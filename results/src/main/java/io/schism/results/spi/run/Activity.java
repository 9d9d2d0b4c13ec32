package io.schism.results.spi.run;

import io.schism.checkers.history.Operation;
import java.util.List;

/** The totals of a whole history, which remain available when a long run keeps only an excerpt in memory. Immutable. */
public interface Activity {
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
}
