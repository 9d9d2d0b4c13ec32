package io.schism.core.spi.verdict;

import io.schism.checkers.CheckResult;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.RunVerdict;
import java.nio.file.Path;

/**
 * The outcome of a run. Immutable.
 *
 * @param directory the run directory
 * @param verdict the verdict under the baseline, if there was one
 * @param record all recorded data of the run
 */
public record RunOutcome(Path directory, RunVerdict verdict, RunRecord record) {
    /** Returns the combined result of the checkers, which ignores the baseline. */
    public CheckResult result() {
        return verdict.result();
    }
}
