package io.schism.checkers;

import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;

/**
 * A checker that consumes a history one operation at a time and forgets whatever can no longer affect the verdict. The
 * same implementation checks a running test and a stored history. Implementations are immutable and thread-safe; the
 * state of a check lives in its {@link IncrementalCheck}.
 */
public interface IncrementalChecker extends Checker {
    /**
     * Starts checking a history.
     *
     * @param budget the limits of this check; only time spent inside the check's methods counts
     * @param archive supplies operations that were already consumed, so that evidence need not be kept in memory
     */
    IncrementalCheck start(Budget budget, HistoryArchive archive);

    @Override
    default CheckResult check(History history, Budget budget) {
        IncrementalCheck check = start(budget, HistoryArchive.of(history));
        history.operations().forEach(check::accept);
        return check.finish();
    }
}
