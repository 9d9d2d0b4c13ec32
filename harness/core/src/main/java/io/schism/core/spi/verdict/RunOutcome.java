package io.schism.core.spi.verdict;

import io.schism.checkers.CheckResult;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.CheckerList;
import java.nio.file.Path;

/**
 * The outcome of a run. Immutable.
 *
 * @param directory the run directory
 * @param result the result under the baseline, if there was one
 * @param record all recorded data of the run
 */
public record RunOutcome(Path directory, Result result, RunRecord record) {
    /** Returns the {@link CheckerList} as one result, which ignores the baseline. */
    public CheckResult combined() {
        return CheckerList.combined(result);
    }
}
