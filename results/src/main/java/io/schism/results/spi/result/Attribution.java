package io.schism.results.spi.result;

import io.schism.results.spi.run.Cause;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import java.util.List;
import java.util.Optional;

/**
 * What explains the failures of one run. Immutable.
 *
 * @param failures every violation and exceeded limit, grouped by anomaly and known bug, in the order of the checkers
 * @param label the known bug that the run as a whole shows or resembles
 * @param cause the likely cause of the violation that reports draw
 */
public record Attribution(List<Failure> failures, Optional<BugLabel> label, Optional<Cause> cause) {
    public Attribution {
        failures = List.copyOf(failures);
    }

    /** Returns failures without a label or a cause. */
    public static Attribution of(List<Failure> failures) {
        return new Attribution(failures, Optional.empty(), Optional.empty());
    }
}
